#include "hedgehog_recovery.h"

#include <rocksdb/listener.h>
#include <rocksdb/options.h>
#include <rocksdb/version.h>

void hedgehog_fail_stalled_writes([[maybe_unused]] rocksdb_options_t *options) {
#if ROCKSDB_MAJOR > 7 || ROCKSDB_MINOR > 8
    struct NoRecovery : rocksdb::EventListener {
        void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool *recovers) override {
            *recovers = false;
        }
    };
    // The C interface has no such callback. Its options are a struct whose only member is the C++ options.
    reinterpret_cast<rocksdb::Options *>(options)->listeners.push_back(std::make_shared<NoRecovery>());
#endif
}

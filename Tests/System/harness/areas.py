"""The areas of the code. CI first runs the campaigns whose areas the latest commits touch."""

import re
from enum import Enum


class Area(Enum):
    """Each value is a pattern for the paths of the area's files. `make lint` fails if a source file has no area."""

    ACCESS = r"^Sources/(Authentication|CCrypto|CSSL|Gateway|TLS)/|^scripts/certificates"
    BACKUPS = r"^Sources/.*(Archive|Backup|Restore|Snapshot)"
    COMMANDS = r"^Sources/(Control|hedgehogctl)/"
    DYNAMO = r"^Sources/(Attributes|DynamoAPI)/"
    FEED = r"^Sources/.*(Feed|Watch)"
    FOUNDATIONS = r"^Package\.swift|^Sources/(Base|CBuild|CThread|CXXHash|HedgehogNode|Model)/"
    HISTORY = r"^Sources/(Recording|HedgehogNode/History)/"
    HTTP = r"^Sources/(CCurl|CLibuv|HTTP|HTTPClient|HTTPServer|Reactor)/"
    IMPORTS = r"^Sources/(Compression/|CChecksum/|CZlib/|.*(Import|Export))"
    INDEXES = r"^Sources/.*(Index|Expir|Backfill|Query|Scan|Pager)"
    MEMBERS = r"^Sources/(Cluster/|Maintenance/|.*/(Member|Membership|Placement|Record)/)"
    NATIVE = r"^Sources/(CRapidJSON\w*|Document|Items|RESTAPI|HedgehogNode/API)/"
    PACKAGING = r"^(packaging/|Makefile|scripts/(cluster|install)|Sources/(hedgehogdb|Settings)/)"
    QUORUMS = r"^Sources/Replication/"
    REPAIR = r"^Sources/(Maintenance/(AntiEntropy|Purge)|Replication/Hints)/"
    SIMULATION = r"^(Tests/Simulation/|Sources/Model/PlantedFault)"
    STORAGE = r"^Sources/(Storage|CMemtable|CRecovery|CRocksDB|CTableFile|Model/Store)/"
    STREAMS = r"^Sources/(.*/Streams/|.*Trigger)"
    TELEMETRY = (r"^(monitoring/|Sources/(CConsole|CProcess|Diagnosis|Observability|OTLPClient|Telemetry|Workload"
                 r"|HedgehogNode/(Health|Metrics))/)")
    TRANSACTIONS = r"^Sources/.*Transact"
    WIRE = r"^(Sources/Model/(Messages|Wire)|Tests/Fuzz)/"

    def has(self, path):
        return re.search(self.value, path) is not None

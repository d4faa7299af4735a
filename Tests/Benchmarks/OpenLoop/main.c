/* An HTTP load generator with a constant arrival rate. Request n is due n / RATE seconds after the start, and its
 * latency counts from then, also while it waits for a free connection. A stall of the server therefore shows in every
 * request that was due during the stall, not only in those that were already sent.
 *
 * Usage: open-loop PORT REQUESTS_FILE RATE SECONDS CONNECTIONS
 *
 * traffic.py writes the file. Responses need a Content-Length. The output is one line: responses, those with another
 * status than 200, elapsed microseconds, and p50, p99 and p99.9 in microseconds.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define HEAD_BYTES 4096
#define EVENTS 256
#define SILENCE_MILLISECONDS 30000
#define SECOND 1000000000LL

typedef struct {
    const char *bytes;
    size_t length;
} request;

typedef struct {
    int socket;
    int64_t due;     /* nanoseconds of the monotonic clock; 0 while the connection is free */
    size_t received; /* bytes of the current response */
    size_t expected; /* bytes of its head and body; 0 until the head is complete */
    char head[HEAD_BYTES];
} connection;

static request *requests;
static size_t request_count;
static connection **free_connections;
static size_t free_count;
static uint32_t *latencies_microseconds;
static int64_t started, rate, total, sent, answered, failed;

static void must(bool holds, const char *what) {
    if (holds) return;
    fprintf(stderr, "open-loop: could not %s%s%s\n", what, errno ? ": " : "", errno ? strerror(errno) : "");
    exit(1);
}

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static int64_t due_time(int64_t number) { return started + number * SECOND / rate; }

/* Touches every page, so that no page fault delays a request later. */
static void *allocate(size_t bytes) {
    void *memory = malloc(bytes);
    must(memory != NULL, "allocate memory");
    explicit_bzero(memory, bytes);
    return memory;
}

static void read_requests(const char *path) {
    struct stat status;
    FILE *file = fopen(path, "rb");
    must(file != NULL && fstat(fileno(file), &status) == 0, "open the file of requests");
    size_t size = (size_t)status.st_size, capacity = 0;
    char *next = allocate(size + 1), *end = next + size;
    must(size > 0 && fread(next, 1, size, file) == size, "read the file of requests");
    fclose(file);
    while (next < end) {
        if (request_count == capacity) {
            capacity = 2 * capacity + 1024;
            must((requests = realloc(requests, capacity * sizeof *requests)) != NULL, "allocate memory");
        }
        size_t length = strtoul(next, &next, 10);
        must(*next == '\n' && length < (size_t)(end - next), "parse the file of requests");
        requests[request_count++] = (request){next + 1, length};
        next += 1 + length;
    }
}

static void open_connections(int poller, int port, size_t count) {
    struct sockaddr_in address = {AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {0}};
    free_connections = allocate(count * sizeof *free_connections);
    while (free_count < count) {
        connection *client = allocate(sizeof *client);
        struct epoll_event event = {EPOLLIN, {.ptr = client}};
        client->socket = socket(AF_INET, SOCK_STREAM, 0);
        must(connect(client->socket, (struct sockaddr *)&address, sizeof address) == 0, "connect");
        must(setsockopt(client->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) == 0, "set TCP_NODELAY");
        must(epoll_ctl(poller, EPOLL_CTL_ADD, client->socket, &event) == 0, "watch a connection");
        free_connections[free_count++] = client;
    }
}

/* A free connection has an empty send buffer, which holds a request of several KiB without blocking. */
static void send_due_requests(void) {
    for (int64_t time = now(); sent < total && free_count > 0 && due_time(sent) <= time; sent++) {
        connection *client = free_connections[--free_count];
        request next = requests[(size_t)sent % request_count];
        client->due = due_time(sent);
        must(send(client->socket, next.bytes, next.length, MSG_NOSIGNAL) == (ssize_t)next.length, "send a request");
    }
}

static void parse_head(connection *client) {
    static const char field[] = "\r\nContent-Length:";
    const char *end = memmem(client->head, client->received, "\r\n\r\n", 4);
    if (end == NULL) {
        must(client->received < HEAD_BYTES, "find the end of a response head");
        return;
    }
    size_t head_bytes = (size_t)(end - client->head) + 4;
    const char *length = memmem(client->head, head_bytes, field, sizeof field - 1);
    must(length != NULL, "find the Content-Length of a response");
    client->expected = head_bytes + strtoul(length + sizeof field - 1, NULL, 10);
    failed += memcmp(client->head, "HTTP/1.1 200", 12) != 0;
}

static void receive(connection *client) {
    static char discarded[65536];
    ssize_t count = client->expected ? read(client->socket, discarded, sizeof discarded)
                                     : read(client->socket, client->head + client->received,
                                            HEAD_BYTES - client->received);
    must(count > 0 && client->due != 0, "read a response");
    client->received += (size_t)count;
    if (client->expected == 0) parse_head(client);
    if (client->expected == 0 || client->received < client->expected) return;
    latencies_microseconds[answered++] = (uint32_t)((now() - client->due) / 1000);
    client->due = 0;
    client->received = client->expected = 0;
    free_connections[free_count++] = client;
}

/* The generator sleeps between requests, so that it leaves its core to others. Setting the timer also clears its last
 * expiry, and its event is edge-triggered, so it is never read. */
static void generate(int poller) {
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    struct epoll_event events[EVENTS] = {{EPOLLIN | EPOLLET, {.ptr = NULL}}};
    must(epoll_ctl(poller, EPOLL_CTL_ADD, timer, events) == 0, "watch the timer");
    int64_t timer_due = 0;
    started = now();
    while (answered < total) {
        send_due_requests();
        int64_t due = due_time(sent);
        bool can_send = sent < total && free_count > 0, is_late = can_send && due <= now();
        if (can_send && !is_late && due != timer_due) {
            struct itimerspec setting = {.it_value = {due / SECOND, due % SECOND}};
            must(timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL) == 0, "set the timer");
            timer_due = due;
        }
        int count = epoll_wait(poller, events, EVENTS, is_late ? 0 : SILENCE_MILLISECONDS);
        must(count > 0 || is_late || errno == EINTR, "get a response in time");
        errno = 0;
        for (int index = 0; index < count; index++) {
            if (events[index].data.ptr != NULL) receive(events[index].data.ptr);
        }
    }
}

static int ascending(const void *left, const void *right) {
    uint32_t one = *(const uint32_t *)left, other = *(const uint32_t *)right;
    return (one > other) - (one < other);
}

int main(int count, char **arguments) {
    if (count != 6 || atoi(arguments[3]) < 1 || atoi(arguments[4]) < 1 || atoi(arguments[5]) < 1) {
        fprintf(stderr, "usage: open-loop PORT REQUESTS_FILE RATE SECONDS CONNECTIONS\n");
        return 2;
    }
    rate = atoi(arguments[3]);
    total = rate * atoi(arguments[4]);
    uint32_t *latencies = latencies_microseconds = allocate((size_t)total * sizeof *latencies);
    read_requests(arguments[2]);
    int poller = epoll_create1(0);
    open_connections(poller, atoi(arguments[1]), (size_t)atoi(arguments[5]));
    usleep(100000); /* the server accepts the connections before the first request is due */
    generate(poller);
    int64_t elapsed = now() - started;
    qsort(latencies, (size_t)total, sizeof *latencies, ascending);
    printf("%lld %lld %lld %u %u %u\n", (long long)total, (long long)failed, (long long)elapsed / 1000,
           latencies[total / 2], latencies[total * 99 / 100], latencies[total * 999 / 1000]);
    return 0;
}

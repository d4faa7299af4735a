# Short names for the scripts; `make` without a target lists them.

SHELL := /bin/bash
.DEFAULT_GOAL := help

# A test gets its parameters as NAME=value, if they are given on the command line of make or in the environment. Their
# defaults are in Tests/System/system_tests.py and Tests/Benchmarks/benchmarks.py. If the test is the only target, it
# also gets all other variables of the command line, so that it refuses a misspelled name.
given = $(foreach name,$(1),$(if $(filter $(2),$(origin $(name))),'$(name)=$($(name))'))
read_from_environment = FLAGS KEEP HEDGEHOGDB CHECK_HISTORY LOAD_FOLDER
others = $(if $(word 2,$(MAKECMDGOALS)),,$(filter-out $(1) $(read_from_environment),$(.VARIABLES)))
arguments = $(call given,$(1),command% environment%) $(call given,$(call others,$(1)),command%)
system_test = @Tests/System/run $@ $(call arguments,$(1))
benchmark = @Tests/Benchmarks/run $@ $(call arguments,$(1))
SEEDS ?= 1000
RUN_SECONDS = $(if $(filter command% environment%,$(origin SECONDS)),$(SECONDS),60)

# `make kill start` runs the targets in this order.
.NOTPARALLEL:

# Every target that `make help` lists makes no file.
.PHONY: $(shell sed -n 's/^\([a-z-]*\):.* \#\# .*/\1/p' Makefile)

help: ## list these targets
	@awk -F':.*## ' '/^[a-z-]+:.*## / { printf "  make %-20s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## install the packages that a build needs and this machine lacks
	@scripts/setup

build: setup ## release build of hedgehogdb and hedgehogctl, into .build/release
	@scripts/build

test: ## set up, build and run all unit tests
	@scripts/setup --with checks
	swift test

lint: ## check lengths, imports, words, names and documents, and test the rules themselves
	@scripts/setup --with checks
	@scripts/lint
	@scripts/lint-new
	@scripts/check-docs
	@scripts/document-settings check
	@python3 Tests/Lint/test_linting.py
	@python3 Tests/System/test_arguments.py

run-cluster: ## build and start the cluster (NODES=3 BIND=127.0.0.1 DATA=.cluster TLS=1 TOKENS=1)
	@scripts/cluster check
	@scripts/setup --with cluster
	@[ -n "$$HEDGEHOGDB" ] || scripts/build
	@scripts/cluster run

add-node: ## start one more node and add it to the running cluster
	@scripts/cluster add

remove-node: ## move the items of one node to the others, stop it and delete its data; it may be dead (NODE=3)
	@scripts/cluster remove

replace-node: ## start a new node in place of another one, which may be dead and whose data is deleted (NODE=3)
	@scripts/cluster replace

stop-cluster: ## stop all nodes; their data stays
	@scripts/cluster stop

reset-cluster: ## stop all nodes and delete the data of the cluster
	@scripts/cluster reset

kill: ## kill -9 one node (NODE=1)
	@scripts/cluster kill

start: ## start one node that is down (NODE=1)
	@scripts/cluster start

pause: ## freeze one node with SIGSTOP (NODE=1)
	@scripts/cluster pause

resume: ## continue a paused node (NODE=1)
	@scripts/cluster resume

status: ## show which nodes run, whether they are ready, and how many peers they see alive
	@scripts/cluster status

logs: ## follow the logs of all nodes
	@scripts/cluster logs

seed: ## put sample tables (users, products, orders) into the running cluster
	@scripts/seed

wrk: ## load the running cluster (LOAD=mix|reads|writes CONSISTENCY=eventual|strong SECONDS=60 CONNECTIONS=48)
	@scripts/setup --with load
	@DURATION=$${DURATION:-$(RUN_SECONDS)} scripts/wrk

load: ## wrk against one node, GET and durable PUT, as ratios to a bare libuv server (ROUNDS=3 SECONDS_EACH=5)
	$(call benchmark,ROUNDS SECONDS_EACH CONNECTIONS)

bench: ## one node and three, as ratios to a bare server, nginx, Redis and etcd (ROUNDS=5 CASES=main,... WRITE=1)
	$(call benchmark,ROUNDS SECONDS_EACH CASES IDLE WRITE)

bench-growth: ## requests, starts, memory and anti-entropy with up to 10 million items (ITEMS=10000,100000,... WRITE=1)
	$(call benchmark,ITEMS CLUSTER_ITEMS ROUNDS SECONDS_EACH WATCH_SECONDS WRITE)

simulate: ## run the code of the cluster under simulated faults and check its promises (SEEDS=1000)
	@scripts/simulate --seeds $(SEEDS)

mutants: ## plant one fault after another and check that the simulation detects each
	@scripts/simulate --mutants

fuzz: ## fuzz the parser, percent coding, records and import readers under AddressSanitizer (SECONDS=60)
	@scripts/fuzz $(RUN_SECONDS)

crash-test: ## kill -9 one node under load; no acknowledged write is lost (ROUNDS=50 SEED=...)
	$(call system_test,ROUNDS SEED)

fault-test: ## three nodes under load, one fault after another (FAULTS=60 PROFILE=usual|grace ACCESS=1 SEED=...)
	$(call system_test,FAULTS PROFILE ACCESS SEED)

disk-loss: ## nodes lose their disks under load; no acknowledged strong write is lost (ROUNDS=20 SEED=...)
	$(call system_test,ROUNDS ITEMS SEED)

change-test: ## members join, leave, fail for good and are replaced under load (ROUNDS=3 SEED=...)
	$(call system_test,ROUNDS SEED)

change-faults: ## one fault during each change of the members, in every phase (ROUNDS=5 PROFILE=usual|grace SEED=...)
	$(call system_test,ROUNDS PROFILE SEED)

change-cost: ## bytes, time and latency of adding a node under load, also with kill -9 (ITEMS=1000000 RATE=2000)
	$(call system_test,ITEMS RATE BYTES_FACTOR P99_FACTOR)

rot: ## bits flip in the table files of three running nodes, which repair one another (ROUNDS=10 ITEMS=20000)
	$(call system_test,ROUNDS ITEMS)

outage: ## one of three nodes is down under load and returns (SECONDS=600 RATE=2000 BUDGET=1GiB)
	$(call system_test,SECONDS RATE BUDGET HINTS P99_FACTOR)

overload: ## more writers than the cluster can serve: goodput stays (SIZES=1KiB,64KiB,1MiB WRITERS=4,12,48,96)
	$(call system_test,SIZES WRITERS SECONDS_EACH FLOOR)

deletes: ## items deleted while a node is down longer than gc-grace do not come back (COUNT=100000)
	$(call system_test,COUNT EQUAL_SECONDS PURGE_SECONDS)

repair-cost: ## bytes that anti-entropy moves between equal and differing replicas (ITEMS=1000000)
	$(call system_test,ITEMS DIFFERING)

overwrites: ## strong overwrites through nodes whose clocks differ by 300 s: the last one wins (COUNT=100000)
	$(call system_test,COUNT)

own-writes: ## eventual reads find what the same client has just written through the same node (COUNT=10000)
	$(call system_test,COUNT)

tls-test: ## nodes change to TLS one by one under load, and refuse all that is not encrypted (HANDSHAKES=1000)
	$(call system_test,HANDSHAKES TIMED)

guesses: ## guessed tokens and signatures are refused, and timing tells nothing about right ones (COUNT=100000)
	$(call system_test,COUNT SAMPLES)

increments: ## concurrent increments and creations: no update is lost or done twice (ROUNDS=20 CREATIONS=1000 NODES=1,3)
	$(call system_test,ROUNDS CREATIONS CONTENTION UNKNOWN_PERCENT NODES)

examples: ## run the programs in examples/ against one node
	$(call system_test,)

skew: ## sequential eventual writes through nodes whose clocks are wrong by up to a year (PAIRS=200)
	$(call system_test,PAIRS)

upgrade-test: ## nodes of an earlier build (OLD=path of its hedgehogdb) change to this one under load (ITEMS=700)
	$(call system_test,OLD ITEMS)

old-directories: ## data directories of earlier releases open, serve and grow (OLD=path FORMAT=number adds some)
	$(call system_test,OLD FORMAT)

million: ## a million items: restarts, exact count, scans across page borders during writes (ITEMS=1000000 SEED=...)
	$(call system_test,ITEMS SEED)

disk-states: ## small full disks serve reads and deletes; lost logs and directories are noticed (MEBIBYTES=24,64)
	$(call system_test,MEBIBYTES)

slow-clients: ## 5,000 idle and 200 slow connections do not slow down a normal client (IDLE=5000 SLOW=200)
	$(call system_test,IDLE SLOW)

scan-cost: ## what scans of live and deleted rows and lists of tables cost (ITEMS=100000 TABLES=1000)
	$(call system_test,ITEMS TABLES)

scrape-cost: ## size and time of the metrics page with many tables (TABLES=1000)
	$(call system_test,TABLES)

restored-copies: ## data directories copied one after another and all restored serve again (ORDERS=6)
	$(call system_test,ORDERS)

rescue: ## the survivors of a cluster that has lost too many members become a new one, with all that they hold
	$(call system_test)

backup: ## back up a cluster under load, kill it, restore into clusters of other sizes (SIZES=1,3,5)
	$(call system_test,SIZES)

restore: ## deleted items return into a cluster that has had purges and a replaced node (ITEMS=1000 SEED=...)
	$(call system_test,ITEMS SEED)

user-files: ## files as people bring them are imported with exact counts, in little memory (ROWS=1000000 SEED=...)
	$(call system_test,ROWS SEED)

outcomes: ## requests and commands do what they report, or refuse
	$(call system_test,)

reloads: ## certificates and tokens that would cut a node off are refused
	$(call system_test,)

manual: ## run the commands of the README, the guide and the runbooks
	$(call system_test,)

host-names: ## nodes with host names find a node again that moved to another address (LIMIT=10)
	$(call system_test,LIMIT)

rolling-restart: ## nodes restart one by one behind haproxy, and reload their settings; no request fails (RELOADS=1000)
	$(call system_test,RELOADS)

container: ## a node as process 1, with little memory and a read-only root file system, under load (SECONDS=20)
	$(call system_test,SECONDS MEBIBYTES)

bulk-import: ## imports of a table, cut, repeated and while a node is killed, and their speed (ITEMS=1000000 FACTOR=8)
	$(call system_test,ITEMS FACTOR)

cli: ## the commands of docs/reference/cli.md, also while one of three nodes is dead and one is frozen (LIMIT=5)
	$(call system_test,LIMIT)

collapsed-paths: ## no HTTP client turns the deletion of an item into that of a table
	$(call system_test,)

console: ## a user of a headless Chromium finds a dead node, edits items, sees conflicts and traces (PICTURES=folder)
	$(call system_test,PICTURES)

large-bodies: ## HTTP clients get the answer 413 for bodies over the limit, not a reset connection
	$(call system_test,)

browser: ## pages in a headless Chromium cannot read or change a node of another origin, also by DNS rebinding
	$(call system_test,)

environments: ## a node without /proc, with closed or full outputs, few descriptors and more
	$(call system_test,)

race-build: setup ## build hedgehogdb with ThreadSanitizer, into .build/tsan
	swift build -c release --sanitize=thread --scratch-path .build/tsan --product hedgehogdb

race-test: race-build ## three such nodes under load and faults: no data race (SECONDS=120 SEED=...)
	$(call system_test,SECONDS SEED)

check-metrics: ## promtool, a strict parser and hostile requests against /metrics (REQUESTS=100000 SEED=...)
	$(call system_test,REQUESTS SEED)

check-openapi: ## three nodes answer generated requests as /openapi.json says (EXAMPLES=200 SECONDS=600 SEED=...)
	$(call system_test,EXAMPLES SECONDS SEED)

check-otlp: ## OpenTelemetry's own decoder reads the spans that our encoders write
	$(call system_test,)

check-tracing: ## check-otlp, then traces over three nodes and collectors that fail (SPANS=100000)
	@Tests/System/run check-otlp
	$(call system_test,SPANS)

request-cost: ## instructions, allocations and system calls of one request, compared with before (TOLERANCE=3 WRITE=1)
	$(call benchmark,REQUESTS TOLERANCE WRITE)

bench-observability: ## throughput with access log and traces on and off, in paired rounds (ROUNDS=20)
	$(call benchmark,ROUNDS SECONDS_EACH CONNECTIONS ONE_CORE)

bench-access: ## throughput with tokens, with TLS and with neither, in paired rounds (ROUNDS=10)
	$(call benchmark,ROUNDS SECONDS_EACH CONNECTIONS)

bench-metrics: ## time to count a request, compared with prometheus-cpp and client_golang (ROUNDS=5)
	$(call benchmark,ROUNDS)

metrics-document: ## generate docs/reference/metrics.md from the catalogue
	@WRITE_METRICS_DOCUMENT=1 swift test --filter MetricsDocumentTests

access-document: ## generate the table of routes in docs/operations/access.md
	@WRITE_ACCESS_DOCUMENT=1 swift test --filter AccessTests

settings-document: ## generate the tables of docs/reference/configuration.md from the texts of --help
	@scripts/document-settings write

install: ## build and install the programs, the manual, dashboards and alert rules (PREFIX=/usr/local DESTDIR=)
	@scripts/install

test-rocksdb: ## the storage tests against conda-forge's newest RocksDB (VERSION=...)
	@scripts/test-rocksdb $(VERSION)

first-steps: ## the README in its order: run, monitor, load, kill, replace all nodes; no alert fires (ACCESS=1)
	$(call system_test,ACCESS)

cluster-script: ## scripts/cluster with other addresses, a proxy, missing tokens and interruptions
	$(call system_test,)

installed: ## installed nodes start from init-cluster as another user, and as the pods of the Kubernetes file do
	$(call system_test,)

package: build ## build a Debian package and a tarball with checksums, into .build/packages
	@scripts/setup --with package
	@packaging/build

package-check: ## check the files for Compose and Kubernetes with their parser and schemas
	@packaging/check

package-test: build ## install, start, upgrade and remove the Debian package under systemd, in a new and minimal Debian
	@scripts/setup --with package --with system
	@packaging/test

monitoring-up: ## start Prometheus, Grafana and Tempo beside the cluster, in Docker or not (PROFILE=logs adds Loki)
	@scripts/monitoring up

monitoring-down: ## stop them; their data stays
	@scripts/monitoring down

lint-monitoring: ## check monitoring/ with promtool, Compose's parser and our rules, without running it
	@monitoring/tools/lint-monitoring

check-monitoring: ## every panel, rule and alert against a real Prometheus and faults (QUIET=30 PICTURES=folder KEEP=1)
	$(call system_test,QUIET PICTURES SEED)

clean: ## delete all builds; the data of a cluster stays
	rm -rf .build .build-*

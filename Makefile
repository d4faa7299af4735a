# Short names for the scripts; `make help-all` lists them.

SHELL := /bin/bash
.DEFAULT_GOAL := help

# A test gets its parameters as NAME=value, if they are given on the command line of make or in the environment. Their
# defaults are in Tests/System/make_targets and Tests/Benchmarks/benchmarks.py. If the test is the only target, it
# also gets all other variables of the command line, so that it refuses a misspelled name.
given = $(foreach name,$(1),$(if $(filter $(2),$(origin $(name))),'$(name)=$($(name))'))
read_from_environment = FLAGS KEEP HEDGEHOGDB CHECK_HISTORY LOAD_FOLDER JUDGE_TIMES OPTIMIZE
others = $(if $(word 2,$(MAKECMDGOALS)),,$(filter-out $(1) $(read_from_environment),$(.VARIABLES)))
arguments = $(call given,$(1),command% environment%) $(call given,$(call others,$(1)),command%)
forward = @$(1) $@ $(call arguments,$(shell $(1) $@ --parameters))
SEEDS ?= 1000
SITUATION_SEEDS ?= 1
RUN_SECONDS = $(if $(filter command% environment%,$(origin SECONDS)),$(SECONDS),60)

# The runners name the tests and benchmarks. They need Python, so they are asked only for a goal that has no description
# in this file. A dry run (-n or -q) installs nothing.
own_targets := $(shell sed -n 's/^\([a-z-]*\):.*/\1/p' Makefile)
description := \#\#
described_targets := help $(shell sed -n 's/^\([a-z-]*\):.* $(description).*/\1/p' Makefile)
ifneq ($(filter-out $(described_targets),$(MAKECMDGOALS)),)
    make_options := $(firstword -$(MAKEFLAGS))
    ifeq ($(shell command -v python3)$(findstring n,$(make_options))$(findstring q,$(make_options)),)
        $(shell scripts/setup --with checks >&2)
    endif
    system_tests := $(shell Tests/System/run --names)
    benchmarks := $(shell Tests/Benchmarks/run --names)
endif

# `make kill start` runs the targets in this order.
.NOTPARALLEL:

# No target makes a file. `make help` lists those with two number signs, and `make help-all` also those with three.
.PHONY: $(own_targets) $(system_tests) $(benchmarks)

help:
	@awk -F':.*## ' '/^[a-z-]+:.* ## / { printf "  make %-22s %s\n", $$1, $$2 }' Makefile

help-all: ## list all targets by purpose, with every test and benchmark
	@awk -F':.*## ' '/^##@ / { print gap substr($$0, 5) ":"; gap = "\n" } \
		gap && /^[a-z-]+:.*## / { printf "  make %-22s %s\n", $$1, $$2 }' Makefile
	@if command -v python3 >/dev/null; then Tests/System/run --targets && Tests/Benchmarks/run --targets; \
		else printf '\nThe list of tests and benchmarks needs python3; scripts/setup --with checks installs it.\n'; fi

$(system_tests):
	$(call forward,Tests/System/run)

$(benchmarks):
	$(call forward,Tests/Benchmarks/run)

# Names of the first release.
disk-full: disk-states

load-cluster:
	@Tests/Benchmarks/run bench CASES=three-nodes

race-test: race-build

check-tracing: span-encodings

span-encodings:
	@Tests/System/run check-otlp

##@ Build and install

setup: ### install the packages that a build needs and this machine lacks
	@scripts/setup

build: setup ## release build of hedgehogdb and hedgehogctl, into .build/release
	@scripts/build

install: ## build and install the programs, the manual, dashboards and alert rules (PREFIX=/usr/local DESTDIR=)
	@scripts/install

package: build ## build a Debian package and a tarball with checksums, into .build/packages
	@scripts/setup --with package --with checks
	@packaging/build

clean: ## delete all builds; the data of a cluster stays
	rm -rf .build .build-*

##@ A cluster on this machine

run-cluster: ## build and start the cluster (NODES=3 ZONES= BIND=127.0.0.1 DATA=.cluster TLS=1 TOKENS=1 OPTIMIZE=0)
	@scripts/cluster check
	@scripts/setup --with cluster
	@scripts/cluster build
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

kill: ## kill -9 one node (NODE=1), or all of a zone (ZONE=b)
	@scripts/cluster kill

start: ## start one node that is down (NODE=1), or all of a zone (ZONE=b)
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

archive: ## make a restore point of the running cluster every minute (ARCHIVE=DATA/archive EVERY=1m)
	@scripts/cluster archive

monitoring-up: ## start Prometheus, Grafana and Tempo beside the cluster, in Docker or not (PROFILE=logs adds Loki)
	@scripts/monitoring up

monitoring-down: ## stop them; their data stays
	@scripts/monitoring down

##@ Checks of the code

test: ## run the unit tests and a short check of real nodes (FILTER=HTTPTests; ALL=1 adds long simulated runs)
	@scripts/setup --with checks
	@scripts/test

lint: ## check lengths, imports, words, names and documents, and test the rules themselves
	@scripts/setup --with checks
	@scripts/lint
	@scripts/lint-new
	@scripts/check-docs
	@scripts/document-settings check
	@scripts/check-baseline
	@python3 Tests/Lint/test_linting.py
	@python3 Tests/Lint/test_ci.py
	@python3 Tests/Lint/test_check_all.py
	@python3 Tests/Lint/test_makefile.py
	@python3 Tests/Lint/test_compile.py
	@python3 Tests/Lint/test_compilers.py
	@python3 Tests/Lint/test_diagnosis_coverage.py
	@python3 Tests/Lint/test_arguments.py

check-all: ## run every test and campaign, which takes hours (RESUME=1 continues; PLAN=1 prints the schedule)
	@scripts/setup --with checks
	@scripts/check-all

simulate: ## run the cluster's code under simulated faults and check its promises (SEEDS=1000 SITUATION_SEEDS=1)
	@scripts/simulate --seeds $(SEEDS)
	@.build/release/simulate --situation offers --without-pauses --seeds $$((($(SEEDS) + 4) / 5))
	@.build/release/simulate --situations --seeds $(SITUATION_SEEDS)

compare-builds: ### check that the debug and the release build of the simulation give the same transcripts
	@scripts/compare-builds

mutants: ### plant one fault after another and check that the simulation detects each (SAMPLE=number: fewer)
	@scripts/simulate --mutants $(if $(SAMPLE),--sample $(SAMPLE))

fuzz: ### fuzz the parser, percent coding, records and import readers under AddressSanitizer (SECONDS=60)
	@scripts/fuzz $(RUN_SECONDS)

race-build: setup ### build hedgehogdb with ThreadSanitizer, into .build/tsan (OPTIMIZE=0 compiles faster)
	@SYSTEM_ALLOCATOR=1 ONLY_TARGETS=hedgehogdb scripts/compile .build/tsan release --sanitize=thread \
		$(if $(filter 0,$(OPTIMIZE)),-Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo)

test-rocksdb: ### the storage tests against conda-forge's newest RocksDB (VERSION=...)
	@scripts/test-rocksdb $(VERSION)

##@ Checks of packages and monitoring

package-check: ### check the files for Compose and Kubernetes with their parser and schemas
	@packaging/check

package-test: build ### install, start, upgrade and remove the Debian package under systemd, in a minimal Debian
	@scripts/setup --with package --with system
	@packaging/test

lint-monitoring: ### check monitoring/ with promtool, Compose's parser and our rules, without running it
	@monitoring/tools/lint-monitoring

##@ Generated pages of the manual

metrics-document: ### generate docs/reference/metrics.md from the catalogue
	@WRITE_METRICS_DOCUMENT=1 FILTER=MetricsDocumentTests scripts/test

access-document: ### generate the table of routes in docs/operations/access.md
	@WRITE_ACCESS_DOCUMENT=1 FILTER=AccessTests scripts/test

settings-document: ### generate the tables of docs/reference/configuration.md from the texts of --help
	@scripts/document-settings write

commands-document: build ### generate docs/reference/commands.md from the help of hedgehogctl
	@scripts/document-commands write

# A misspelled goal is refused before another one has run.
unknown_goals := $(filter-out $(own_targets) $(system_tests) $(benchmarks),$(MAKECMDGOALS))
ifneq ($(unknown_goals),)
    $(error $(if $(system_tests),There is no target '$(firstword $(unknown_goals))'; `make help-all` lists the targets,\
        '$(firstword $(unknown_goals))' is no target of the Makefile, and the tests cannot be listed (see above)))
endif

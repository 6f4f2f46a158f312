# Every target works in a fresh checkout; "make" lists them.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
.NOTPARALLEL:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --warn-undefined-variables

# Further arguments of go test, as in: make test TESTFLAGS='-run Duplicate -v'
TESTFLAGS ?=
# Arguments of the benchmark, as in: make bench BENCHFLAGS='-rounds 3'
BENCHFLAGS ?=
# Exporting it would expand the $ of a regular expression.
unexport BENCHFLAGS
GO_TOOL := $(CURDIR)/scripts/go-tool
GOLANGCI_LINT := $(GO_TOOL) github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
ACTIONLINT := $(GO_TOOL) github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
GOVULNCHECK := $(GO_TOOL) golang.org/x/vuln/cmd/govulncheck@v1.11.0
GO_LICENSES := $(GO_TOOL) github.com/google/go-licenses/v2@v2.0.1
# The version of .github/workflows/release.yml. Set GORELEASER=goreleaser if you have it installed.
GORELEASER ?= $(GO_TOOL) github.com/goreleaser/goreleaser/v2@v2.20.7
# Licences that companies can use without further questions.
LICENCES := MIT,BSD-2-Clause,BSD-3-Clause,Apache-2.0,ISC,MPL-2.0
# The published modules, and all modules: also those for tests, tools and examples with other dependencies.
PUBLISHED := . middleware/sekaliprom middleware/sekaliotel
MODULES := $(PUBLISHED) examples/brokers examples/more examples/shop internal/testing/apicheck internal/testing/inttest internal/testing/sdktest tools

.PHONY: help
help: ## List the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ printf "%-18s %s\n", $$1, $$2 }'

# Runs so many more packages than processors at once, because tests wait, too.
side_by_side = -p $(shell expr $$(getconf _NPROCESSORS_ONLN) + $(1))

# Compiling Sekali takes longer than running its quick tests, so they do without inlining (-l) and without DWARF, which is for
# debuggers. The test kits keep inlining, because they read call stacks. As GOFLAGS, this also reaches the programs that tests build
# and the linters, so all share what is compiled.
SEKALI := github.com/sekali-mq/sekali
QUICK_BUILD := $(shell go env GOFLAGS) '-gcflags=$(SEKALI)/...=-dwarf=false -l' \
	$(foreach package,internal/sekalitest/faults middleware/sekalitest,-gcflags=$(SEKALI)/$(package)=-dwarf=false)
ON_REAL_SERVERS := $(addprefix test-,race-quick quick conformance guarantees matrix processes timed race sweep) test
$(ON_REAL_SERVERS) test-short test-mysql-store test-mysql-quick lint portable: export GOFLAGS := $(QUICK_BUILD)

# The race detector leaves out SQLite and its C library, which are C made into Go, and packages that only compute on text. In
# internal/sync, it skips only a mutex's own atomic operations: the mutex still reports each Lock and Unlock.
UNINSTRUMENTED := $(addprefix modernc.org/,sqlite/lib libc/... memory) internal/sync regexp/... unicode/... internal/strconv \
	$(addprefix go/,ast doc/... parser scanner) text/tabwriter github.com/spf13/pflag

# The race detector, as cheaply as possible. Only the standard library and SQLite are worth inlining, and only Sekali's own
# unsafe pointers are checked.
RACE := -race -gcflags="all=-dwarf=false -d=checkptr=0 -l" -gcflags="std=-dwarf=false -d=checkptr=0" \
	-gcflags="$(SEKALI)/...=-dwarf=false -d=checkptr=1 -l" \
	$(foreach package,$(UNINSTRUMENTED),-gcflags="$(package)=-dwarf=false -race=false")

# Without instrumentation, the compiler would call allocators that the race detector does not see. It would then take a new
# object for the old one at the same address, and report races between them.
test-race-quick test-race test-delivery: export GOEXPERIMENT := nosizespecializedmalloc

# The packages that take longest start first, so that none of them runs alone at the end.
LONGEST := internal/ops/cli router/service dlq/replay middleware/sekalitest dlq router/service/servicetest middleware/outbox \
	$(addprefix internal/testing/inttest/,operators/console databases/transactions costs brokers/returns brokers/producers \
		upgrade/formats brokers contract/crashes databases) \
	router/service/internal/blackbox router/activemq router/kafka router/rabbit middleware/inbox/mysqlinbox middleware/inbox/pginbox middleware/calls

# What the tests cover, as in: make test PACKAGES=./dlq/...
PACKAGES ?= $(LONGEST:%=./%) $(MODULES:%=./%/...)

# The tests create and drop a database each, so the servers keep their files in memory if 8 GB of it are free. Tests kill
# processes, not the machine: a commit means the same there.
IN_MEMORY := $(shell [ -z "$${SEKALI_SERVICES_DIR:-}" ] && df -Pk /dev/shm 2>/dev/null | \
	awk -v user="$$(id -u)" 'NR == 2 && $$4 > 8000000 { print "SEKALI_SERVICES_DIR=/dev/shm/sekali-" user }')

# The temporary folder, which has SQLite's files, is in memory too, unless the mount is noexec: Go runs test programs from there.
TEMP_IN_MEMORY := $(if $(IN_MEMORY),$(shell [ -n "$${TMPDIR:-}" ] || \
	awk '$$2 == "/dev/shm" { runs = $$4 !~ /noexec/ } END { if (runs) print "TMPDIR=/dev/shm" }' /proc/mounts 2>/dev/null))

# The packages that have the quick tests of the invariants, and an expression for the names of these tests.
INVARIANTS_FILE := internal/testing/archtest/invariants.txt
INVARIANTS = $(or $(shell awk '/^I[0-9]+ / { print "./" $$2 }' $(INVARIANTS_FILE)),$(error $(INVARIANTS_FILE) names no tests))
INVARIANT_TESTS = $(shell awk '/^I[0-9]+ / { for (i = 3; i <= NF; i++) if ($$i !~ "/") { printf "%s^Test%s$$", bar, $$i; bar = "|" } }' \
	$(INVARIANTS_FILE))

# The code that runs for each message. "make test" has its tests of the invariants, and test-race-quick the other quick tests.
MESSAGE_PATH := $(addprefix ./,router/service router/rabbit middleware/outbox middleware/inbox router/sekaliamqp \
	internal/delivery/settle internal/transport/tablequeue internal/transport/pump)

# The packages whose quick tests "make test" runs. Most of its time goes into compiling and linking, so each package counts.
FIRST_CHECK = $(SIMULATION) ./dlq ./dlq/internal/dead $(addprefix ./middleware/inbox/,mysqlinbox pginbox pgxinbox sqliteinbox) \
	$(filter-out $(MESSAGE_PATH),$(INVARIANTS)) $(CONTRACT) ./examples/quickstart

# The brokers whose conformance suite needs Java. The suites of the other brokers and of the stores are among the quick tests.
JAVA_BROKERS := ./router/activemq ./router/artemis ./router/kafka

# The packages whose test files match an expression.
with_tests = $(sort $(dir $(shell grep -rlE --include='*_test.go' '$(1)' .)))

# Tests with a target of their own. The contract runs whole services as processes, and a timed test needs each healthy step to end
# within a short timeout.
WHOLE_CONTRACT := ^TestContract$$
PROCESSES := ^TestSweep$$|^TestTheTutorialWorksAsWritten$$|^TestContractOnFurtherPaths$$
TIMED := ^TestTimed

# What test-short leaves out: tools, and examples whose libraries take long to compile.
FULL_ONLY := ./examples/more/... ./internal/testing/apicheck/... ./tools/...

# A target can set servers, their versions as packages of conda-forge, build tags, packages to leave out, packages of which only
# the tests of the invariants run, and further flags.
SERVERS := postgres mariadb rabbitmq
VERSIONS :=
TAGS :=
EXCEPT :=
SAMPLED :=
MODE :=
GO_TEST = env MODULES='$(MODULES)' PACKAGES='$(PACKAGES)' EXCEPT='$(EXCEPT)' TAGS='$(TAGS)' \
	SAMPLED='$(SAMPLED)' SAMPLE='$(INVARIANT_TESTS)' scripts/go-test

# docs/reference/versions.md lists these versions.
RABBITMQ_4 := rabbitmq-server=4.2.5
MYSQL_8 := mysql-server=8.4.2

# Installs VERSIONS, and sets the environment in which scripts/services starts them, also for a test's private server.
USE_VERSIONS = programs=$$(scripts/conda $(VERSIONS)) && SEKALI_VERSIONS='$(VERSIONS)' SEKALI_SERVICES_VIA=local \
	SEKALI_SERVICES_PATH=$$programs:$${SEKALI_SERVICES_PATH:-}
# Runs the command that follows if the servers report these versions.
CHECK_VERSIONS = bash -c 'go test -count 1 -vet=off -v ./internal/testing/testkit -run ServerVersions && exec "$$@"' $@

.PHONY: test-short
test-short: ## Run the quick tests that need no servers
	@$(TEMP_IN_MEMORY) $(GO_TEST) -short $(call side_by_side,2) -vet=off $(TESTFLAGS)

# Few tests run at once, so that the product's own timers do not expire. Compilers and linkers get the time that they leave.
FEW_AT_ONCE := $(call side_by_side,1) -parallel 6 -toolexec 'nice -n 19'

# .ci/run has the first five targets and test-mysql-store. No test is in two of them.
.PHONY: $(ON_REAL_SERVERS) test-full
test: ## Check each invariant, each SQL store and the contract on real servers, which it starts and stops
test-race-quick: cc ## Run the other quick tests of the message path, with the race detector
test-quick: ## Run the quick tests of all other packages
test-conformance: ## Run the conformance suite on ActiveMQ, Artemis and Kafka
test-guarantees: ## Run the whole contract on a service and on the README's Watermill router
test-full: test-matrix ## Run what .ci/run leaves out: the next three targets and test-mysql-quick; with PACKAGES, only test-matrix
test-matrix: ## Run all packages with their costly tests, and shared logic on more stores
test-processes: ## Run the whole contract on further paths, a sample of the sweep, and the tutorial
test-timed: ## Run the tests of short timeouts, one at a time
test: MODE := -short -skip '$(TIMED)'
test-race-quick: MODE = -short $(FEW_AT_ONCE) $(RACE) -skip '$(TIMED)|$(INVARIANT_TESTS)'
test-quick: MODE := -short $(FEW_AT_ONCE) -skip '$(TIMED)'
test-conformance: MODE := -run '^TestConformance'
test-guarantees: MODE := -run '$(WHOLE_CONTRACT)'
test-matrix: MODE := $(FEW_AT_ONCE) -skip '$(WHOLE_CONTRACT)|$(PROCESSES)|$(TIMED)'
test-processes: MODE := -run '$(PROCESSES)'
test-timed: MODE := -p 1 -parallel 1 -run '$(TIMED)'
test-race: MODE := -p 2 -parallel 4 $(RACE)
ifeq ($(origin PACKAGES),file)
test-full: test-processes test-timed test-mysql-quick
test: PACKAGES = $(FIRST_CHECK)
test: SAMPLED := $(MESSAGE_PATH)
test-race-quick: PACKAGES = $(MESSAGE_PATH)
test-quick: EXCEPT = $(FIRST_CHECK) $(MESSAGE_PATH)
test-conformance: PACKAGES := $(JAVA_BROKERS)
test-guarantees: PACKAGES = $(CONTRACT)
test-processes: PACKAGES = $(CONTRACT) $(CONTRACT)/shop
test-timed: PACKAGES = $(call with_tests,^func TestTimed)
test-short: EXCEPT := $(FULL_ONLY)
endif
test-race test-contract test-sweep: VERSIONS := $(RABBITMQ_4)

# The packages of each part of test-long. The part "features" has all others that the tag long changes.
WITH_LONG_TESTS = $(call with_tests,go:build.* long|testkit\.Size)
SIMULATION := ./internal/testing/sim
CONTRACT := ./internal/testing/inttest/contract
STORMS := ./tools/bench $(addprefix ./internal/testing/inttest/,contract/shop contract/wiring) ./internal/testing/sdktest
RELEASES := $(addprefix ./internal/testing/inttest/,upgrade/rolling upgrade/formats upgrade/install upgrade/keys upgrade/move upgrade/takeover upgrade/tools rig/release)
RECOVERY := ./internal/testing/inttest/recovery/drill ./dlq/replay ./internal/testing/inttest/recovery/phases
REPOSITORIES := $(addprefix ./internal/testing/inttest/,databases/joining databases/transactions contract/corpus)
# Only these run with the race detector. It makes the others too slow for their own deadlines.
DELIVERY := ./middleware/order ./router/service/internal/blackbox ./middleware/outbox ./router/rabbit ./tools/stress/pipeline ./tools/stress/orders \
	./router/activemq $(addprefix ./middleware/inbox/,mysqlinbox pginbox pgxinbox)
MILLION := ./dlq ./internal/ops/cli ./middleware/outbox ./internal/testing/inttest/operators/console

LONG_PARTS := $(addprefix test-,contract storms releases recovery repositories delivery features million)

.PHONY: test-long $(LONG_PARTS)
test-long: test-race test-versions test-sim test-sweep $(LONG_PARTS) test-handon test-early test-mysql test-cluster ## Run all of the following parts
test-race: cc ## Run the full matrix with the race detector
test-contract: ## Check each guarantee on each broker and entry point
test-sweep: ## Strike each request of the sweep's stories with each fault
test-storms: ## Kill whole systems of several services
test-releases: ## Read the data of each release, upgrade from the last one, roll back, and install a tagged copy
test-recovery: ## Restore databases and brokers, and recover
test-repositories: ## Compare repositories on joining pools with plain pools
test-delivery: cc ## Run the message path at large sizes with the race detector
test-features: ## Run the other packages at large sizes
test-million: ## Work on a million dead letters, and on a million sent messages
test-contract test-sweep: PACKAGES := $(CONTRACT)
test-storms: PACKAGES := $(STORMS)
test-releases: PACKAGES := $(RELEASES)
test-recovery: PACKAGES := $(RECOVERY)
test-repositories: PACKAGES := $(REPOSITORIES)
test-delivery: PACKAGES := $(DELIVERY)
test-features: PACKAGES = $(WITH_LONG_TESTS)
test-features: EXCEPT := $(SIMULATION) $(CONTRACT) $(STORMS) $(RELEASES) $(RECOVERY) $(REPOSITORIES) $(DELIVERY)
test-million: PACKAGES := $(MILLION)
$(LONG_PARTS): TAGS := long
$(LONG_PARTS): MODE := $(call side_by_side,1) -skip AMillion
test-sweep: MODE := -count 1 -v -run '^TestSweep$$' -whole
test-delivery: MODE += $(RACE)
test-million: MODE := -count 1 -v -run AMillion

# The limit for one package. A test that hangs must print its goroutines before continuous integration gives up on the run.
TIMEOUT := 15m
test-matrix test-processes test-guarantees: TIMEOUT := 30m
$(LONG_PARTS) test-race test-sweep: TIMEOUT := 2h

# Under -short, tests do without Java, PgBouncer, the browser, nginx and promtool.
test-matrix test-race $(LONG_PARTS): SERVERS += pgbouncer activemq activemq6 artemis kafka
test-matrix test-race $(LONG_PARTS): chromium nginx prometheus
test-timed: SERVERS += activemq artemis kafka
test-conformance: SERVERS := activemq activemq6 artemis kafka
test-guarantees test-processes test-sweep: SERVERS := postgres rabbitmq

# By default, each process with the race detector sleeps for a second when it exits, and the tests start hundreds. Vet is part of lint.
$(ON_REAL_SERVERS) $(LONG_PARTS):
	@$(if $(VERSIONS),$(USE_VERSIONS)) $(IN_MEMORY) $(TEMP_IN_MEMORY) GOGC=400 GORACE="atexit_sleep_ms=0 $${GORACE:-}" \
		SEKALI_SERVICES=required scripts/services run $(SERVERS) -- $(if $(VERSIONS),$(CHECK_VERSIONS)) \
		$(GO_TEST) $(call side_by_side,2) -vet=off -shuffle=on -parallel 8 -timeout $(TIMEOUT) $(MODE) $(TESTFLAGS)

# Few tests are busy enough to hand a connection on, so the linker forces it, also in the programs that they build.
HAND_ON := -ldflags=-X=$(SEKALI)/internal/storage/sqldb.forceAll=on

.PHONY: test-handon
test-handon: ## Run the stores' suites, the repositories and the contract with the race detector, handing each connection on
test-handon: PACKAGES := $(CONTRACT) $(addprefix ./middleware/inbox/,mysqlinbox pginbox internal/sqlstore) ./internal/core/join/... \
	./internal/storage/sqldb/... $(addprefix ./internal/testing/inttest/databases/,joining transactions)
test-handon:
	@$(MAKE) --no-print-directory test-race PACKAGES='$(PACKAGES)' QUICK_BUILD="$(HAND_ON) $(QUICK_BUILD)"

# On local servers, no claim would be early, so the linker forces that, too.
EARLY := '$(HAND_ON) -X=$(SEKALI)/internal/storage/sqldb.forceEarly=on'
EARLY_PARTS := test-sim test-contract test-storms test-sweep

.PHONY: test-early
test-early: ## Run the simulation, the contract, the storms and the sweep with early claims wherever they are safe
	@GOFLAGS="$(QUICK_BUILD) $(EARLY)" $(MAKE) --no-print-directory $(EARLY_PARTS)

.PHONY: test-sim
test-sim: ## Run many seeds of the simulation, which must reach every kind of fault; it needs no servers
	$(TEMP_IN_MEMORY) go test -tags long -count 1 -timeout 2h $(SIMULATION) $(TESTFLAGS)

# Runs the command that follows on private SERVERS, after it has installed and checked VERSIONS.
ON_VERSIONS = $(USE_VERSIONS) $(IN_MEMORY) $(TEMP_IN_MEMORY) GOGC=400 SEKALI_SERVICES=required \
	scripts/services run --instance $@ $(SERVERS) -- $(CHECK_VERSIONS)

# The packages whose behaviour depends on the version of a server.
ON_SERVERS := ./internal/ops/cli/... ./router/service ./router/service/internal/blackbox ./dlq/... ./router/rabbit \
	$(addprefix ./middleware/,outbox inbox/mysqlinbox inbox/pginbox inbox/pgxinbox inbox/internal/... inbox calls order) \
	$(addprefix ./internal/,testing/inttest/brokers core/join/... storage/... transport/amqpdial)

# docs/reference/versions.md lists these versions.
.PHONY: test-versions test-oldest test-oldest-brokers test-newest
test-versions: test-oldest test-newest ## Run the next two parts, which install their servers with micromamba
test-oldest: test-oldest-brokers ## Run the tests that depend on servers on the oldest supported versions
test-newest: ## Run them on the newest
test-oldest: VERSIONS := postgresql=13.23 mysql-server=8.0.33 rabbitmq-server=3.10.5
test-newest: VERSIONS := postgresql=18.6 mysql-server=9.6.0 $(RABBITMQ_4)
test-oldest test-newest: PACKAGES := $(ON_SERVERS)
test-oldest test-newest: SERVERS += pgbouncer
test-oldest test-newest:
	@$(ON_VERSIONS) $(GO_TEST) -short -count 1 $(call side_by_side,2) -vet=off -shuffle=on -parallel 8 -timeout 40m $(TESTFLAGS)

# RabbitMQ 4.3 counts returns differently, and conda-forge does not have it. So this target installs no broker.
RETURNS := Collect|Paus|Peek|Limit|LettersSurvive|DelayedRetry|AsAStream|FalseCount|ConsumerTimeout
.PHONY: test-returns
test-returns: ## Run the tests of returns, pauses and collecting on the RabbitMQ 4.3 of SEKALI_RABBITMQ_URL
test-returns: export GOFLAGS := $(QUICK_BUILD)
test-returns:
	@: "$${SEKALI_RABBITMQ_URL:?name a RabbitMQ 4.3}" "$${SEKALI_RABBITMQ_MANAGEMENT_URL:?name its management API}"
	@$(IN_MEMORY) $(TEMP_IN_MEMORY) GOGC=400 SEKALI_VERSIONS=rabbitmq-server=4.3 SEKALI_SERVICES=required \
		scripts/services run --instance $@ postgres mariadb -- $(CHECK_VERSIONS) \
		bash -c 'go test -run "$(RETURNS)" -skip "Kafka|$(TIMED)" "$$@" ./router/rabbit ./dlq ./internal/ops/cli && \
			go -C internal/testing/inttest test -tags long "$$@" ./brokers/returns' \
		$@ -count 1 -vet=off -shuffle=on -parallel 6 -timeout 40m $(TESTFLAGS)

# These servers come from Maven, and the quick tests do without them.
test-oldest-brokers: export SEKALI_JAR_VERSIONS := kafka=3.6.2 artemis=2.31.2
test-oldest-brokers: PACKAGES := ./router/kafka ./router/artemis
test-oldest-brokers:
	@$(IN_MEMORY) $(TEMP_IN_MEMORY) GOGC=400 SEKALI_VERSIONS='kafka=3.6 artemis=2.31.2' SEKALI_SERVICES=required SEKALI_SERVICES_VIA=local \
		scripts/services run --instance $@ $(SERVERS) activemq artemis kafka -- $(CHECK_VERSIONS) \
		$(GO_TEST) -count 1 -vet=off -shuffle=on -parallel 8 -timeout 40m $(TESTFLAGS)

.PHONY: test-mysql-store test-mysql-quick test-mysql
test-mysql-quick test-mysql: VERSIONS := $(MYSQL_8) $(RABBITMQ_4)
test-mysql-store: VERSIONS := $(MYSQL_8)
test-mysql-store: SERVERS := mariadb
test-mysql-store: ## Run the store's conformance suite on MySQL 8.4, which it installs with micromamba
	@$(ON_VERSIONS) go test -count 1 -vet=off -shuffle=on -parallel 8 -run '^TestInbox$$' $(TESTFLAGS) ./middleware/inbox/mysqlinbox

test-mysql-quick: ## Run the store's other tests, the checks of reads and the quick contract on MySQL 8.4
	@$(ON_VERSIONS) bash -c 'go test -skip "^TestInbox$$" "$$@" ./middleware/inbox/mysqlinbox && \
		go -C internal/testing/inttest test -run "(Drawn|TakeTurns|SameOrder|SideBySide|RepeatableRead)/^mysql$$" "$$@" ./databases/transactions && \
		go -C internal/testing/inttest test -v -run QuickScenarios/mysql "$$@" ./contract' \
		$@ -count 1 -vet=off -shuffle=on -parallel 8 $(TESTFLAGS)

test-mysql: ## Run the whole contract on MySQL 8.4, and compare the joining pool with a plain pool
	@$(ON_VERSIONS) bash -c 'go test -count 1 ./internal/core/join/... -run /mariadb && \
		go -C internal/testing/inttest test -tags long -count 1 -v -timeout 2h ./contract -run Contract/mysql && \
		go -C internal/testing/inttest test -tags long -count 1 -v -timeout 2h ./databases/joining -run Drawn/mariadb $(TESTFLAGS)'

.PHONY: test-cluster
test-cluster: ## Measure failovers of RabbitMQ, PostgreSQL and Galera clusters, which it installs and starts one at a time
	newer=$$(scripts/conda postgresql=18.6) && SEKALI_NEWER_POSTGRES=$$newer \
		SEKALI_SERVICES=required SEKALI_SERVICES_VIA=local scripts/services run -- \
		go -C internal/testing/inttest test -tags cluster -count 1 -v -timeout 2h ./recovery/failover $(TESTFLAGS)

# Compilers and linters spend much of their time collecting garbage.
lint: export GOGC := 400
lint: export GOMEMLIMIT := 5GiB

.PHONY: lint
lint: fmt-check licences ## Run go vet and the linters in all modules, and check the words, the licences and the workflows
	scripts/words
	$(ACTIONLINT)
	for module in $(MODULES); do (cd "$$module" && go vet -tags long,cluster ./... && $(GOLANGCI_LINT) run --build-tags long,cluster --config $(CURDIR)/.golangci.yml ./...); done

.PHONY: portable
portable: ## Run go vet for macOS in all modules, and build the CLI for Windows
	for module in $(MODULES); do GOOS=darwin GOARCH=arm64 go -C "$$module" vet -tags long,cluster ./...; done
	GOOS=windows GOARCH=amd64 go build -o /dev/null ./cmd/sekali

.PHONY: download
download: ## Download the dependencies of all modules, with retries
	for module in $(MODULES); do scripts/retry go -C "$$module" mod download; done

.PHONY: api
api: ## Check that the published modules keep the Go API that api-record has recorded
	go -C internal/testing/apicheck run . check released $(PUBLISHED:%=../../../%)

.PHONY: api-record
api-record: ## Record the Go API of a tagged release, as in: make api-record VERSION=v0.1.0
	mkdir -p internal/testing/apicheck/released
	go -C internal/testing/apicheck run . record "released/$${VERSION:?name the release}.txt" $(PUBLISHED:%=../../../%)

.PHONY: release-snapshot
release-snapshot: ## Build the CLI's archives for Linux, macOS and Windows into dist/, and publish nothing
	GORELEASER_CURRENT_TAG=$$(git describe --tags --abbrev=0 --match 'v[0-9]*' 2>/dev/null || echo v0.0.0) \
		$(GORELEASER) release --snapshot --clean
	dist/sekali_$$(go env GOHOSTOS)_$$(go env GOHOSTARCH)*/sekali --version | grep SNAPSHOT

.PHONY: licences
licences: ## Check the licence of each dependency of the published modules
	for module in $(PUBLISHED); do (cd "$$module" && $(GO_LICENSES) check ./... --ignore github.com/sekali-mq/sekali \
		--allowed_licenses=$(LICENCES) --logtostderr=false --stderrthreshold=ERROR); done

.PHONY: vulnerabilities
vulnerabilities: ## Look for known vulnerabilities that the published modules can reach; this needs vuln.go.dev
	for module in $(PUBLISHED); do (cd "$$module" && $(GOVULNCHECK) ./...); done

.PHONY: fmt
fmt: ## Format all Go files
	gofmt -w $$(git ls-files --cached --others --exclude-standard '*.go')

.PHONY: fmt-check
fmt-check:
	files=$$(gofmt -l $$(git ls-files --cached --others --exclude-standard '*.go')); \
	[ -z "$$files" ] || { echo "not formatted, run make fmt:" $$files; exit 1; }

.PHONY: sync
sync: ## Give all modules the same versions of their dependencies: then they share what is compiled
	go work init $(MODULES) && go work sync; rm -f go.work go.work.sum
	for module in $(MODULES); do (cd "$$module" && go mod tidy); done

.PHONY: bench
bench: ## Measure Sekali beside its peers; BENCHFLAGS='-h' lists the choices
	scripts/services run --instance bench postgres mariadb rabbitmq activemq artemis kafka -- scripts/with-mysql $(MYSQL_8) \
		bash -c 'go run -C tools/bench . bench $(value BENCHFLAGS)'

.PHONY: services-up
services-up: ## Start PostgreSQL, PgBouncer, MariaDB, RabbitMQ and ActiveMQ for tests: then eval "$(scripts/services env)"
	scripts/services up

.PHONY: services-down
services-down: ## Stop what services-up started and delete its data
	scripts/services down

.PHONY: demo
demo: ## Show Sekali at work: no services needed
	go run ./examples/faults

.PHONY: screenshot
screenshot: chromium ## Take the README's picture of the web console, docs/images/console.png
	@[ -d /usr/share/doc/fonts-inter ] || scripts/install fonts-inter || \
		{ [ $$? = 69 ] && echo "without the font Inter (package fonts-inter), the picture has your system's font"; }
	SEKALI_SERVICES=required SEKALI_SCREENSHOTS="$(CURDIR)/docs/images" scripts/services run postgres rabbitmq -- \
		go -C internal/testing/inttest test -tags long -count 1 -v ./operators/console -run PictureForTheREADME

# The web console is tested in a browser.
.PHONY: chromium
chromium:
	@command -v "$${SEKALI_CHROMIUM:-chromium}" >/dev/null || scripts/install chromium || \
		{ [ $$? = 69 ] && echo "the browser tests are skipped: install the package chromium, or set SEKALI_CHROMIUM to the path of Chrome"; }

# The manual's login through a proxy is tested with nginx, and makes its secret with openssl.
.PHONY: nginx
nginx:
	@{ PATH="$$PATH:/usr/sbin" command -v nginx && command -v openssl; } >/dev/null || scripts/install nginx openssl || \
		{ [ $$? = 69 ] && echo "the test of the login through a proxy is skipped: install nginx and openssl"; }

# The alerts are tested with promtool, which newer releases of Debian package separately.
.PHONY: prometheus
prometheus:
	@command -v promtool >/dev/null || { scripts/install prometheus && { command -v promtool >/dev/null || scripts/install promtool; }; } || \
		{ [ $$? = 69 ] && echo "the tests of the alerts are skipped: install promtool, which is part of Prometheus"; }

# The race detector needs cgo, and cgo a C compiler.
.PHONY: cc
cc:
	@command -v gcc >/dev/null || command -v "$${CC:-cc}" >/dev/null || scripts/install gcc libc6-dev || \
		{ echo "the race detector needs a C compiler: install the package gcc (and libc6-dev)"; exit 1; }

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

SHELL := /usr/bin/env bash
.DEFAULT_GOAL := help
.SUFFIXES:

# Data directory and additional server flags for "make run".
DATA_DIR ?= ./.pinnace
RUN_FLAGS ?=
# Packages for "make test", which then includes their slow tests, and flags for go test.
PACKAGES ?=
TEST_FLAGS ?=
# Set to true to fail when a test is skipped for a missing prerequisite. "make test" then runs all tests.
FAIL_ON_SKIP ?= false
# Flags for "make parity", such as --only=csr/create/*.
PARITY_FLAGS ?=
# Server mode for "make parity": empty for standalone, or "takeover" or "renamed" for aggregated.
MODE ?=
# Scenario for "make e2e", and flags such as -keep; see docs/development/testing.md#end-to-end-tests.
SCENARIO ?=
E2E_FLAGS ?=
# Set to --build-only for "make test-skew" to stop once it has built the last release.
SKEW_FLAGS ?=
# Flags for the benchmarks, such as --only=PATCH.
BENCH_FLAGS ?=
# Duration of "make parity-fuzz".
FUZZ_TIME ?= 1m
# Duration per target, and directories to search, for "make fuzz".
FUZZ_EACH ?= 30s
FUZZ_IN ?= cmd pkg internal
# Stripping symbols makes the binary a third smaller and does not affect stack traces.
LDFLAGS ?= -s -w
# The user's own Go settings win over the defaults here, also those of "go env -w".
go_setting = $(or $($(1)),$(shell sed -n 's/^$(1)=//p' "$$(go env GOENV)" 2>/dev/null))
user_flags := $(or $(GOFLAGS),$(shell go env GOFLAGS))
comma := ,
# gRPC tracing uses templates, which stop the linker from dropping unused methods, another third of the binary.
TAGS ?= $(subst $() ,$(comma),$(sort grpcnotrace $(subst $(comma), ,$(patsubst -tags=%,%,$(filter -tags=%,$(user_flags))))))
# Debug information takes time to compile, and the linker drops it. For a debugger, run "make build DWARF=true LDFLAGS=".
DWARF ?= false
# All targets compile with the same flags, so that they share compiled packages. With -trimpath, so do copies of the repository.
override GOFLAGS := $(filter-out -trimpath -tags=% -gcflags=all=-dwarf=%,$(user_flags))
override GOFLAGS := -gcflags=all=-dwarf=$(DWARF) -trimpath $(GOFLAGS) -tags=$(TAGS)
# The compiler, linker and vet are faster with less garbage collection. Exporting GOGC would also affect "make run" and the benchmarks.
override GOFLAGS += $(if $(findstring -toolexec,$(GOFLAGS)),,'-toolexec=env GOGC=400 GOMEMLIMIT=3GiB')
export GOFLAGS
# Without cgo, binaries are static, so "make image" can use the same compiled packages.
# The race detector and the sanitizers need cgo, and without it Go leaves out BoringCrypto.
needs_cgo := $(filter -race -msan -asan boringcrypto,$(GOFLAGS) $(subst $(comma), ,$(call go_setting,GOEXPERIMENT)))
export CGO_ENABLED := $(or $(call go_setting,CGO_ENABLED),$(if $(needs_cgo),1,0))
# The other test targets use hack/test.sh, which enables cgo for the packages that it tests with the detector.
ifneq ($(filter -race,$(TEST_FLAGS)),)
test-custom-server test-envtest test-certlint test-crdparity test-examples test-failures robustness: CGO_ENABLED = 1
test-envtest-short test-examples-short robustness-short: CGO_ENABLED = 1
endif
# Profile for profile-guided optimization in "make build" and "make image". It recompiles all dependencies, so only releases use it.
PGO ?= off
IMAGE ?= pinnace:dev
# Set GO_IMAGE to compile it in that image, as for a release: golang:1.27, or golang@sha256:<digest>.
# Where "make publish-image" and "make publish-chart" push, such as registry.example.com/team.
REGISTRY ?=
# Platforms for "make dist": empty for the host, "all", or a list such as "linux/arm64 darwin/arm64".
PLATFORMS ?=
# Set VERSION or REVISION to override what hack/version.sh derives from git.

# "make help" lists these first, in this order.
FIRST_TARGETS := run build test image kube-binaries test-all parity e2e update verify bench clean

##@ Build

.PHONY: help
help: ## Print this help
	@awk -v first='$(FIRST_TARGETS)' 'BEGIN {FS = ":.*## "; count = split(first, names, " ")} \
	  /^##@/ {rest = rest "\n" substr($$0, 5) "\n"} \
	  /^[a-z][a-z0-9-]*:.*## / {line[$$1] = sprintf("  make %-24s %s\n", $$1, $$2); if (!index(" " first " ", " " $$1 " ")) rest = rest line[$$1]} \
	  END {print "Start here (\".ci/run\" runs the checks that a pull request must pass)"; for (i = 1; i <= count; i++) printf "%s", line[names[i]]; printf "%s", rest}' $(MAKEFILE_LIST)

.PHONY: build
build: ## Build bin/pinnace
	@echo "Building bin/pinnace"
	@stamp=$$(hack/version.sh ldflags) && hack/go-build.sh bin/pinnace ./cmd/pinnace -pgo=$(PGO) -ldflags="$(LDFLAGS) $$stamp"

.PHONY: run
run: build ## Build and run a standalone server with its data in ./.pinnace (DATA_DIR)
	bin/pinnace standalone --data-dir=$(DATA_DIR) --allow-privileged $(RUN_FLAGS)

.PHONY: image
image: ## Build the container image (IMAGE) from the packages that "make build" compiles
	@stamp=$$(hack/version.sh ldflags) && hack/image.sh $(IMAGE) -pgo=$(PGO) -ldflags="$(LDFLAGS) $$stamp"

.PHONY: issuer-image
issuer-image: ## Build certificate-issuer:dev, the image of examples/certificate-issuer
	GOOS=linux CGO_ENABLED=0 go -C examples/certificate-issuer build -ldflags="$(LDFLAGS)" -o "$(CURDIR)/bin/issuer-image/" .
	docker build --tag=certificate-issuer:dev --file=examples/certificate-issuer/Dockerfile bin/issuer-image

.PHONY: go-env
go-env: ## Print the settings with which other go commands reuse compiled packages: eval "$(make -s go-env)"
	@printf 'export GOFLAGS=%q CGO_ENABLED=%q\n' "$$GOFLAGS" "$$CGO_ENABLED"

.PHONY: dist
dist: ## Write release archives and checksums to dist/; PLATFORMS=all cross-compiles
	hack/dist.sh $(PLATFORMS)

.PHONY: chart
chart: ## Write the Helm chart to dist/, with the image in REGISTRY as its default
	REGISTRY=$(REGISTRY) hack/release.sh chart

.PHONY: publish-image publish-chart
publish-image: ## Build the image for amd64 and arm64, test it, and push it to REGISTRY
	REGISTRY=$(REGISTRY) hack/release.sh publish-image
publish-chart: chart ## Push the Helm chart to REGISTRY
	REGISTRY=$(REGISTRY) hack/release.sh publish-chart

.PHONY: clean
clean: ## Remove build output and the data in ./.pinnace
	rm -rf bin dist .pinnace

##@ Tests

.PHONY: test
test: ## Run the quick tests of both kinds, the generator and the README, or all tests of PACKAGES
	@FAIL_ON_SKIP=$(FAIL_ON_SKIP) hack/test.sh '$(or $(PACKAGES),$(if $(filter true,$(FAIL_ON_SKIP)),all,quick))' $(TEST_FLAGS)

.PHONY: test-all
test-all: ## Run all unit and integration tests and the coverage gate, and list skipped tests; TEST_FLAGS=-race detects races
	@FAIL_ON_SKIP=$(FAIL_ON_SKIP) hack/test.sh all $(TEST_FLAGS)

.PHONY: test-gate
test-gate: ## Run the unit and integration tests that the gate adds to "make test"
	@FAIL_ON_SKIP=$(FAIL_ON_SKIP) hack/test.sh gate $(TEST_FLAGS)

.PHONY: test-race
test-race: ## Run the tests of the packages that start goroutines with the race detector
	@FAIL_ON_SKIP=$(FAIL_ON_SKIP) hack/test.sh race $(TEST_FLAGS)

.PHONY: test-extended
test-extended: ## Run the suites that each need a build of their own, and fuzzing
	$(MAKE) test-install test-custom-server test-crdparity test-envtest conformance conformance-test-cluster fuzz FUZZ_EACH=10s

.PHONY: test-install
test-install: ## Install from an archive and a git URL, then sign a CSR and apply a DaemonSet
	hack/test-install.sh

.PHONY: test-skew
test-skew: build ## Run the current commands against the last release's server, and the reverse
	hack/test-skew.sh $(SKEW_FLAGS)

.PHONY: test-image
test-image: image ## Sign a CSR and apply a DaemonSet with the binary of the container image
	hack/test-image.sh $(IMAGE)

.PHONY: test-custom-server
test-custom-server: kube-binaries ## Generate a server, test its handlers, and move a CRD to it
	KUBEBUILDER_ASSETS=$(or $(KUBEBUILDER_ASSETS),$(CURDIR)/bin/kube) hack/test-custom-server.sh $(TEST_FLAGS)

.PHONY: test-envtest test-envtest-short
test-envtest: build kube-binaries ## Run controller-runtime's and trust-manager's suites through "pinnace envtest"
	hack/test-envtest.sh $(TEST_FLAGS)
test-envtest-short: build kube-binaries ## Run a few tests of controller-runtime's envtest and the client module against the binary
	bin/pinnace envtest --kubectl-path=bin/kube/kubectl -- go -C test/envtest test -vet=off -count=1 . \
	  -run='^Test(UsersAndKinds|KubebuilderCommandLine|Controllers|ClientMatchesDiscovery|SameCalls)$$' $(TEST_FLAGS)

.PHONY: test-client test-client-versions test-client-short
test-client: build test-client-short ## Test the client module with the oldest client-go and the server's, and run its tutorial
	hack/test-client.sh
test-client-versions: build test-client-short ## Do the same with client-go v0.35 to v0.38
	hack/test-client.sh all
test-client-short: ## Run the client module's unit tests with the server's client-go
	go -C test/envtest test -vet=off github.com/pinnace-io/pinnace/client/...

.PHONY: test-certlint
test-certlint: ## Check certificates issued for random CSRs with Go, OpenSSL and zlint
	go -C test/certlint test -vet=off -count=1 . $(TEST_FLAGS)

.PHONY: test-crdparity
test-crdparity: kube-binaries ## Compare a generated server with a kube-apiserver that has the same CRDs
	KUBEBUILDER_ASSETS=$(or $(KUBEBUILDER_ASSETS),$(CURDIR)/bin/kube) go -C test/crdparity test -vet=off -count=1 . $(TEST_FLAGS)

.PHONY: kube-binaries
kube-binaries: ## Build the Kubernetes and etcd binaries that some tests need into bin/kube
	hack/kube/build.sh

.PHONY: parity
parity: build kube-binaries ## Compare responses with kube-apiserver's; differences go to bin/parity
	GOGC=300 go run ./hack/parity --mode=$(MODE) $(PARITY_FLAGS)

.PHONY: parity-fuzz
parity-fuzz: build kube-binaries ## Compare responses to random pod templates for FUZZ_TIME
	go run ./hack/parity --fuzz=$(FUZZ_TIME) $(PARITY_FLAGS)

.PHONY: parity-record
parity-record: kube-binaries ## Record kube-apiserver's responses to the parity corpus
	go run ./hack/parity --record $(PARITY_FLAGS)

.PHONY: fuzz
fuzz: ## Run each fuzz target in FUZZ_IN for FUZZ_EACH, saving failing inputs
	hack/fuzz.sh $(FUZZ_EACH) $(FUZZ_IN)

.PHONY: test-examples test-examples-short
test-examples: kube-binaries test-examples-short ## Test the example modules
	KUBEBUILDER_ASSETS=$(or $(KUBEBUILDER_ASSETS),$(CURDIR)/bin/kube) go -C examples/fleet test $(TEST_FLAGS) ./...
	KUBEBUILDER_ASSETS=$(or $(KUBEBUILDER_ASSETS),$(CURDIR)/bin/kube) go -C examples/reports test $(TEST_FLAGS) ./...
	go -C examples/mtls test $(TEST_FLAGS) ./...
	go -C examples/node-agent test $(TEST_FLAGS) ./...
test-examples-short: kube-binaries ## Test only examples/certificate-issuer, which uses all three modes
	KUBEBUILDER_ASSETS=$(or $(KUBEBUILDER_ASSETS),$(CURDIR)/bin/kube) go -C examples/certificate-issuer test $(TEST_FLAGS) ./...

.PHONY: conformance
conformance: kube-binaries ## Run the upstream CSR, DaemonSet, ControllerRevision and CRD tests
	hack/conformance.sh

.PHONY: conformance-test-cluster
conformance-test-cluster: build kube-binaries ## Run the upstream tests that need no container against a test cluster
	hack/conformance.sh test-cluster $(CONFORMANCE_FLAGS)

.PHONY: e2e
e2e: ## Test the installations in kind clusters; SCENARIO selects one
	go -C test/e2e test -v -count=1 -timeout=3h . -scenario='$(SCENARIO)' $(E2E_FLAGS)

.PHONY: test-failures
test-failures: build kube-binaries ## Fail each replica, etcd member and kube-apiserver in each way (needs Helm)
	PATH=$(CURDIR)/bin/.ci-tools/bin:$$PATH PINNACE_TEST_BINARY=$(CURDIR)/bin/pinnace \
	  go test -vet=off -count=1 -v -timeout=45m ./test/integration/aggregated -run=^TestSingleFailures -all-failures $(TEST_FLAGS)

.PHONY: test-newer-host
test-newer-host: build kube-binaries ## Run the chart, certificates and projection behind the next Kubernetes release (needs Helm)
	PATH=$(CURDIR)/bin/.ci-tools/bin:$$PATH PINNACE_TEST_BINARY=$(CURDIR)/bin/pinnace hack/test-newer-host.sh $(TEST_FLAGS)

.PHONY: robustness robustness-short
robustness: build kube-binaries ## Check consistency and trust under crashes, pauses and partitions (TEST_FLAGS='-seed=2 -rounds=5')
	go -C test/robustness test -vet=off ./history
	go -C test/robustness test -vet=off -count=1 -v -parallel=6 -timeout=50m . $(TEST_FLAGS)
robustness-short: build ## Inject each fault of a standalone server once, and run a few steps of the model of trust
	go -C test/robustness test -vet=off ./history
	go -C test/robustness test -vet=off -count=1 -v -parallel=2 -timeout=20m . -run='^Test(Trust)?Standalone$$' \
	  -steps='issue,enroll,revoke,rotate,kill while issuing,lose the database,lose the keys,restore the oldest backup' $(TEST_FLAGS)

.PHONY: cover
cover: ## Report unit test coverage of the registries, API types and PKI; fail below the minimum
	@hack/test.sh cover $(TEST_FLAGS)

##@ Benchmarks (run on an idle machine; all but the last two update their tables in the manual)

.PHONY: bench-tool
bench-tool: build
	go -C hack/bench build -o ../../bin/bench .

.PHONY: bench
bench: bench-tool kube-binaries ## Compare costs with kube-apiserver, and update the performance page (1 hour; needs Helm)
	bin/bench requests --write=docs/reference/performance.md --readme=README.md
	bin/bench summary --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-issuance
bench-issuance: bench-tool kube-binaries ## Compare issuance with Kubernetes and step-ca (20 minutes)
	bin/bench issuance --write=docs/reference/performance.md $(BENCH_FLAGS)
	bin/bench records --write=docs/reference/performance.md
	bin/bench acme --write=docs/reference/performance.md
	bin/bench device --write=docs/reference/performance.md

.PHONY: bench-memory
bench-memory: bench-tool kube-binaries ## Check that 100,000 CSRs and 20 LISTs fit in 1 GiB (5 minutes)
	bin/bench memory --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-revocation
bench-revocation: bench-tool kube-binaries ## Revoke keys and series among 1,000 and 1,000,000 records (6 minutes)
	bin/bench revocation --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-fleet
bench-fleet: bench-tool kube-binaries ## Keep 1,000 and 10,000 machines renewed, beside step-ca (8 minutes)
	bin/bench fleet --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-crd
bench-crd: bench-tool kube-binaries ## Compare one kind as a CRD and on Pinnace (8 minutes)
	hack/build-bench-server.sh
	bin/bench crd --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-sample
bench-sample: bench-tool kube-binaries ## Compare a generated server with k8s.io/sample-apiserver (6 minutes)
	hack/build-bench-server.sh wardle
	bin/bench sample --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-host
bench-host: bench-tool kube-binaries ## Measure aggregated mode behind hosts of several sizes (3 minutes)
	bin/bench host --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-failures
bench-failures: ## Time the recovery from each failure of test-failures (15 minutes)
	$(MAKE) test-failures TEST_FLAGS=-recovery-page=$(CURDIR)/docs/reference/performance.md

.PHONY: bench-availability
bench-availability: build kube-binaries ## Count the requests that fail during bursts, rollouts and restarts (35 minutes; needs Helm)
	PATH=$(CURDIR)/bin/.ci-tools/bin:$$PATH PINNACE_TEST_BINARY=$(CURDIR)/bin/pinnace go test -vet=off -count=1 -v -timeout=0 \
	  ./test/integration/aggregated -run='^TestBusyControlPlane$$/^(install|disruptions)$$' \
	  -disrupt-for=30m -availability-page=$(CURDIR)/docs/reference/performance.md $(TEST_FLAGS)

.PHONY: bench-envtest
bench-envtest: bench-tool kube-binaries ## Compare test environments with controller-runtime's (14 minutes)
	go -C hack/bench build -ldflags='-s -w' -o ../../bin/ ./envtestsuite ./envtestwaits
	bin/bench envtest --write=docs/reference/performance.md $(BENCH_FLAGS)
	bin/bench waits --write=docs/reference/performance.md

.PHONY: bench-test-cluster
bench-test-cluster: bench-tool kube-binaries ## Compare "pinnace test-cluster" with Kubernetes' programs (6 minutes)
	bin/bench test-cluster --write=docs/reference/performance.md $(BENCH_FLAGS)

.PHONY: bench-optimizations
bench-optimizations: bench-tool kube-binaries ## Measure each optimization with and without it (35 minutes)
	bin/bench optimizations --write=docs/development/optimizations.md $(BENCH_FLAGS)

.PHONY: bench-full
bench-full: bench-tool kube-binaries ## Run every workload, also with external etcd (25 minutes)
	bin/bench $(BENCH_FLAGS)

.PHONY: bench-flowcontrol
bench-flowcontrol: bench-tool kube-binaries ## Measure the cost of API Priority and Fairness (5 minutes)
	bin/bench flowcontrol $(BENCH_FLAGS)

##@ Checks and generators

.PHONY: verify
verify: verify-boilerplate verify-mod verify-fmt verify-codegen verify-client verify-examples verify-vet verify-lint ## Run all verify-* checks, except allocs, darwin and vulnerabilities

.PHONY: update
update: update-codegen update-client update-examples update-boilerplate update-mod update-fmt update-cli-reference update-pki-reference ## Regenerate code and docs, add license headers, tidy modules and format

.PHONY: verify-codegen update-codegen
verify-codegen: ## Check that generated code is up to date
	hack/verify-codegen.sh
update-codegen: ## Generate code: registries, defaults, OpenAPI
	hack/update-codegen.sh

.PHONY: verify-client update-client
verify-client: ## Check that the client module's generated code is up to date
	hack/verify-client.sh
update-client: ## Generate the client module, with its copy of the pki types
	hack/update-client.sh

.PHONY: verify-examples update-examples
verify-examples: ## Check that the examples' generated code is up to date
	hack/verify-examples.sh
update-examples: ## Regenerate the examples' code
	hack/update-examples.sh

.PHONY: update-cli-reference
update-cli-reference: ## Regenerate docs/reference/cli.md; "make test-all" checks it
	go test -vet=off ./cmd/pinnace/app -run='^TestCLIReference$$' -update-reference

.PHONY: update-pki-reference
update-pki-reference: ## Regenerate docs/reference/pki-api.md; "make test-all" checks it
	go test -vet=off ./internal/pki/generated/openapi -run='^TestPKIReference$$' -update-reference

.PHONY: verify-fmt update-fmt
verify-fmt: ## Check Go formatting and import order
	hack/verify-fmt.sh
update-fmt: ## Format Go code
	hack/update-fmt.sh

.PHONY: verify-mod update-mod
verify-mod: ## Check that all modules are tidy and match k8s.io/kubernetes
	hack/verify-mod.sh
update-mod: ## Fix and tidy all go.mod files
	hack/update-mod.sh

.PHONY: verify-boilerplate update-boilerplate
verify-boilerplate: ## Check license headers
	hack/verify-boilerplate.sh
update-boilerplate: ## Add missing license headers to Go files
	hack/update-boilerplate.sh

.PHONY: verify-lint update-lint
verify-lint: ## Run golangci-lint on all modules
	hack/verify-lint.sh
update-lint: ## Apply golangci-lint's automatic fixes
	hack/update-lint.sh

.PHONY: verify-vet
verify-vet: ## Run go vet on all modules, including the generated code that verify-lint leaves out
	hack/verify-vet.sh

# Not part of "verify": one recompiles all dependencies, and the other needs the network.
.PHONY: verify-darwin verify-vulnerabilities
verify-darwin: ## Compile all code and tests for macOS
	hack/verify-darwin.sh
verify-vulnerabilities: ## Check the binaries' reachable code against the Go vulnerability database (VULN_DB)
	hack/verify-vulnerabilities.sh $(if $(VULN_DB),-db=$(VULN_DB))

.PHONY: test-released update-compat
# "make test-all" includes these tests. Here, one builds the commands itself, so the results must not be cached.
test-released: ## Check the last release's programs, commands and flags, and the stored data of every release
	go test -vet=off -count=1 -run='^TestReleased' ./test/compat ./cmd/pinnace/app ./cmd/registry-gen/internal/command ./internal/aggregated/projection ./test/integration/upgrade
# Not part of "update": the fixtures change only after a release.
update-compat: kube-binaries ## Record the stored data, the chart and the scaffold of the last release
	hack/update-compat.sh

# Not part of "verify": it runs a benchmark for two minutes.
.PHONY: verify-allocs update-allocs
verify-allocs: bench-tool ## Fail if a request allocates over 5% more than in hack/bench/allocs.txt
	bin/bench allocs
update-allocs: bench-tool ## Update hack/bench/allocs.txt
	bin/bench allocs --update

# Not part of "update": no two profiles are equal.
.PHONY: update-pgo
update-pgo: bench-tool ## Record hack/release.pgo, the profile that guides the optimization of release builds (4 minutes)
	bin/bench pgo

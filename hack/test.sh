#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs the tests with gotestsum. docs/development/testing.md describes the modes.
#
# Usage: hack/test.sh quick|gate|all|race|cover|PACKAGES [go test flags]
# FAIL_ON_SKIP=true fails the run if a test is skipped for a missing prerequisite.

source "$(dirname "$0")/lib.sh"

mode=$1
shift
results=$PWD/bin/test/results
# The gate keeps the results of the quick run before it.
[[ $mode != gate ]] || results+=/gate
status=0

# The quick run covers both kinds, the generator and the README. It names few packages, because -short does not skip
# linking, which takes seconds for each test binary that contains a server.
quick=(
  ./test/integration/{docs,csr,daemonset} ./cmd/registry-gen/... ./pkg/registry/{apps,certificates}/... ./pkg/apis/...
  ./internal/{standalone/apis/...,kube/builtin,pki/signers,testing/architecture}
)
# In these packages, -short skips only the tests of the full run, so the gate does not run them a second time.
whole_in_quick=(./test/integration/{csr,daemonset} ./cmd/registry-gen/... ./pkg/registry/{apps,certificates}/... ./pkg/apis/{apps,certificates,podtemplate})
# The coverage gate applies to these packages; see hack/cover.sh.
covered=(./pkg/{apis,registry}/... ./internal/standalone/{apis,registry}/... ./internal/kube/builtin ./internal/{certs,pki,cli}/...)
# No minimum applies to these packages within them, and their tests do not count for the others.
uncounted=(
  ./internal/standalone/{apis,registry}/admissionregistration/... ./internal/standalone/{apis/validation,registry,registry/core/serviceaccount/...}
  ./internal/pki/{csr/...,servercerts,signing} ./internal/cli/doctor
)
# Packages start in the order given. These go first, so that the others run while they wait.
longest=(./test/integration/{aggregated,cli,lifecycle,upgrade,docs,manifests} ./test/... ./internal/testing/parity)
# ACME, grants and issuance work only inside a server, so the gate also counts these tests, which run one in their process.
in_process='^Test(EventsAndGrants|Grants.*|ACMEOnTwoReplicas|Enrollment|DirectIssuance|RenewalCheck)$'
# These tests run last, one package at a time. Their requests take much CPU time, or must keep succeeding during a fault,
# and beside the other tests they can exceed the servers' fixed timeouts.
alone='^Test(HostileInput|PatchLongAtomicList|SizeLimits|JSONPatch|DaemonSetSizes|LargeCollection|LargestCRDCanBeAppliedAgain|ProjectionWithinMemoryLimit|SingleFailures|BusyControlPlane)$'
alone_packages=(./test/integration/{lifecycle,apimachinery,daemonset,aggregated})
# With the race detector, each of these keeps two CPUs busy. Beside other packages, it would exceed the timeout of go test.
race_alone_packages=(./test/integration/pki ./internal/envtest/kubekinds)

# go_test runs go test with the arguments after the first, which names its results file.
go_test() {
  local name=$1 hide=none jobs=$((cpus + 1)) parallel=$((cpus + 2))
  shift
  [[ $mode == quick ]] && hide=skipped
  # The detector slows a server's startup severalfold. With too many at once, they would miss their deadlines.
  [[ $name == race* ]] && parallel=$cpus
  [[ $name == *alone ]] && jobs=1
  # The detector needs cgo, which the Makefile turns off.
  [[ " $* " != *' -race '* ]] || local -x CGO_ENABLED=1
  # Many tests wait for timers, so one package per CPU would leave the CPUs idle. With many more, servers miss the
  # deadlines of their readiness checks and Leases. "make verify" runs go vet.
  # The informational logs of servers would hide a failure's message. The results file has them.
  "$gotestsum" --format=pkgname --format-hide-empty-pkg --format-icons=text --hide-summary="$hide" --jsonfile="$results/$name.json" -- \
    -vet=off -timeout=45m -p="$jobs" -parallel="$parallel" "$@" | grep --line-buffered -avE '^I[0-9]{4} [0-9:.]+ ' || status=1
}

# except prints the packages that match the patterns before "--" and none of those after it, in order.
except() {
  local wanted=()
  while [[ $1 != -- ]]; do wanted+=("$1") && shift; done
  go list "${wanted[@]}" | grep -Fxv -f <(go list "${@:2}")
}

covered_packages() { except "${covered[@]}" -- "${uncounted[@]}"; }

# concurrent_packages prints the packages whose code or unit tests start goroutines. In the others, the race detector would
# mainly multiply the time of sequential loops.
concurrent_packages() {
  local starts='^[[:space:]]*go [[:alpha:]_(]|\.(Go|AfterFunc|StartWith(Context|Channel)|ParallelizeUntil)\(|\.AddPostStartHook'
  find_files -name '*.go' ! -path './test/*_test.go' | xargs -0 grep -lE "$starts" | sed 's|/[^/]*$||' | sort -u |
    grep -Fx -f <(go list ./... | sed "s|^$(go list -m)|.|")
}

# race_packages adds the suite that runs all PKI components together. The slow packages go first.
race_packages() {
  echo "${race_alone_packages[@]}" ./internal/{etcd,cli/doctor} ./pkg/{server,envtest}
  concurrent_packages
}

build_binary() {
  [[ -z ${PINNACE_TEST_BINARY:-} ]] || return 0
  # With a fixed path, go build does not link an unchanged binary again.
  export PINNACE_TEST_BINARY=$PWD/bin/test/pinnace
  echo "Building bin/test/pinnace"
  hack/go-build.sh "$PINNACE_TEST_BINARY" ./cmd/pinnace -ldflags='-s -w'
}

test_covered() {
  local counted
  # Each package's result repeats this flag, so it has the few patterns, and the uncounted packages are removed afterwards.
  counted=-coverpkg=$(IFS=, && echo "${covered[*]}")
  # shellcheck disable=SC2046 # import paths have no spaces
  go_test cover -coverprofile=bin/cover-unit.out "$counted" $(covered_packages) "$@"
  grep -v -f <(go list -f '^{{.ImportPath}}/[^/]*:' "${uncounted[@]}") bin/cover-unit.out >bin/cover.out || status=1
  go_test cover-server -coverprofile=bin/cover-server.out "$counted" ./test/integration/pki "$@" -run="$in_process"
  grep -E '/internal/pki/(acme|grants|grantstate|issuance)/' bin/cover-server.out >>bin/cover.out || status=1
  hack/cover.sh bin/cover.out || status=1
}

test_bench() {
  (cd hack/bench && go_test bench ./... "$@" && exit "$status") || status=1
}

test_race() {
  # shellcheck disable=SC2046 # import paths have no spaces
  go_test race -race $(except $(race_packages) -- "${race_alone_packages[@]}") "$@"
  go_test race-alone -race "${race_alone_packages[@]}" "$@"
}

# test_gate runs all tests that do not call require.FullRun, except in the packages that the quick run has covered.
test_gate() {
  export PINNACE_TEST_GATE=true
  # shellcheck disable=SC2046 # import paths have no spaces
  go_test gate $(except "${longest[@]}" ./... -- "${whole_in_quick[@]}") "$@" -skip="$alone"
  go_test alone ./test/integration/{lifecycle,apimachinery,aggregated} "$@" -run="$alone"
  test_bench "$@"
}

test_all() {
  local flag plain=() race=false skip=$alone tested
  # shellcheck disable=SC2207 # import paths have no spaces
  tested=($(covered_packages))
  for flag; do
    if [[ $flag == -race ]]; then race=true; else plain+=("$flag"); fi
    if [[ $flag == -skip=* ]]; then skip+="|${flag#*=}"; fi
  done
  set -- ${plain[@]+"${plain[@]}"}
  test_covered "$@"
  if $race; then
    # Those that the coverage gate applies to run a second time: with -race, counting statements needs slow atomic operations.
    test_race "$@"
    # shellcheck disable=SC2207 # import paths have no spaces
    tested+=($(race_packages))
  fi
  # shellcheck disable=SC2046 # import paths have no spaces
  go_test rest $(except "${longest[@]}" ./... -- "${tested[@]}") "$@" -skip="$skip"
  go_test alone "${alone_packages[@]}" "$@" -run="$alone"
  test_bench "$@"
}

cpus=$(getconf _NPROCESSORS_ONLN)
echo "Building gotestsum"
gotestsum=$(tool gotestsum)
# The tests compare exact output, so they prefer the programs of "make kube-binaries" and .ci/install. Debian has nginx in /usr/sbin.
PATH=$PWD/bin/kube:$PWD/bin/.ci-tools/bin:$PATH:/usr/sbin
rm -rf "$results" && mkdir -p "$results"

case $mode in
quick)
  build_binary
  echo "Compiling and running the tests; each package is listed when it ends"
  go_test quick -short "${quick[@]}" "$@"
  echo 'This was the quick run. "make kube-binaries test-all" adds the other packages and the slow tests.'
  ;;
gate | all | race)
  build_binary
  # The tests and their tools take less CPU time with fewer collections. testserver.StartProcess restores the default.
  export GOGC=300
  "test_$mode" "$@"
  ;;
cover)
  build_binary
  test_covered "$@"
  ;;
*)
  # shellcheck disable=SC2086 # several patterns
  go_test selected $mode "$@"
  ;;
esac

skips=$(awk -f hack/skipped-tests.awk "$results"/*.json)
if [[ -n $skips ]]; then
  printf '\nNOT TESTED, for a missing prerequisite (see docs/development/testing.md#optional-prerequisites):\n%s\n' "$skips"
  [[ ${FAIL_ON_SKIP:-false} == false ]] || status=1
fi
exit "$status"

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Tests the client module with its oldest client-go, checks that it raises no library's version in its
# users' projects, and runs the code of docs/tutorials/controller.md. Requires bin/pinnace.
#
# Usage: hack/test-client.sh [all]    "all" adds the other supported versions of client-go, each of which must be compiled.

source "$(dirname "$0")/lib.sh"

checkout=$PWD
module=github.com/pinnace-io/pinnace/client
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# tutorial_block LANGUAGE N prints the page's Nth code block in that language.
tutorial_block() {
  awk -v start='```'"$1" -v n="$2" '$0 == "```" { inside = 0 } inside; $0 == start { inside = ++seen == n }' "$checkout/docs/tutorials/controller.md"
}

# raises_nothing VERSION adds the client to a project on that version of controller-runtime.
raises_nothing() (
  mkdir "$work/$1" && cd "$work/$1"
  go mod init example.com/project 2>/dev/null
  go mod edit -require="sigs.k8s.io/controller-runtime@$1"
  printf 'package project\nimport _ "sigs.k8s.io/controller-runtime"\n' >project.go
  go mod tidy
  go list -m all >before
  go mod edit -require=$module@v0.0.0 -replace="$module=$checkout/client"
  printf 'import _ "%s"\n' $module/{clientset/fake,informers} >>project.go
  go mod tidy
  go list -m all >after
  if grep -Fxv -f after before; then
    stale "The client raises these versions beside controller-runtime $1." 'lower them in client/go.mod'
  fi
  echo "the client raises no library's version beside controller-runtime $1"
)

# test_with VERSION runs the client's tests with that version of the Kubernetes libraries.
test_with() {
  cp client/go.{mod,sum} "$work"
  run go -C client get -modfile="$work/go.mod" k8s.io/{api,apimachinery,client-go}@"$1"
  run go -C client test -modfile="$work/go.mod" -mod=mod ./...
}

# The tutorial starts from the versions of test/envtest, which are the server's and are already compiled.
test_tutorial() (
  mkdir "$work/agents" && cd "$work/agents"
  ln -s "$checkout" ../pinnace
  cp "$checkout"/test/envtest/go.{mod,sum} .
  go mod edit -module=example.com/agents -replace=$module=../pinnace/client
  tutorial_block go 1 >main.go
  tutorial_block go 2 >main_test.go
  export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m # the machine may be busy
  { tutorial_block sh 1 | grep -v '^go mod init' && tutorial_block sh 2; } | PATH=$checkout/bin:$PATH bash -ex
  # A controller that ignores --kubeconfig runs with the credentials of the default one.
  go build -o agents .
  printed=$(KUBECONFIG=$work/default ./agents --kubeconfig=chosen 2>&1) || true
  if [[ $printed != *'stat chosen'* ]]; then
    stale "The tutorial's controller does not read --kubeconfig: $printed" 'call flag.Parse in docs/tutorials/controller.md'
  fi
)

run go -C client test ./...
for version in v0.23.0 v0.24.0 v0.25.0; do
  raises_nothing $version
done
test_tutorial
if [[ ${1:-} == all ]]; then
  test_with v0.36.0
  test_with v0.38.0
fi

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Installs Pinnace outside the checkout, from a release archive and with "go install" from a local git URL, and runs
# hack/smoke-test.sh on each binary. Requires git and openssl.
#
# Usage: hack/test-install.sh [archive] [git]    The default is both.

source "$(dirname "$0")/lib.sh"

module=github.com/pinnace-io/pinnace
work=$(mktemp -d)
snapshot_version=

cleanup() {
  rm -rf "$work"
  [[ -n $snapshot_version ]] || return 0
  # The snapshot is not a real version, so remove it from the module cache. A temporary cache is not an option: it would
  # download and compile every dependency again.
  local cache path
  cache=$(go env GOMODCACHE)
  for path in $module $module/client; do
    chmod -R u+w "$cache/$path@$snapshot_version" 2>/dev/null || true
    rm -rf "${cache:?}/$path@$snapshot_version" "$cache/cache/download/$path/@v/$snapshot_version".*
  done
}
trap cleanup EXIT

test_archive() {
  DIST_DIR=$work/dist hack/dist.sh
  (cd "$work/dist" && checksum -c SHA256SUMS && run tar -xzf pinnace_*.tar.gz)
  run tar -tzf "$work"/dist/pinnace-schemas_*.tar.gz schemas/apps.pinnace.dev/daemonset_v1.json
  run grep -m1 'k8s.io/apiserver@.*/LICENSE' "$work/dist/THIRD_PARTY_LICENSES"
  hack/smoke-test.sh "$work/dist/pinnace" "$(hack/version.sh version)"
}

# snapshot commits the working tree to a new repository and prints the commit. Unlike a clone, that includes uncommitted
# changes and works in a shallow checkout.
snapshot() (
  export GIT_CONFIG_GLOBAL=/dev/null GIT_DIR=$work/pinnace.git GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
  git init --quiet --bare --initial-branch=main &&
    git --work-tree=. add --all &&
    git --work-tree=. -c user.name=test -c user.email=test@example.com commit --quiet --message=Snapshot &&
    git rev-parse HEAD
)

test_git() {
  local commit
  commit=$(snapshot)
  snapshot_version=v0.0.0-20260101000000-${commit:0:12}
  (
    export GOBIN=$work/gobin GOWORK=off GONOPROXY=${module%/*} GONOSUMDB=${module%/*}
    export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.file://$work/pinnace.git.insteadOf GIT_CONFIG_VALUE_0=https://$module
    export GIT_ALLOW_PROTOCOL=file
    mkdir "$work/importer"
    cd "$work/importer"
    run go install "$module/cmd/pinnace@$commit"

    printf 'package importer\n\nimport _ "%s/pkg/envtest"\n' "$module" >importer.go
    run go mod init example.com/importer
    run go get "$module/pkg/envtest@$commit" 2>&1 | sed '/^go: added /d'
    run go mod tidy
    run go list -m all | grep -Fx "$module $snapshot_version"
    run go build .

    mkdir "$work/controller"
    cd "$work/controller"
    printf 'package controller\n\nimport _ "%s/client/informers"\n' "$module" >controller.go
    run go mod init example.com/controller
    run go get "$module/client@$commit"
    run go mod tidy
    [[ $(go list -m all | grep "^$module") == "$module/client $snapshot_version" ]]
    run go build .
  )
  hack/smoke-test.sh "$work/gobin/pinnace" "$snapshot_version"
}

(($#)) || set -- archive git
for method; do
  [[ $method == archive || $method == git ]] || { echo "usage: $0 [archive] [git]" >&2 && exit 2; }
done
require git openssl
PATH=${KUBEBUILDER_ASSETS:-$PWD/bin/kube}:$PATH
command -v kubectl >/dev/null || ONLY=kubectl hack/kube/build.sh

for method; do
  printf '\n--- Installing from %s\n' "$method"
  "test_$method"
done

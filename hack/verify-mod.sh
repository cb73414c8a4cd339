#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Checks that go.mod follows the rules in hack/modcheck, and that every module is tidy and has a resolvable module graph.

source "$(dirname "$0")/lib.sh"

run go run ./hack/modcheck || stale 'go.mod violates the rules in hack/modcheck.' 'make update-mod'
for module in $(modules); do
  run go -C "$module" mod tidy -diff || stale "$module/go.mod or go.sum is out of date." 'make update-mod'
done
for module in $(code_modules); do
  run go -C "$module" list -m all >/dev/null ||
    stale "Cannot list the dependencies of $module/go.mod." 'require any module reported at v0.0.0; see hack/staging'
done

# One different version of a low-level module would compile and vet the Kubernetes libraries a second time.
different=$(awk '$2 !~ /^v[0-9]/ { next } NR == FNR { ours[$1] = $2; next } $1 in ours && ours[$1] != $2 { printf " %s@%s", $1, ours[$1] }' \
  go.mod hack/kube/go.mod)
[[ -z $different ]] || stale 'hack/kube/go.mod has other versions than go.mod.' "go -C hack/kube get$different && make update-mod"

# A release needs the license of every dependency.
run hack/licenses.sh >/dev/null

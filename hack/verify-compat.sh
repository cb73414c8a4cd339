#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Checks the exported Go API and the flags against the last release, which includes those of all earlier ones, and opens
# the stored data of every release. It refuses new exported names in frozen packages. hack/update-compat.sh records the
# baselines, so this needs no git history.

source "$(dirname "$0")/lib.sh"

status=0
run go run ./hack/apicheck --frozen=hack/apicheck/frozen-exceptions.txt hack/apicheck/released-api.gz || status=1
# The results must not be cached, because a test builds the commands itself.
run go test -vet=off -count=1 -run='^TestReleased' ./cmd/pinnace/app ./internal/aggregated/projection ./test/integration/upgrade |
  awk '{ print } /no tests to run/ { missing = 1 } END { exit missing }' || status=1
((status == 0)) || stale 'The compatibility check failed.' \
  'restore the released behavior; deprecate names instead of removing them; put new names under internal/'

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Checks the exported Go API against the last release, which includes that of all earlier ones. It refuses new exported names
# in frozen packages. hack/update-compat.sh records the baseline, so this needs no git history.

source "$(dirname "$0")/lib.sh"

run go run ./hack/apicheck --frozen=hack/apicheck/frozen-exceptions.txt hack/apicheck/released-api.gz ||
  stale 'The compatibility check failed.' 'deprecate names instead of removing them; put new names under internal/'
run go run ./hack/apicheck --dir=client hack/apicheck/released-client-api.gz ||
  stale 'The compatibility check of the client module failed.' 'deprecate names instead of removing them'

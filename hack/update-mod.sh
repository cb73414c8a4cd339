#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Applies the rules in hack/modcheck to go.mod, and tidies every module.

source "$(dirname "$0")/lib.sh"

run go run ./hack/modcheck --fix
for module in $(modules); do
  run go -C "$module" mod tidy
done

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs go vet on every module.

source "$(dirname "$0")/lib.sh"

for module in $(code_modules); do
  if [[ $module == hack/kube ]]; then
    kube_go vet ./...
  else
    run go -C "$module" vet ./...
  fi
done

# ./... skips testdata, which holds registry-gen's output for every marker.
run go vet ./cmd/registry-gen/internal/generate/testdata/{minimal,full}/...

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Formats Go code with gofmt, and groups its imports: standard library, dependencies, this module.

source "$(dirname "$0")/lib.sh"

golangci_lint fmt

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Applies the linters' automatic fixes to every module.

source "$(dirname "$0")/lib.sh"

golangci_lint run --fix

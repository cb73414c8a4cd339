#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs the linters in .golangci.yml on every module.

source "$(dirname "$0")/lib.sh"

golangci_lint run || stale 'golangci-lint reported problems.' 'make update-lint applies the automatic fixes'

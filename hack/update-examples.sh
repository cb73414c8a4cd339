#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Writes the generated code of the examples.

source "$(dirname "$0")/lib.sh"

run go -C examples/fleet generate .
run go -C examples/reports generate .

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Fails if the generated code of the client module is out of date.

source "$(dirname "$0")/lib.sh"

changes_nothing update-client

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

name: Vulnerabilities

on:
  schedule:
  - cron: "17 5 * * 1"
  pull_request:
    paths: [go.mod]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  govulncheck:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        check-latest: true
    - run: make verify-vulnerabilities

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The gate. full.yaml has the slower checks.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/setup-go
      with:
        # Every branch can read a cache of main. One from a pull request would only evict it.
        save-cache: ${{ github.ref == 'refs/heads/main' }}
    - run: .ci/run
    - if: failure()
      uses: actions/upload-artifact@v6
      with:
        name: test
        path: |
          bin/ci
          bin/parity-renamed
          bin/robustness
          bin/test/results

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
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
          bin/parity
          bin/parity-renamed
          bin/robustness
          bin/test/results

  extended:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/setup-go
    - run: .ci/install kubectl
    - run: make test-install conformance fuzz FUZZ_EACH=10s
    - run: make verify-darwin

  takeover-parity-and-allocations:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - uses: ./.github/actions/setup-go
    - run: make parity MODE=takeover
    - run: make verify-allocs
    - if: failure()
      uses: actions/upload-artifact@v6
      with:
        name: takeover-parity
        path: bin/parity

  e2e-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v5
      with:
        # The upgrade steps need an image of the previous release.
        fetch-depth: 0
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        cache: false
    - run: make e2e E2E_FLAGS=-build-only
    - run: docker save --output="$RUNNER_TEMP/images.tar" pinnace:dev pinnace:previous pinnace-mtls:dev
    - uses: actions/upload-artifact@v6
      with:
        name: images
        path: ${{ runner.temp }}/images.tar
        retention-days: 3

  e2e:
    needs: e2e-images
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        scenario: [standalone, takeover, renamed, helm, older-host, clients, recovery, scaffold, simulation, etcd, failures, argocd]
    steps:
    - uses: actions/checkout@v5
      with:
        # The upgrade steps read the manifests of earlier releases.
        fetch-depth: 0
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        cache: false
    - run: .ci/install certbot helm kind kubectl
    - uses: actions/download-artifact@v7
      with:
        name: images
        path: ${{ runner.temp }}
    - run: docker load --input="$RUNNER_TEMP/images.tar"
    - run: make e2e SCENARIO=${{ matrix.scenario }} E2E_FLAGS=-skip-build
    - if: failure()
      uses: actions/upload-artifact@v6
      with:
        name: e2e-${{ matrix.scenario }}
        path: |
          bin/e2e/setup/logs
          bin/e2e/${{ matrix.scenario }}/logs

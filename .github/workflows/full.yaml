# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The checks that are too slow for every change. The release workflow also calls this one.
name: Full run

on:
  schedule:
  - cron: "37 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list-parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - id: list
      shell: bash
      run: |
        parts=$(.ci/run parts | jq --raw-input --null-input --compact-output '[inputs | split(" ")[0]]')
        echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    needs: list-parts
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list-parts.outputs.parts) }}
    steps:
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/setup-go
    - run: .ci/run full "$PART"
      env:
        PART: ${{ matrix.part }}
    - if: failure()
      uses: actions/upload-artifact@v6
      with:
        name: full-${{ matrix.part }}
        path: |
          bin/ci
          bin/parity
          bin/parity-takeover
          bin/robustness
          bin/test/results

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
        go-version: "1.27"
        cache: false
    - run: make e2e E2E_FLAGS=-build-only
    - run: docker save --output="$RUNNER_TEMP/images.tar" pinnace:dev pinnace:previous pinnace-mtls:dev certificate-issuer:dev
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
        scenario: [standalone, pod-logins, takeover, renamed, helm, older-host, production, recovery, scaffold, simulation, etcd, failures, argocd]
    steps:
    - uses: actions/checkout@v5
      with:
        # The upgrade steps read the manifests of earlier releases.
        fetch-depth: 0
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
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

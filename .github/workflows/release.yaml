# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A tag that passes all checks creates a draft release. The image and the chart are pushed only when a maintainer publishes that draft.
# The jobs that have write access pin their actions by commit, because a tag can be moved.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
  release:
    types: [published]

permissions: {}

env:
  VERSION: ${{ github.ref_name }}

jobs:
  gate:
    if: github.event_name == 'push'
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yaml

  full:
    if: github.event_name == 'push'
    permissions:
      contents: read
    uses: ./.github/workflows/full.yaml

  draft:
    needs: [gate, full]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
    steps:
    - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      with:
        persist-credentials: false
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: "1.27"
        check-latest: true
        # A release must not use build results from other workflows.
        cache: false
    - name: Check the tag of the client module
      run: git fetch --depth=1 origin tag "client/$VERSION" && test "$(git rev-parse "client/$VERSION^{commit}")" = "$(git rev-parse HEAD)"
    - run: .ci/install helm kubectl
    - run: echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >>"$GITHUB_ENV"
    - run: make verify-vulnerabilities
    - run: make dist chart PLATFORMS=all
    - name: Test the archive
      run: |
        tar -xzf "dist/pinnace_${VERSION}_linux_amd64.tar.gz" -C "$RUNNER_TEMP"
        hack/smoke-test.sh "$RUNNER_TEMP/pinnace" "$VERSION"
    - name: Pin the base image
      run: |
        docker pull golang:1.27
        docker inspect --format='{{index .RepoDigests 0}}' golang:1.27 >dist/go-image.txt
    - run: make test-image GO_IMAGE="$(cat dist/go-image.txt)"
    - name: Create the draft
      env:
        GH_TOKEN: ${{ github.token }}
        PRERELEASE: ${{ contains(github.ref_name, '-') }}
      run: |
        gh release create "$VERSION" --verify-tag --draft --prerelease="$PRERELEASE" \
          --title "$VERSION" --notes "See CHANGELOG.md." dist/*

  publish:
    if: github.event_name == 'release'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read
      packages: write
    steps:
    - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      with:
        persist-credentials: false
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: "1.27"
        cache: false
    - run: .ci/install helm kubectl
    - run: gh release download "$VERSION" --pattern go-image.txt --dir dist
      env:
        GH_TOKEN: ${{ github.token }}
    - name: Log in to the registry
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >>"$GITHUB_ENV"
        echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        echo "$GH_TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
    - run: make publish-image publish-chart GO_IMAGE="$(cat dist/go-image.txt)"

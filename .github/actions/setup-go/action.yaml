# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

name: Set up Go
description: Frees disk space, installs Go, and restores the build cache.

inputs:
  save-cache:
    description: Whether this job also saves the cache. A repository has 10 GB for caches, so all jobs share one.
    default: "false"

runs:
  using: composite
  steps:
  # A runner has 14 GB free. A job compiles the dependencies several times, for example with and without -race.
  - name: Remove unused toolchains
    if: runner.environment == 'github-hosted'
    shell: bash
    run: sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /opt/hostedtoolcache/CodeQL
  - id: go
    uses: actions/setup-go@v6
    with:
      go-version: "1.27"
      # A cache cannot change, so the first job to finish would fill this one with the few packages that it needs.
      cache: false
  - if: inputs.save-cache == 'true'
    uses: actions/cache@v4
    with:
      path: ~/.cache/go-build
      key: go-build-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum') }}
      restore-keys: go-build-${{ steps.go.outputs.go-version }}-
  - if: inputs.save-cache != 'true'
    uses: actions/cache/restore@v4
    with:
      path: ~/.cache/go-build
      key: go-build-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum') }}
      restore-keys: go-build-${{ steps.go.outputs.go-version }}-

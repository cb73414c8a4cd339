# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

name: Set up Go
description: Installs Go, and restores the job's own build cache.

runs:
  using: composite
  steps:
  - id: go
    uses: actions/setup-go@v6
    with:
      go-version: "1.26"
      # Its key is the same in every job, and a cache cannot change. The first job to finish would fill it for all.
      cache: false
  - uses: actions/cache@v4
    with:
      path: ~/.cache/go-build
      key: go-build-${{ github.job }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum') }}

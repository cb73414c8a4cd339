#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prints the licenses and notices of Go and of every module in the pinnace binary. GOOS and GOARCH select the platform.
# It fails if a package has no license.
#
# Usage: hack/licenses.sh [PACKAGE]    The default is ./cmd/pinnace.

source "$(dirname "$0")/lib.sh"
shopt -s nullglob nocaseglob

print_file() {
  printf '\n======== %s\n\n' "$1"
  cat "$2"
}

echo 'The pinnace binary includes the following software.'
# Some distributions remove GOROOT/LICENSE. golang.org/x/sys has the same file.
print_file "Go $(go env GOVERSION)" "$(go list -buildvcs=false -f '{{.Module.Dir}}' golang.org/x/sys/cpu)/LICENSE"

format='{{if and .Module (not .Module.Main)}}{{.Module.Path}}@{{.Module.Version}}|{{.Module.Dir}}|{{.Dir}}{{end}}'
CGO_ENABLED=0 go list -buildvcs=false -deps -tags=grpcnotrace -f "$format" "${1:-./cmd/pinnace}" |
  while IFS='|' read -r module root dir; do
    found=false
    # Code that a module has copied from elsewhere has its license in a subdirectory.
    while [[ $dir == "$root"* ]]; do
      for file in "$dir"/{licen[cs]e,copying,notice,patents}*; do
        [[ -f $file && $file != *.go ]] || continue
        echo "$module${file#"$root"}|$file"
        found=true
      done
      dir=${dir%/*}
    done
    $found || { echo "$module has no license file" >&2 && exit 1; }
  done | LC_ALL=C sort -u |
  while IFS='|' read -r title file; do print_file "$title" "$file"; done

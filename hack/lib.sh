#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Functions for the scripts in this directory. Sourcing this file changes to the repository root.

set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# run prints a command with shell quoting, and runs it.
run() {
  printf '%% %s\n' "$(printf '%q ' "$@")" >&2
  "$@"
}

# stale prints a problem and the command that fixes it, and exits.
stale() {
  printf '\n%s\nTo fix: %s\n' "$1" "$2" >&2
  exit 1
}

# changes_nothing exits if the named update script would change a file. It runs the script on a copy of the repository.
changes_nothing() {
  local temporary
  temporary=$(mktemp -d)
  # shellcheck disable=SC2064 # the local variable must be expanded now
  trap "rm -rf '$temporary'" EXIT
  mkdir "$temporary/before"
  tar --exclude=./.git --exclude=./bin --exclude=./dist --exclude=./.pinnace -cf - . | tar -xf - -C "$temporary/before"
  cp -R "$temporary/before" "$temporary/after"
  "$temporary/after/hack/$1.sh"
  if ! (cd "$temporary" && diff -ruN before after) >&2; then
    stale 'Generated code is out of date (- current, + generated).' "make $1"
  fi
}

# find_files prints the files that match a find expression, separated by NUL bytes. It omits build output, data
# directories and testdata.
find_files() {
  find . \( -path ./.git -o -path ./bin -o -path ./dist -o -path ./.pinnace -o -name testdata \) -prune -o -type f \( "$@" \) -print0
}

# modules prints the directory of every Go module, the main module first: the others depend on its go.mod.
modules() {
  local file
  for file in go.mod client/go.mod examples/*/go.mod hack/*/go.mod test/*/go.mod; do
    dirname "$file"
  done
}

# code_modules prints the modules that contain Go code. The others only pin the versions of tools.
code_modules() {
  modules | grep -vx -e hack/tools -e hack/clientgen
}

# tool prints the path of a program pinned in hack/tools/go.mod. The first call builds it, which can take minutes.
tool() {
  go -C hack/tools tool -n "$1"
}

# golangci_lint runs the linter on every module.
golangci_lint() {
  local binary module packages=() status=0 config=--config=$PWD/.golangci.yml workspace=$PWD/bin/lint/go.work
  echo "preparing golangci-lint (several minutes the first time)" >&2
  binary=$(tool golangci-lint) || return
  # The linter has a cache for each go.mod. In one workspace, it analyzes the Kubernetes libraries only once.
  mkdir -p bin/lint && rm -f "$workspace" && GOWORK=$workspace go work init || return
  for module in $(code_modules | grep -vx hack/kube); do
    GOWORK=$workspace go work use "$PWD/$module" || return
    packages+=("./$module/...")
  done
  GOWORK=$workspace run "$binary" "$@" "$config" "${packages[@]}" || status=1
  # The type-aware linters would analyze most of Kubernetes for the one file in hack/kube. verify-vet.sh covers it.
  [[ $1 == run ]] && set -- "$@" --fast-only
  (cd hack/kube && run "$binary" "$@" "$config" ./...) || status=1
  return "$status"
}

# kube_go runs a go subcommand in hack/kube with the flags of hack/kube/build.sh, to reuse the packages that it compiled.
kube_go() {
  run go -C hack/kube "$1" -trimpath -tags=selinux,grpcnotrace "${@:2}"
}

# checksum runs sha256sum, or its equivalent on macOS.
checksum() {
  if command -v sha256sum >/dev/null; then
    sha256sum "$@"
  else
    shasum -a 256 "$@"
  fi
}

# require exits unless all the named programs are installed.
require() {
  local program
  for program; do
    command -v "$program" >/dev/null || { echo "$program is required but was not found in PATH" >&2 && exit 1; }
  done
}

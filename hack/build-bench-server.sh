#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Generates and builds bin/NAME/server from hack/bench/testdata/NAME. "make bench-crd" measures webapps, the default, and
# "make bench-sample" measures wardle.
#
# Usage: hack/build-bench-server.sh [NAME]

source "$(dirname "$0")/lib.sh"

name=${1:-webapps}
[[ -f hack/bench/testdata/$name/main.go ]] || { echo "usage: $0 [webapps|wardle]" >&2 && exit 2; }
sample=$(go list -m -f '{{.Path}}@{{.Version}}' k8s.io/sample-apiserver)

# The server needs the same modules as the fleet example, and its directory is as far from the repository root.
rm -rf "bin/$name"
mkdir -p bin
cp -R "hack/bench/testdata/$name" "bin/$name"
cp examples/fleet/go.mod examples/fleet/go.sum "bin/$name"
cd "bin/$name"
run go mod edit -module="example.com/$name"
if [[ $name == wardle ]]; then
  run go get "$sample"
  run go build -ldflags='-s -w' -o sample-apiserver k8s.io/sample-apiserver
fi
run go run github.com/pinnace-io/pinnace/cmd/registry-gen --all ./pkg/apis/...
run go build -ldflags='-s -w' -o server .

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds kube-apiserver of any Kubernetes release from the Go module proxy. It uses a temporary module, because the checks of
# the gate would download the dependencies of a module in this repository.
#
# Usage: hack/kube/build-apiserver.sh VERSION OUTPUT

set -euo pipefail
version=$1 output=$2
[[ $output == /* ]] || output=$PWD/$output
hack=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

go mod init host
# Kubernetes replaces its staging modules with directories, which its module does not contain.
upstream=$(go list -m -f '{{.GoMod}}' "k8s.io/kubernetes@$version")
awk '$3 ~ /^\.\/staging\// { print $1 }' "$upstream" | while read -r module; do
  go mod edit -replace="$module=$module@v0${version#v1}"
done
go mod edit -require="k8s.io/kubernetes@$version"

# For the version and the tags, see build.sh.
minor=${version#v1.}
stamp=k8s.io/component-base/version
ldflags="-s -w -X $stamp.gitVersion=$version -X $stamp.gitMajor=1 -X $stamp.gitMinor=${minor%%.*} -X $stamp.gitTreeState=clean"
"$hack/go-build.sh" "$output" k8s.io/kubernetes/cmd/kube-apiserver -mod=mod -trimpath -tags=selinux,grpcnotrace -ldflags="$ldflags"

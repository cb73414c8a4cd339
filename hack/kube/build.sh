#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds kube-apiserver, kube-controller-manager, kubelet, kubectl and etcd at the versions in go.mod beside this file, into
# bin/kube (or the directory in the first argument): the layout that KUBEBUILDER_ASSETS names. Where that variable is set
# nothing is built, and the binaries there have to be of the same version of Kubernetes: others give other answers. A binary
# that is up to date is built again in seconds, from Go's cache. ONLY=kubectl builds a single binary.

set -euo pipefail
cd "$(dirname "$0")"
# Not by "go list -m", which may have to download modules.
kubernetes=$(awk '$1 == "k8s.io/kubernetes" { print $2 }' go.mod)

# check asks a binary for its version: the arguments are a name and what makes it tell.
check() {
  local name=$1 version
  version=$("$KUBEBUILDER_ASSETS/$name" "${@:2}" | sed -nE '1s/.*(v[0-9]+\.[^ ]*).*/\1/p') || true
  if [[ $version != "$kubernetes" ]]; then
    echo "$KUBEBUILDER_ASSETS/$name has version ${version:-unknown}, expected $kubernetes; unset KUBEBUILDER_ASSETS to build it" >&2
    exit 1
  fi
}

if [[ -n ${KUBEBUILDER_ASSETS:-} ]]; then
  missing=()
  for name in kube-apiserver etcd kubectl; do
    [[ -x $KUBEBUILDER_ASSETS/$name ]] || missing+=("$name")
  done
  if ((${#missing[@]})); then
    echo "missing from $KUBEBUILDER_ASSETS: ${missing[*]}; unset KUBEBUILDER_ASSETS to build them" >&2
    exit 1
  fi
  check kube-apiserver --version
  check kubectl version --client
  echo "nothing to build: KUBEBUILDER_ASSETS is $KUBEBUILDER_ASSETS"
  exit 0
fi

out=$(mkdir -p "${1:-../../bin/kube}" && cd "${1:-../../bin/kube}" && pwd)
etcd=$(go list -m -f '{{.Version}}' go.etcd.io/etcd/server/v3)
minor=${kubernetes#v1.}
stamp=k8s.io/component-base/version
# What a release of Kubernetes says of itself, as far as it can be known here. kube-apiserver derives its compatibility
# version from it.
ldflags="-s -w -X $stamp.gitVersion=$kubernetes -X $stamp.gitMajor=1 -X $stamp.gitMinor=${minor%%.*} -X $stamp.gitTreeState=clean"

# What a release is built with: without the last the linker keeps every method (hack/lib/golang.sh of Kubernetes).
tags=selinux,notest,grpcnotrace

# build shows the packages as they are compiled, as a count and the last name: "go build -v" prints one a line.
build() {
  local name=$1 package=$2 version=$3 started=$SECONDS
  [[ ${ONLY:-$name} == "$name" ]] || return 0
  printf '%s %s: loading packages\n' "$name" "$version"
  go build -v -trimpath -tags="$tags" -ldflags="$ldflags" -o "$out/$name" "$package" 2>&1 | awk -v name="$name" '
    /^go: downloading/ { printf "%s: %s\n", name, substr($0, 5); fflush(); next }
    /^[a-z0-9._-]+(\/[^ ]+)*$/ { n++; if (n % 100 == 0) { printf "%s: %d packages compiled (latest: %s)\n", name, n, $0; fflush() } next }
    { print; fflush() }'
  printf '%s %s: built in %d s\n' "$name" "$version" "$((SECONDS - started))"
}

tags='' build etcd go.etcd.io/etcd/server/v3 "$etcd"
build kubectl k8s.io/kubernetes/cmd/kubectl "$kubernetes"
build kube-apiserver k8s.io/kubernetes/cmd/kube-apiserver "$kubernetes"
build kube-controller-manager k8s.io/kubernetes/cmd/kube-controller-manager "$kubernetes"
build kubelet k8s.io/kubernetes/cmd/kubelet "$kubernetes"
echo "binaries are in $out"

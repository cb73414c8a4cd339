#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds kube-apiserver, kube-controller-manager, kubelet, kubectl and etcd at the versions in hack/kube/go.mod, into bin/kube
# or the directory in the first argument. ONLY=kubectl builds a single binary. If KUBEBUILDER_ASSETS is set, it only checks
# that the binaries there have the same Kubernetes version, because the tests compare exact responses.

set -euo pipefail
cd "$(dirname "$0")"
# "go list -m" could download modules.
kubernetes=$(awk '$1 == "k8s.io/kubernetes" { print $2 }' go.mod)

# check exits unless the named binary, run with the remaining arguments, prints the expected version.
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
# kube-apiserver derives its compatibility version from the stamped version.
ldflags="-s -w -X $stamp.gitVersion=$kubernetes -X $stamp.gitMajor=1 -X $stamp.gitMinor=${minor%%.*} -X $stamp.gitTreeState=clean"

# The tags of a Kubernetes release build, except notest: it only omits fuzzing helpers, and would prevent sharing compiled
# packages with Pinnace. Without grpcnotrace, the linker keeps every method.
tags=selinux,grpcnotrace

build() {
  local name=$1 package=$2 version=$3 started=$SECONDS
  [[ ${ONLY:-$name} == "$name" ]] || return 0
  printf '%s %s: loading packages\n' "$name" "$version"
  ../go-build.sh "$out/$name" "$package" -trimpath -tags="$tags" -ldflags="$ldflags"
  printf '%s %s: built in %d s\n' "$name" "$version" "$((SECONDS - started))"
}

tags='' build etcd go.etcd.io/etcd/server/v3 "$etcd"
build kubectl k8s.io/kubernetes/cmd/kubectl "$kubernetes"
build kube-apiserver k8s.io/kubernetes/cmd/kube-apiserver "$kubernetes"
build kube-controller-manager k8s.io/kubernetes/cmd/kube-controller-manager "$kubernetes"
build kubelet k8s.io/kubernetes/cmd/kubelet "$kubernetes"
echo "binaries are in $out"

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds the container image. The host's Go compiles the binary, so that it reuses the packages of "make build". With GO_IMAGE, or
# without a usable Go, Docker compiles it as for a release.
#
# Usage: hack/image.sh IMAGE [go build flags]

source "$(dirname "$0")/lib.sh"

image=${1:?usage: hack/image.sh IMAGE [go build flags]}
shift
require docker
version=$(hack/version.sh version)
build=(docker build --tag="$image" --build-arg=VERSION="$version" --build-arg=REVISION="$(hack/version.sh revision)")

# compile_in_docker takes the reason, and does not return.
compile_in_docker() {
  echo "Compiling in Docker, because $1. The first build takes several minutes." >&2
  run "${build[@]}" ${GO_IMAGE:+"--build-arg=GO_IMAGE=$GO_IMAGE"} .
  exit
}

[[ -z ${GO_IMAGE:-} ]] || compile_in_docker 'GO_IMAGE is set'
go list -m >/dev/null 2>&1 || compile_in_docker 'the Go version in go.mod is not installed'
# The engine can run on another platform than this script.
platform=${DOCKER_DEFAULT_PLATFORM:-$(docker version --format='{{.Server.Os}}/{{.Server.Arch}}' 2>/dev/null || true)}
[[ $platform =~ ^linux/([a-z0-9_]+) ]] || compile_in_docker 'the engine does not report its platform'
# Docker also accepts the kernel's names.
case ${BASH_REMATCH[1]} in
x86_64) architecture=amd64 ;;
aarch64) architecture=arm64 ;;
*) architecture=${BASH_REMATCH[1]} ;;
esac
grep -qx "linux/$architecture" <<<"$(go tool dist list)" || compile_in_docker "Go has another name for the platform $platform"
export GOOS=linux GOARCH=$architecture CGO_ENABLED=0
[[ ,$(go env GOEXPERIMENT), != *,boringcrypto,* ]] || echo "Warning: the image's binary is static, so it has no BoringCrypto" >&2

# A confined Docker, such as Ubuntu's snap, cannot read the temporary directory.
mkdir -p bin
context=$(mktemp -d "$PWD/bin/image.XXXXXX")
trap 'rm -rf "$context"' EXIT
echo "Building the image's binary for $GOOS/$GOARCH" >&2
# These flags override any in GOFLAGS that would need a dynamic linker.
hack/go-build.sh "$context/pinnace" ./cmd/pinnace-image -buildmode=exe -race=false "$@"
hack/licenses.sh ./cmd/pinnace-image >"$context/THIRD_PARTY_LICENSES"
cp Dockerfile LICENSE "$context"
# The image's user must be able to read the files, whatever the umask.
chmod u=rwX,go=rX "$context"/*
run "${build[@]}" --build-arg=BINARY=prebuilt "$context"

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Writes release archives, the JSON Schemas and SHA256SUMS to dist/ (or DIST_DIR), replacing those of the previous run.
#
# Usage: hack/dist.sh [all | OS/ARCH...]    The default is the host platform.

source "$(dirname "$0")/lib.sh"

supported=(linux/amd64 linux/arm64 darwin/amd64 darwin/arm64)
host=$(go env GOHOSTOS)/$(go env GOHOSTARCH)
case $* in
'') set -- "$host" ;;
all) set -- "${supported[@]}" ;;
esac
for platform; do
  if [[ " ${supported[*]} " != *" $platform "* ]]; then
    echo "unsupported platform \"$platform\": use \"all\" or any of ${supported[*]}" >&2
    exit 2
  fi
done

VERSION=$(hack/version.sh version)
export VERSION
if [[ $VERSION == devel && -e .git ]]; then
  echo 'git cannot read this checkout, so the version is unknown: check "git status", or set VERSION' >&2
  exit 1
fi
dist=${DIST_DIR:-dist}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Keep the builder's user ID out of the archives. GNU tar and BSD tar use different flags.
owner=(--uid=0 --gid=0)
[[ $(tar --version) == *GNU* ]] && owner=(--owner=0 --group=0)

cp LICENSE README.md CHANGELOG.md artifacts/systemd/pinnace.service "$work"
for platform; do
  echo "building pinnace $VERSION for $platform (several minutes with a cold build cache)"
  GOOS=${platform%/*} GOARCH=${platform#*/} hack/build-release.sh "$work/pinnace"
  GOOS=${platform%/*} GOARCH=${platform#*/} hack/licenses.sh >"$work/THIRD_PARTY_LICENSES"
  chmod a+rX "$work"/*
  tar -czf "$work/pinnace_${VERSION}_${platform/\//_}.tar.gz" --numeric-owner "${owner[@]}" -C "$work" \
    pinnace pinnace.service LICENSE THIRD_PARTY_LICENSES README.md CHANGELOG.md
  [[ $platform != "$host" ]] || "$work/pinnace" schemas "$work/schemas"
done
[[ -d $work/schemas ]] || GOOS='' GOARCH='' go run ./cmd/pinnace schemas "$work/schemas"
chmod -R a+rX "$work/schemas"
tar -czf "$work/pinnace-schemas_$VERSION.tar.gz" --numeric-owner "${owner[@]}" -C "$work" schemas

mkdir -p "$dist"
cd "$dist"
rm -f pinnace_*.tar.gz pinnace-schemas_*.tar.gz
mv "$work"/*.tar.gz .
echo "wrote to $dist:"
checksum pinnace_*.tar.gz pinnace-schemas_*.tar.gz | tee SHA256SUMS

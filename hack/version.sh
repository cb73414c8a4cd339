#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prints the version of the source tree, its commit, or the linker flags that stamp both into internal/version.
# VERSION and REVISION override what git reports.
#
# Usage: hack/version.sh version|revision|ldflags

source "$(dirname "$0")/lib.sh"

version=devel revision=
# Without the test for .git, a source archive unpacked inside another repository would get that repository's version.
if [[ -e .git ]] && revision=$(git rev-parse --verify --quiet HEAD); then
  if ! version=$(git describe --tags --exact-match --match='v[0-9]*' 2>/dev/null); then
    # A Go pseudo-version, which sorts after the last release. The list is also in clones that have no tags.
    last=$(awk 'END { print $1 }' hack/releases.txt)
    version=${last%.*}.$((${last##*.} + 1))-0.$(TZ=UTC git log -1 --no-show-signature --date=format-local:%Y%m%d%H%M%S --format=%cd)-${revision:0:12}
  fi
  [[ -z $(git status --porcelain --untracked-files=no) ]] || version+=+dirty
fi
version=${VERSION:-$version} revision=${REVISION:-$revision}

# /version embeds the version as semver build metadata, and kubectl fails if it cannot parse that.
if [[ ! $version =~ ^[0-9A-Za-z-]+([.+][0-9A-Za-z-]+)*$ ]]; then
  echo "invalid version \"$version\": set VERSION to a semantic version such as v1.2.3" >&2
  exit 1
fi

package=github.com/pinnace-io/pinnace/internal/version
case ${1:-} in
version) echo "$version" ;;
revision) echo "$revision" ;;
ldflags) echo "-X $package.stampedVersion=$version -X $package.stampedCommit=$revision" ;;
*)
  echo "usage: $0 version|revision|ldflags" >&2
  exit 2
  ;;
esac

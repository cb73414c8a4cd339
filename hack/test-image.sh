#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Checks that a container image starts on this machine and has its licenses, and runs the smoke test on its binary.

source "$(dirname "$0")/lib.sh"

image=${1:?usage: hack/test-image.sh IMAGE}
require docker

run docker run --rm "$image" version
container=$(docker create "$image")
work=$(mktemp -d)
trap 'docker rm --volumes "$container" >/dev/null; rm -rf "$work"' EXIT
for file in pinnace licenses/LICENSE licenses/THIRD_PARTY_LICENSES; do
  run docker cp "$container:/$file" "$work"
done
if [[ $(uname) == Linux ]]; then
  hack/smoke-test.sh "$work/pinnace" "$(hack/version.sh version)" --image
else
  echo 'skipped the smoke test, because the binary runs only on Linux' >&2
fi

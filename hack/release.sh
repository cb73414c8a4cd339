#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Packages the Helm chart, and pushes it and the multi-platform image to REGISTRY. See docs/development/releasing.md.
#
# Usage: hack/release.sh chart|publish-chart|publish-image

source "$(dirname "$0")/lib.sh"

version=$(hack/version.sh version)
dist=${DIST_DIR:-dist}
# Helm needs a semantic version, and an image tag cannot contain the "+" of an uncommitted change.
if [[ ! $version =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]]; then
  echo "cannot release version \"$version\": commit your changes and tag the commit, or set VERSION to one such as v1.2.3" >&2
  exit 1
fi
if [[ -z ${REGISTRY:-} ]]; then
  echo 'set REGISTRY to the location of the image and the chart, such as registry.example.com/team' >&2
  exit 1
fi
image=$REGISTRY/pinnace

package_chart() {
  require helm
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cp -RL artifacts/charts/pinnace "$work"
  sed "s|^  repository: pinnace$|  repository: $image|" artifacts/charts/pinnace/values.yaml >"$work/pinnace/values.yaml"
  run helm package "$work/pinnace" --version="${version#v}" --app-version="$version" --destination="$dist"
  helm template pinnace "$dist/pinnace-${version#v}.tgz" | grep -F "$image:$version" >/dev/null ||
    { echo "the packaged chart does not use the image $image:$version" >&2 && exit 1; }
}

# publish_image needs neither buildx nor emulation, because the Dockerfile cross-compiles.
publish_image() {
  require docker
  local arch tag images=() insecure=
  [[ $REGISTRY == localhost:* ]] && insecure=--insecure
  for arch in amd64 arm64; do
    # An attestation would make each image an index, which "docker manifest" cannot nest.
    BUILDX_NO_DEFAULT_ATTESTATIONS=1 run docker build --platform="linux/$arch" --tag="$image:$version-$arch" \
      ${GO_IMAGE:+"--build-arg=GO_IMAGE=$GO_IMAGE"} --build-arg=VERSION="$version" --build-arg=REVISION="$(hack/version.sh revision)" .
    images+=("$image:$version-$arch")
  done
  hack/test-image.sh "$image:$version-$(go env GOHOSTARCH)"
  for tag in "${images[@]}"; do
    run docker push "$tag"
  done
  run docker manifest create $insecure --amend "$image:$version" "${images[@]}"
  run docker manifest push $insecure --purge "$image:$version"
}

case ${1:-} in
chart) package_chart ;;
publish-image) publish_image ;;
publish-chart)
  plain_http=
  [[ $REGISTRY == localhost:* ]] && plain_http=--plain-http
  run helm push $plain_http "$dist/pinnace-${version#v}.tgz" "oci://$REGISTRY/charts"
  ;;
*)
  echo "usage: $0 chart|publish-chart|publish-image" >&2
  exit 2
  ;;
esac

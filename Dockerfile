# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Only the CA bundle is copied from this image. The release workflow sets GO_IMAGE to a digest.
ARG GO_IMAGE=golang:1.27
# The stage that provides the binary and the licenses: "build" or "prebuilt".
ARG BINARY=build

# This runs on the builder's platform, and the compiler cross-compiles: no emulation.
FROM --platform=$BUILDPLATFORM ${GO_IMAGE} AS base
# The scratch image has no mkdir.
RUN mkdir -p /out/data /out/tmp && chmod 0700 /out/data && chmod 1777 /out/tmp

FROM base AS build
WORKDIR /src

# Modules change less often than the code, so they get their own layer.
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download

COPY . .
ARG TARGETOS TARGETARCH
# "make image" sets these. If they are empty, hack/version.sh reads them from .git.
ARG VERSION REVISION
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    export GOOS=$TARGETOS GOARCH=$TARGETARCH && \
    hack/build-release.sh /out/pinnace ./cmd/pinnace-image && \
    hack/licenses.sh ./cmd/pinnace-image >/out/THIRD_PARTY_LICENSES && cp LICENSE /out

# hack/image.sh passes a context that has these files already.
FROM scratch AS prebuilt
COPY . /out

FROM ${BINARY} AS binary

# The image has no shell and no packages to patch.
FROM scratch
# For webhooks and other servers whose certificates come from public CAs.
COPY --from=base /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=base --chown=65532:65532 /out/data /data
COPY --from=base --chown=65532:65532 /out/tmp /tmp
COPY --from=binary /out/LICENSE /out/THIRD_PARTY_LICENSES /licenses/
COPY --from=binary /out/pinnace /pinnace

ARG VERSION REVISION
LABEL org.opencontainers.image.title="Pinnace" \
      org.opencontainers.image.description="A small API server for CertificateSigningRequests and DaemonSets" \
      org.opencontainers.image.source="https://github.com/pinnace-io/pinnace" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"

# A numeric ID lets the kubelet verify runAsNonRoot.
USER 65532:65532
# The default --data-dir of "pinnace kubeconfig" and "pinnace backup".
ENV PINNACE_DATA_DIR=/data
VOLUME /data
EXPOSE 7443
ENTRYPOINT ["/pinnace"]
# The default loopback address is unreachable from outside the container.
CMD ["standalone", "--data-dir=/data", "--bind-address=0.0.0.0"]

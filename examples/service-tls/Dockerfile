# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Debian's openssl and shell, with only the libraries that they need. The build of Pinnace uses the same base image.
FROM golang:1.27 AS debian
RUN mkdir /out && cp --parents /usr/bin/openssl /usr/bin/sh /usr/bin/sleep $(ldd /usr/bin/openssl | grep -o '/[^ ]*') /out

FROM scratch
COPY --from=debian /out /
USER 65532:65532

# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# "make issuer-image" compiles the binary, and passes its directory as the context.
FROM scratch
COPY --chmod=0755 certificate-issuer /
USER 65532:65532
ENTRYPOINT ["/certificate-issuer"]

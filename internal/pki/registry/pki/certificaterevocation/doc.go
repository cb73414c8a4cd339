// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificaterevocation implements the REST strategy for CertificateRevocations. The server's endpoint looks up
// the certificate, authorizes the request, and sets the name and the status before this strategy runs.
package certificaterevocation

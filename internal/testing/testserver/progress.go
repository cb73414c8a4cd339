// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import "regexp"

// WithoutProgress removes the lines that the certificate commands print only if the server takes over a second.
func WithoutProgress(output string) string {
	return regexp.MustCompile(`(?m)^Waiting for (signer|the server to) .*\n`).ReplaceAllString(output, "")
}

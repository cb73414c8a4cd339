// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import "regexp"

// WithoutProgress removes the "Waiting for ..." lines from a certificate command's output. They appear only if the server is
// slow.
func WithoutProgress(output string) string {
	return regexp.MustCompile(`(?m)^Waiting for (signer|the server to) .*\n`).ReplaceAllString(output, "")
}

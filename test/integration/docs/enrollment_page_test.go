// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import "testing"

func TestEnrollmentPage(t *testing.T) {
	t.Parallel()
	page{path: "docs/operations/enrollment.md", tools: []string{"sh"}, usesCLI: true}.run(t)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtingroups

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Discovery's order decides which group a client picks for an ambiguous name.
func TestGroupOrder(t *testing.T) {
	t.Parallel()
	want := []string{
		"apps", "authentication.k8s.io", "authorization.k8s.io", "certificates.k8s.io", "coordination.k8s.io", "",
		"events.k8s.io", "pki.pinnace.dev", "rbac.authorization.k8s.io",
	}
	var got []string
	for _, group := range Standalone() {
		got = append(got, group.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("groups (-want +got):\n%s", diff)
	}
}

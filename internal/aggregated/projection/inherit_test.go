// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRebase(t *testing.T) {
	const (
		stored  = "containers: [{name: agent, image: a, env: [{name: A}]}]"
		mutated = "containers: [{name: first}, {name: agent, image: m/a, env: [{name: A}, {name: B}]}], hostname: h"
	)
	for name, test := range map[string]struct{ changed, want string }{
		"no change": {stored, mutated},
		"a new image": {
			"containers: [{name: agent, image: b, env: [{name: A}]}]",
			"containers: [{name: first}, {name: agent, image: b, env: [{name: A}, {name: B}]}], hostname: h",
		},
		"another variable": {
			"containers: [{name: agent, image: a, env: [{name: C}]}]",
			"containers: [{name: first}, {name: agent, image: m/a, env: [{name: C}, {name: B}]}], hostname: h",
		},
		"a list is removed, as in a client-side apply": {
			"containers: [{name: agent, image: a}]",
			"containers: [{name: first}, {name: agent, image: m/a}], hostname: h",
		},
	} {
		got, err := rebase(withPodSpec(t, test.changed).Spec, withPodSpec(t, stored).Spec, withPodSpec(t, mutated).Spec)
		require.NoError(t, err)
		if diff := cmp.Diff(withPodSpec(t, test.want).Spec, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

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
			"containers: [{name: first}, {name: agent, image: m/a, env: [{name: B}, {name: C}]}], hostname: h",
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

func TestRebaseKeepsPortsOfOneNumber(t *testing.T) {
	const (
		tcp      = "{containerPort: 53, protocol: TCP}"
		udp      = "{containerPort: 53, protocol: UDP}"
		injected = "{containerPort: 9090}"
	)
	spec := func(ports ...string) appsv1.DaemonSetSpec {
		return withPodSpec(t, "containers: [{name: dns, ports: ["+strings.Join(ports, ",")+"]}]").Spec
	}
	for name, test := range map[string]struct{ base, changed []string }{
		"added": {[]string{tcp}, []string{tcp, udp}}, "removed": {[]string{tcp, udp}, []string{udp}}, "kept": {[]string{tcp, udp}, []string{tcp, udp}},
	} {
		got, err := rebase(spec(test.changed...), spec(test.base...), spec(append(test.base, injected)...))
		require.NoError(t, err)
		if diff := cmp.Diff(spec(append(test.changed, injected)...), got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

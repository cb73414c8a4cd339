// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func withPodSpec(t *testing.T, fields string) *appsv1.DaemonSet {
	t.Helper()
	ds := &appsv1.DaemonSet{}
	require.NoError(t, yaml.UnmarshalStrict([]byte("{"+fields+"}"), &ds.Spec.Template.Spec))
	return ds
}

func TestFindRepeat(t *testing.T) {
	const agent = "containers: [{name: agent, image: a}"
	for name, test := range map[string]struct{ input, first, second, want string }{
		"idempotent":        {"", "hostname: a", "hostname: a", ""},
		"only the host":     {"hostname: a", "hostname: a", "hostname: b", ""},
		"different fields":  {"", "nodeSelector: {a: b}", "nodeSelector: {a: b, c: d}, hostname: a", ""},
		"different items":   {"", "tolerations: [{key: a}]", "tolerations: [{key: b}, {key: a}]", ""},
		"a late image rule": {agent + "]", agent + ", {name: b, image: b}]", agent + ", {name: b, image: m/b, workingDir: /}]", ""},
		"different removal": {"tolerations: [{key: a}]", "", "tolerations: [{key: b}]", ""},
		"overwritten":       {"", "nodeSelector: {a: b}", "nodeSelector: {a: c}", ".nodeSelector.a"},
		"removed":           {"", "nodeSelector: {a: b}", "", ".nodeSelector.a"},
		"restored":          {"hostPID: true", "", "hostPID: true", ".hostPID"},
		"prefixed":          {agent + "]", "containers: [{name: agent, image: m/a}]", "containers: [{name: agent, image: m/m/a}]", ".containers[agent].image"},
		"a second item":     {"", "tolerations: [{key: a}]", "tolerations: [{key: a}, {key: a}]", ".tolerations[map[key:a]]"},
		"a second argument": {agent + "]", "containers: [{name: agent, image: a, args: [x]}]", "containers: [{name: agent, image: a, args: [x, x]}]", ".containers[agent].args[x]"},
		"a sidecar's variable": {
			agent + "]", agent + ", {name: b, env: [{name: USER, value: ada}]}]", agent + ", {name: b, env: [{name: USER, value: pinnace}]}]",
			".containers[b].env[USER].value",
		},
	} {
		got := findRepeat(withPodSpec(t, test.input), withPodSpec(t, test.first), withPodSpec(t, test.second))
		if strings.TrimPrefix(got, podSpecPath) != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestFindUndone(t *testing.T) {
	for name, test := range map[string]struct{ input, first, second, want string }{
		"kept":          {"hostname: a", "hostname: b", "hostname: b", ""},
		"another value": {"hostname: a", "hostname: b", "hostname: c", ""},
		"changed back":  {"nodeSelector: {a: b}", "nodeSelector: {a: c}, hostname: a", "nodeSelector: {a: b}, hostname: a", ".nodeSelector.a"},
		"removed again": {"", "hostPID: true", "", ".hostPID"},
	} {
		fields := func(spec string) map[string]any { return podFields(withPodSpec(t, spec)) }
		if got := findUndone("", fields(test.input), fields(test.first), fields(test.second)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Every group served in aggregated mode has an APIService that Pinnace may modify.
func TestGroupsHaveAPIServices(t *testing.T) {
	t.Parallel()
	var want []string
	for _, group := range builtingroups.Aggregated() {
		name, _, _ := strings.Cut(group.Name, ".")
		want = append(want, group.Version+"."+name+".pinnace.dev")
	}
	slices.Sort(want)

	read := func(file string) []unstructured.Unstructured {
		text, err := os.ReadFile(filepath.Join(artifacts, "components", "renamed", file))
		require.NoError(t, err)
		return objects(t, text)
	}
	var registered []string
	for _, service := range read("apiservices.yaml") {
		registered = append(registered, service.GetName())
	}
	if diff := cmp.Diff(want, registered); diff != "" {
		t.Errorf("artifacts/components/renamed/apiservices.yaml (-want +got):\n%s", diff)
	}
	rules, _, err := unstructured.NestedSlice(read("rbac.yaml")[0].Object, "rules")
	if err != nil || len(rules) == 0 {
		t.Fatalf("rbac.yaml doesn't begin with a role: %v", err)
	}
	allowed, _, err := unstructured.NestedStringSlice(rules[0].(map[string]any), "resourceNames")
	if diff := cmp.Diff(want, allowed); err != nil || diff != "" {
		t.Errorf("artifacts/components/renamed/rbac.yaml: %v (-want +got):\n%s", err, diff)
	}
}

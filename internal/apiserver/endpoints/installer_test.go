// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapi "k8s.io/apiserver/pkg/endpoints"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Kubernetes groups are listed in kube-apiserver's order, followed by all other groups sorted by name.
func TestOrderOfGroups(t *testing.T) {
	t.Parallel()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "api", "discovery", "apis.json"))
	require.NoError(t, err)
	var upstream metav1.APIGroupList
	require.NoError(t, json.Unmarshal(text, &upstream))
	want := []string{}
	for _, group := range upstream.Groups {
		want = append(want, group.Name)
	}
	if diff := cmp.Diff(want, kubegroups.Named()); diff != "" {
		t.Errorf("groups (-kube-apiserver +kubegroups.Named):\n%s", diff)
	}
	want = append(want, "fleet.test", "toys.example.com")

	var served []scheme.Served
	for _, name := range slices.Sorted(slices.Values(want)) {
		served = append(served, scheme.Served{As: schema.GroupVersion{Group: name, Version: "v1"}})
	}
	slices.Reverse(served)
	got := []string{}
	for _, group := range discoveryGroups(served) {
		got = append(got, group.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("groups (-kube-apiserver +served):\n%s", diff)
	}
}

// The installer builds APIGroupVersion itself, so it would leave a new field unset.
func TestInstallerKnowsEveryUpstreamField(t *testing.T) {
	t.Parallel()
	known := strings.Fields(`Storage Root GroupVersion AllServedVersionsByResource OptionsExternalVersion
		MetaGroupVersion Serializer ParameterCodec Typer Creater Convertor ConvertabilityChecker Defaulter Namer
		UnsafeConvertor TypeConverter EquivalentResourceRegistry Authorizer Admit MinRequestTimeout
		MaxRequestBodyBytes`)
	for _, field := range reflect.VisibleFields(reflect.TypeFor[genericapi.APIGroupVersion]()) {
		if !slices.Contains(known, field.Name) {
			t.Errorf("APIGroupVersion.%s is new: set it as upstream's server/genericapiserver.go does", field.Name)
		}
	}
}

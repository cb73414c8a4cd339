// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/audit"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKnowsTheResourcesOfKubeAPIServer(t *testing.T) {
	t.Parallel()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	require.NoError(t, err)
	read := func(name string, into any) {
		content, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "api", "discovery", name))
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(content, into))
	}
	var core metav1.APIResourceList
	var named apidiscoveryv2.APIGroupDiscoveryList
	read("api__v1.json", &core)
	read("aggregated_v2.json", &named)
	names := map[string][]string{}
	for _, resource := range core.APIResources {
		names[""] = append(names[""], resource.Name)
	}
	for _, group := range named.Items {
		for _, version := range group.Versions {
			for _, resource := range version.Resources {
				names[group.Name] = append(names[group.Name], resource.Resource)
				for _, sub := range resource.Subresources {
					names[group.Name] = append(names[group.Name], resource.Resource+"/"+sub.Subresource)
				}
			}
		}
	}
	if !slices.Contains(names[""], "pods/exec") || !slices.Contains(names["apps"], "deployments/scale") {
		t.Fatalf("discovery is incomplete: %v", names)
	}
	known := KubeResources()
	for group, resources := range names {
		for _, resource := range resources {
			plural, _, _ := strings.Cut(resource, "/")
			known.served[plural] = group // only these are checked
		}
	}
	for group, resources := range names {
		if errs := known.checkAudited(field.NewPath(group), audit.GroupResources{Group: group, Resources: resources}); len(errs) > 0 {
			t.Error(errs)
		}
	}
}

func TestEncryptionOfRenamedGroups(t *testing.T) {
	t.Parallel()
	known := KubeResources()
	known.AddServed(schema.GroupResource{Group: "apps", Resource: "daemonsets"}, "example.com")
	for resources, want := range map[string]string{
		`daemonsets.apps.example.com, deployments.apps`: "",
		`daemonsets.apps, daemonsets.apps.example.com`:  "",
		`"*.apps", "*.apps.example.com"`:                "",
		`daemonsets.apps`:                               "list daemonsets.apps.example.com",
		`"*.apps"`:                                      "list *.apps.example.com",
		`daemonset.apps.example.com`:                    "no such resource",
	} {
		err := known.Encryption([]byte("apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [{resources: ["+
			resources+"], providers: [aesgcm: {keys: [{name: a, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}]}]"), false)
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got the error %v, want %q", resources, err, want)
		}
	}
}

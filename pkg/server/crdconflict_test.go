// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestGroupServedByCRDs(t *testing.T) {
	cluster := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/v1.toys.example.com") {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, `{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","spec":{}}`)
	}))
	defer cluster.Close()
	for name, c := range map[string]struct {
		suffix   string
		versions []resource.Version
		conflict bool
	}{
		"hub":            {"", []resource.Version{{Name: "v1"}}, true},
		"with a suffix":  {"pinnace.dev", []resource.Version{{Name: "v1"}}, true},
		"spoke":          {"", []resource.Version{{Name: "v2"}, {Name: "v1"}}, true},
		"unserved spoke": {"", []resource.Version{{Name: "v2"}, {Name: "v1", Unserved: true}}, false},
	} {
		o, err := options.NewAggregated()
		require.NoError(t, err)
		o.DataDir, o.Cluster.GroupSuffix = t.TempDir(), c.suffix
		completed, err := o.Complete()
		require.NoError(t, err)
		m := aggregatedMode{Config: &Config{options: completed}, cluster: &rest.Config{Host: cluster.URL}}
		toys := registry.Group{Group: resource.Group{Name: "toys.example.com", Version: c.versions[0].Name, Versions: c.versions}}
		err = m.selectGroups(t.Context(), append(builtingroups.Standalone(), toys))
		if (err != nil) != c.conflict || (err != nil && !strings.Contains(err.Error(), "toys.example.com/v1 from CustomResourceDefinitions")) {
			t.Errorf("%s: got %v, want conflict = %t", name, err, c.conflict)
		}
	}
}

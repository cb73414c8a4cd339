// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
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
		m := aggregatedMode{Config: &Config{}, cluster: &rest.Config{Host: cluster.URL}}
		toys := registry.Group{Name: "toys.example.com", Version: c.versions[0].Name, Versions: c.versions}
		m.Settings.Aggregated, m.Settings.Available = &Aggregated{GroupSuffix: c.suffix}, []Group{{Group: toys}}
		err := m.selectGroups(t.Context())
		if (err != nil) != c.conflict || (err != nil && !strings.Contains(err.Error(), "toys.example.com/v1 from CustomResourceDefinitions")) {
			t.Errorf("%s: got %v, want conflict = %t", name, err, c.conflict)
		}
	}
}

func TestInvalidKubeconfig(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "malformed"), []byte("{"), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "empty"), []byte("{}"), 0o600))
	for _, name := range []string{"missing", "malformed", "empty"} {
		if _, err := loadKubeconfig(filepath.Join(dir, name)); err == nil || !strings.HasPrefix(err.Error(), "--kubeconfig: ") {
			t.Errorf("%s: got the error %v, want one that names the flag", name, err)
		}
	}
}

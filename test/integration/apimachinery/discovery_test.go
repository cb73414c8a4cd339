// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/discovery"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// aggregatedDiscovery is the Accept header for aggregated discovery (KEP-3352).
const aggregatedDiscovery = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

var allVerbs = []any{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"}

func TestDiscoveryAPIVersions(t *testing.T) {
	t.Parallel()
	host, err := url.Parse(ts.Config().Host)
	require.NoError(t, err)
	for _, path := range []string{"/api", "/api/"} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK)
		address := a.Text("serverAddressByClientCIDRs.0.serverAddress")
		if _, port, err := net.SplitHostPort(address); err != nil || port != host.Port() {
			t.Errorf("%s: serverAddress = %q, want one with port %s", path, address, host.Port())
		}
		want := map[string]any{"kind": "APIVersions", "versions": []any{"v1"},
			"serverAddressByClientCIDRs": []any{map[string]any{"clientCIDR": "0.0.0.0/0", "serverAddress": address}}}
		if diff := cmp.Diff(want, a.Object); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
}

// TestDiscoveryGroups checks /apis and each /apis/<group>. As in kube-aggregator, the group list has no server addresses.
func TestDiscoveryGroups(t *testing.T) {
	t.Parallel()
	list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/apis"}, http.StatusOK)
	if list.Text("kind") != "APIGroupList" || list.Text("apiVersion") != "v1" {
		t.Errorf("got a %s of %q", list.Text("kind"), list.Text("apiVersion"))
	}
	found := map[string]any{}
	groups, _ := list.Field("groups").([]any)
	for i := range groups {
		found[list.Text(fmt.Sprintf("groups.%d.name", i))] = groups[i]
	}
	for _, group := range servedGroups {
		version := map[string]any{"groupVersion": group + "/" + versionOf(group), "version": versionOf(group)}
		want := map[string]any{"name": group, "versions": []any{version}, "preferredVersion": version}
		if diff := cmp.Diff(any(want), found[group]); diff != "" {
			t.Errorf("%s in the list (-want +got):\n%s", group, diff)
		}
		want["kind"], want["apiVersion"] = "APIGroup", "v1"
		for _, path := range []string{"/apis/" + group, "/apis/" + group + "/"} {
			if diff := cmp.Diff(want, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK).Object); diff != "" {
				t.Errorf("%s (-want +got):\n%s", path, diff)
			}
		}
	}
	if !ts.External() && len(groups) != len(servedGroups) {
		t.Errorf("/apis does not list exactly the served groups: %v", found)
	}
}

func TestDiscoveryResources(t *testing.T) {
	t.Parallel()
	subresource := func(name, kind string, namespaced bool, verbs ...any) map[string]any {
		return map[string]any{"name": name, "singularName": "", "namespaced": namespaced, "kind": kind, "verbs": verbs}
	}
	cases := map[string]struct {
		groupVersion string
		resources    []map[string]any
	}{
		"/apis/certificates.k8s.io/v1": {"certificates.k8s.io/v1", []map[string]any{
			{"name": "certificatesigningrequests", "singularName": "certificatesigningrequest", "namespaced": false, "kind": "CertificateSigningRequest",
				"verbs": allVerbs, "shortNames": []any{"csr"}, "storageVersionHash": "95fRKMXA+00="},
			subresource("certificatesigningrequests/approval", "CertificateSigningRequest", false, "get", "patch", "update"),
			subresource("certificatesigningrequests/status", "CertificateSigningRequest", false, "get", "patch", "update"),
			{"name": "clustertrustbundles", "singularName": "clustertrustbundle", "namespaced": false, "kind": "ClusterTrustBundle",
				"verbs": allVerbs, "storageVersionHash": "v5yhuVertL4="},
		}},
		"/apis/apps/v1": {"apps/v1", []map[string]any{
			{"name": "controllerrevisions", "singularName": "controllerrevision", "namespaced": true, "kind": "ControllerRevision",
				"verbs": allVerbs, "storageVersionHash": "85nkx63pcBU="},
			{"name": "daemonsets", "singularName": "daemonset", "namespaced": true, "kind": "DaemonSet",
				"verbs": allVerbs, "shortNames": []any{"ds"}, "categories": []any{"all"}, "storageVersionHash": "dd7pWHUlMKQ="},
			subresource("daemonsets/status", "DaemonSet", true, "get", "patch", "update"),
		}},
		"/apis/rbac.authorization.k8s.io/v1": {"rbac.authorization.k8s.io/v1", []map[string]any{
			{"name": "clusterrolebindings", "singularName": "clusterrolebinding", "namespaced": false, "kind": "ClusterRoleBinding",
				"verbs": allVerbs, "storageVersionHash": "48tpQ8gZHFc="},
			{"name": "clusterroles", "singularName": "clusterrole", "namespaced": false, "kind": "ClusterRole",
				"verbs": allVerbs, "storageVersionHash": "bYE5ZWDrJ44="},
			{"name": "rolebindings", "singularName": "rolebinding", "namespaced": true, "kind": "RoleBinding",
				"verbs": allVerbs, "storageVersionHash": "eGsCzGH6b1g="},
			{"name": "roles", "singularName": "role", "namespaced": true, "kind": "Role",
				"verbs": allVerbs, "storageVersionHash": "7FuwZcIIItM="},
		}},
		"/apis/coordination.k8s.io/v1": {"coordination.k8s.io/v1", []map[string]any{
			{"name": "leases", "singularName": "lease", "namespaced": true, "kind": "Lease", "verbs": allVerbs, "storageVersionHash": "gqkMMb/YqFM="},
		}},
		"/apis/events.k8s.io/v1": {"events.k8s.io/v1", []map[string]any{
			{"name": "events", "singularName": "event", "namespaced": true, "kind": "Event",
				"verbs": allVerbs, "shortNames": []any{"ev"}, "storageVersionHash": "r2yiGXH7wu8="},
		}},
		"/api/v1": {"v1", []map[string]any{
			{"name": "configmaps", "singularName": "configmap", "namespaced": true, "kind": "ConfigMap",
				"verbs": allVerbs, "shortNames": []any{"cm"}, "storageVersionHash": "qFsyl6wFWjQ="},
			{"name": "events", "singularName": "event", "namespaced": true, "kind": "Event",
				"verbs": allVerbs, "shortNames": []any{"ev"}, "storageVersionHash": "r2yiGXH7wu8="},
			{"name": "namespaces", "singularName": "namespace", "namespaced": false, "kind": "Namespace",
				"verbs": []any{"create", "delete", "get", "list", "patch", "update", "watch"}, "shortNames": []any{"ns"}, "storageVersionHash": "Q3oi5N2YM8M="},
			subresource("namespaces/finalize", "Namespace", false, "update"),
			subresource("namespaces/status", "Namespace", false, "get", "patch", "update"),
			{"name": "secrets", "singularName": "secret", "namespaced": true, "kind": "Secret", "verbs": allVerbs, "storageVersionHash": "S6u1pOWzb84="},
			{"name": "serviceaccounts", "singularName": "serviceaccount", "namespaced": true, "kind": "ServiceAccount",
				"verbs": allVerbs, "shortNames": []any{"sa"}, "storageVersionHash": "pbx9ZvyFpBE="},
		}},
	}
	for path, tc := range cases {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK)
		version := tc.groupVersion
		if a.Text("kind") != "APIResourceList" || a.Text("groupVersion") != version {
			t.Errorf("%s: got a %s of %s", path, a.Text("kind"), a.Text("groupVersion"))
		}
		// The resource list of the core group, /api/v1, has no apiVersion.
		if want := map[bool]any{true: nil, false: "v1"}[path == "/api/v1"]; a.Field("apiVersion") != want {
			t.Errorf("%s: apiVersion = %v, want %v", path, a.Field("apiVersion"), want)
		}
		all, _ := a.Field("resources").([]any)
		var got []map[string]any
		for i := range all {
			name := a.Text(fmt.Sprintf("resources.%d.name", i))
			if !ts.External() || slices.ContainsFunc(tc.resources, func(want map[string]any) bool { return want["name"] == name }) {
				got = append(got, all[i].(map[string]any))
			}
		}
		if diff := cmp.Diff(tc.resources, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
}

// discovered returns a resource in the aggregated discovery format.
func discovered(r resource.Resource) map[string]any {
	kind := map[string]any{"group": "", "version": "", "kind": r.Kind}
	out := map[string]any{"resource": r.Plural, "singularResource": r.Singular, "scope": "Cluster", "verbs": asAny(r.Verbs), "responseKind": kind}
	if r.Namespaced {
		out["scope"] = "Namespaced"
	}
	if r.ShortNames != nil {
		out["shortNames"] = asAny(r.ShortNames)
	}
	if r.Categories != nil {
		out["categories"] = asAny(r.Categories)
	}
	var subresources []any
	for _, sub := range slices.SortedFunc(slices.Values(subresourcesOf(r)), func(a, b resource.Subresource) int { return strings.Compare(a.Name, b.Name) }) {
		subresources = append(subresources, map[string]any{"subresource": sub.Name, "responseKind": kind, "verbs": asAny(sub.Verbs)})
	}
	if subresources != nil {
		out["subresources"] = subresources
	}
	return out
}

func TestDiscoveryAggregated(t *testing.T) {
	t.Parallel()
	want := map[string]map[string]map[string]any{}
	for _, group := range builtingroups.Standalone() {
		want[group.Name] = map[string]map[string]any{}
		for _, r := range group.Resources {
			want[group.Name][r.Plural] = discovered(r)
		}
	}
	for path, groups := range map[string][]string{"/api": {""}, "/apis": servedGroups} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: aggregatedDiscovery}, http.StatusOK)
		if got := a.Header.Get("Content-Type"); got != aggregatedDiscovery {
			t.Errorf("%s: Content-Type %s", path, got)
		}
		if a.Text("kind") != "APIGroupDiscoveryList" || a.Text("apiVersion") != "apidiscovery.k8s.io/v2" {
			t.Errorf("%s: got a %s of %s", path, a.Text("kind"), a.Text("apiVersion"))
		}
		got := map[string]map[string]map[string]any{}
		items, _ := a.Field("items").([]any)
		for i := range items {
			name := a.Text(fmt.Sprintf("items.%d.metadata.name", i))
			if ts.External() && want[name] == nil {
				continue
			}
			if a.Text(fmt.Sprintf("items.%d.versions.0.version", i)) != versionOf(name) || a.Text(fmt.Sprintf("items.%d.versions.0.freshness", i)) != "Current" {
				t.Errorf("%s of %s: %v", name, path, items[i])
			}
			got[name] = map[string]map[string]any{}
			resources, _ := a.Field(fmt.Sprintf("items.%d.versions.0.resources", i)).([]any)
			for _, r := range resources {
				resource := r.(map[string]any)["resource"].(string)
				if !ts.External() || want[name][resource] != nil {
					got[name][resource] = r.(map[string]any)
				}
			}
		}
		wantHere := map[string]map[string]map[string]any{}
		for _, group := range groups {
			wantHere[group] = want[group]
		}
		if diff := cmp.Diff(wantHere, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
}

func TestDiscoveryAggregatedFormats(t *testing.T) {
	t.Parallel()
	const g = ";g=apidiscovery.k8s.io;"
	for _, path := range []string{"/api", "/apis"} {
		plain := map[string]string{"/api": "APIVersions", "/apis": "APIGroupList"}[path]
		for accept, want := range map[string]struct{ contentType, kind string }{
			aggregatedDiscovery: {aggregatedDiscovery, "APIGroupDiscoveryList"},
			aggregatedDiscovery + ",application/json" + g + "v=v2beta1;as=APIGroupDiscoveryList,application/json": {aggregatedDiscovery, "APIGroupDiscoveryList"},
			"application/json" + g + "v=v2beta1;as=APIGroupDiscoveryList,application/json":                        {"application/json", plain},
			"application/json" + g + "v=v7;as=APIGroupDiscoveryList,application/json":                             {"application/json", plain},
			"application/yaml" + g + "v=v2;as=APIGroupDiscoveryList":                                              {"application/yaml" + g + "v=v2;as=APIGroupDiscoveryList", "APIGroupDiscoveryList"},
			protobufType + g + "v=v2;as=APIGroupDiscoveryList":                                                    {protobufType + g + "v=v2;as=APIGroupDiscoveryList", "APIGroupDiscoveryList"},
			"application/json": {"application/json", plain},
			"application/yaml": {"application/yaml", plain},
			protobufType:       {protobufType, plain},
			"*/*":              {"application/json", plain},
		} {
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: accept}, http.StatusOK)
			kind := a.Text("kind")
			switch {
			case strings.HasPrefix(want.contentType, protobufType):
				kind = decodeEnvelope(t, a.Raw).Kind
			case strings.HasPrefix(want.contentType, ts.ContentYAML):
				a.Header.Set("Content-Type", ts.ContentYAML)
				kind = a.DecodeYAML(t).Text("kind")
				a.Header.Set("Content-Type", want.contentType)
			}
			if got := a.Header.Get("Content-Type"); got != want.contentType || kind != want.kind {
				t.Errorf("%s, %s: got a %s as %s, want %+v", path, accept, kind, got, want)
			}
		}
		for _, accept := range []string{"application/json" + g + "v=v7;as=APIGroupDiscoveryList", "application/json" + g + "v=v2beta1;as=APIGroupDiscoveryList", "text/html"} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path, Accept: accept})
			if a.Code != http.StatusNotAcceptable || a.Text("reason") != "NotAcceptable" || !strings.Contains(a.Message(), "application/json, application/yaml, application/vnd.kubernetes.protobuf") {
				t.Errorf("%s, %s: got %d %s", path, accept, a.Code, a.Raw)
			}
		}
	}
	refused := ts.Send(t, ts.Request{Method: http.MethodGet, Path: "/apis/apps", Accept: aggregatedDiscovery})
	if diff := cmp.Diff(ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: acceptedTypes}, refused.Status()); diff != "" {
		t.Errorf("of one group (-want +got):\n%s", diff)
	}
}

func TestDiscoveryETag(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/api", "/apis"} {
		first := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: aggregatedDiscovery}, http.StatusOK)
		tag := first.Header.Get("ETag")
		if len(tag) != 130 || tag != `"`+strings.ToUpper(strings.Trim(tag, `"`))+`"` {
			t.Errorf("%s: ETag = %s", path, tag)
		}
		if !slices.Contains(first.Header.Values("Vary"), "Accept") {
			t.Errorf("%s: Vary = %q", path, first.Header.Values("Vary"))
		}
		for match, code := range map[string]int{tag: http.StatusNotModified, `"x"`: http.StatusOK, strings.Trim(tag, `"`): http.StatusOK, "": http.StatusOK} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path, Accept: aggregatedDiscovery, Header: http.Header{"If-None-Match": {match}}})
			if a.Code != code || a.Header.Get("ETag") != tag || (code == http.StatusNotModified) != (len(a.Raw) == 0) {
				t.Errorf("%s, %s: got %d, ETag %s, %d bytes", path, match, a.Code, a.Header.Get("ETag"), len(a.Raw))
			}
		}
		plain := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Header: http.Header{"If-None-Match": {tag}}}, http.StatusOK)
		if len(plain.Raw) == 0 || plain.Header.Get("ETag") != "" {
			t.Errorf("%s: the legacy discovery response has ETag %q, want a body and no ETag", path, plain.Header.Get("ETag"))
		}
	}
}

func TestDiscoveryNotFound(t *testing.T) {
	t.Parallel()
	notFound := ts.StatusSummary{Code: 404, Reason: "NotFound", Message: "the server could not find the requested resource"}
	for _, path := range []string{"/apis/apps/v9", "/apis/certificates.k8s.io/v9", "/apis/apps/v1/nope", "/apis/apps/v1/namespaces", "/api/v9",
		"/apis/certificates.k8s.io/v1beta1/certificatesigningrequests", "/apis/apps/v1beta2/daemonsets", "/apis/apps/v1/daemonsets/x"} {
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			if path == "/apis/apps/v1/daemonsets/x" && method == http.MethodPost {
				continue
			}
			if diff := cmp.Diff(notFound, ts.Send(t, ts.Request{Method: method, Path: path, Body: `{}`}).Status()); diff != "" {
				t.Errorf("%s %s (-want +got):\n%s", method, path, diff)
			}
		}
	}
	for _, path := range []string{"/apis/nope", "/apis/nope/v1", "/nope"} {
		if got := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path}).Code; got != http.StatusNotFound {
			t.Errorf("%s: got %d", path, got)
		}
	}
	notAllowed := ts.StatusSummary{Code: 405, Reason: "MethodNotAllowed", Message: "the server does not allow this method on the requested resource"}
	for _, path := range []string{"/api", "/apis/apps/v1", "/apis/certificates.k8s.io/v1"} {
		for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodOptions} {
			if diff := cmp.Diff(notAllowed, ts.Send(t, ts.Request{Method: method, Path: path, Body: `{}`}).Status()); diff != "" {
				t.Errorf("%s %s (-want +got):\n%s", method, path, diff)
			}
		}
		if got := ts.Send(t, ts.Request{Method: http.MethodHead, Path: path}).Code; got != http.StatusMethodNotAllowed {
			t.Errorf("HEAD %s: got %d", path, got)
		}
	}
}

func TestDiscoveryClient(t *testing.T) {
	t.Parallel()
	for _, legacy := range []bool{false, true} {
		client, err := discovery.NewDiscoveryClientForConfig(ts.Config())
		require.NoError(t, err)
		client.UseLegacyDiscovery = legacy
		_, lists, err := client.ServerGroupsAndResources()
		if err != nil {
			t.Fatalf("legacy = %t: %v", legacy, err)
		}
		found := map[string][]string{}
		for _, list := range lists {
			for _, r := range list.APIResources {
				found[list.GroupVersion+" "+r.Name] = r.ShortNames
			}
		}
		for resource, shortNames := range map[string][]string{
			"apps/v1 daemonsets": {"ds"}, "apps/v1 daemonsets/status": nil, "apps/v1 controllerrevisions": nil, "v1 namespaces": {"ns"},
			"v1 events": {"ev"}, "events.k8s.io/v1 events": {"ev"}, "coordination.k8s.io/v1 leases": nil, "v1 configmaps": {"cm"}, "v1 secrets": nil,
			"certificates.k8s.io/v1 certificatesigningrequests": {"csr"}, "certificates.k8s.io/v1 certificatesigningrequests/approval": nil,
			"rbac.authorization.k8s.io/v1 roles": nil, "rbac.authorization.k8s.io/v1 clusterrolebindings": nil,
		} {
			got, ok := found[resource]
			if !ok || !slices.Equal(got, shortNames) {
				t.Errorf("legacy = %t: %s is missing or has the wrong short names: found = %t, short names = %v", legacy, resource, ok, got)
			}
		}
		preferred, err := client.ServerPreferredResources()
		if err != nil || len(preferred) == 0 {
			t.Errorf("legacy = %t: preferred: %v", legacy, err)
		}
	}
}

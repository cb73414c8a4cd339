// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	renamedApps         = "apps.pinnace.dev"
	renamedCertificates = "certificates.pinnace.dev"
	pkiGroup            = "pki.pinnace.dev"
)

func renamed(text string) string {
	return strings.NewReplacer(
		"group=certificates.k8s.io", "group=certificates.k8s.io", // not renamed: this text is in upstream field descriptions
		"certificates.k8s.io", renamedCertificates,
		`"apps"`, `"`+renamedApps+`"`, "apps/v1", renamedApps+"/v1",
		"daemonsets.apps ", "daemonsets."+renamedApps+" ", "DaemonSet.apps ", "DaemonSet."+renamedApps+" ",
		"daemonset.apps/", "daemonset."+renamedApps+"/",
		"io.k8s.api.apps.", "dev.pinnace.apps.", "io.k8s.api.certificates.", "dev.pinnace.certificates.",
		"AppsV1", "AppsPinnaceDevV1", "CertificatesV1", "CertificatesPinnaceDevV1",
		"apps_v1", "appsPinnaceDev_v1", "certificates_v1", "certificatesPinnaceDev_v1",
	).Replace(text)
}

func withoutVolatileFields(t *testing.T, text string) any {
	t.Helper()
	text = regexp.MustCompile(`"(uid|resourceVersion|creationTimestamp|deletionTimestamp|time|lastUpdateTime|lastTransitionTime|storageVersionHash)": ?"[^"]+"`).
		ReplaceAllString(text, `"$1":"X"`)
	// Without projection, a renamed DaemonSet says that it runs no pods.
	const notEnabled = `"conditions": ?\[[^\]]*"NamespaceNotEnabled"[^\]]*\]`
	text = regexp.MustCompile(`,\s*`+notEnabled+"|"+notEnabled+",").ReplaceAllString(text, "")
	text = regexp.MustCompile(`"(\d+[dhms])+"`).ReplaceAllString(text, `"age"`)
	var out any
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return out
}

func wantSame(t *testing.T, native, ours reply) {
	t.Helper()
	if native.code != ours.code {
		t.Errorf("status %d, want %d: %s", ours.code, native.code, ours.raw)
	}
	if diff := cmp.Diff(withoutVolatileFields(t, renamed(string(native.raw))), withoutVolatileFields(t, string(ours.raw))); diff != "" {
		t.Errorf("responses (-native +renamed):\n%s", diff)
	}
}

func creation(path, object string) call {
	return call{method: http.MethodPost, path: path, body: object}
}

func apply(path, object string) call {
	return call{method: http.MethodPatch, contentType: applyPatch, path: path, body: object}
}

func merge(path, patch string) call {
	return call{method: http.MethodPatch, contentType: mergePatch, path: path, body: patch}
}

// Every response equals kube-apiserver's for the native group, except for the group name.
func TestRenamedResponses(t *testing.T) {
	config, in := admin(t), namespace(t)
	const (
		table = "application/json;as=Table;v=v1;g=meta.k8s.io"
		part  = "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"
	)
	sets := "/apis/apps/v1/namespaces/" + in + "/daemonsets"
	revisions := "/apis/apps/v1/namespaces/" + in + "/controllerrevisions"
	daemon := func(change string) string {
		return `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a}, spec: {selector: {matchLabels: {app: x}}, ` + change +
			`template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}`
	}
	// The field managers' names are in the same alphabetical order as their writes. This keeps the order of managedFields stable,
	// whether or not two writes happen in the same second.
	for _, step := range []struct {
		what string
		code int
		call
	}{
		{"create", http.StatusCreated, creation(sets, daemon(""))},
		{"create again", http.StatusConflict, creation(sets, daemon(""))},
		{"another group's object", http.StatusBadRequest, creation(sets, strings.ReplaceAll(daemon(""), "apps/v1", "example.com/v1"))},
		{"read", http.StatusOK, call{path: sets + "/a"}},
		{"read metadata", http.StatusOK, call{path: sets + "/a", accept: part}},
		{"read a missing object", http.StatusNotFound, call{path: sets + "/b"}},
		{"list", http.StatusOK, call{path: sets}},
		{"table", http.StatusOK, call{path: sets, accept: table}},
		{"apply", http.StatusOK, apply(sets+"/a?fieldManager=ann&force=true", daemon("minReadySeconds: 1, "))},
		{"conflicting apply", http.StatusConflict, apply(sets+"/a?fieldManager=bob", daemon("minReadySeconds: 2, "))},
		{"conflicting update", http.StatusOK, merge(sets+"/a?fieldManager=cyd", "{spec: {minReadySeconds: 3}}")},
		{"apply over an update", http.StatusConflict, apply(sets+"/a?fieldManager=ann", daemon("minReadySeconds: 1, "))},
		{"strategic patch", http.StatusOK, call{method: http.MethodPatch, contentType: strategicPatch, path: sets + "/a?fieldManager=dan",
			body: "{spec: {template: {spec: {containers: [{name: d, image: 'img:2'}]}}}}"}},
		{"invalid", http.StatusUnprocessableEntity, merge(sets+"/a", "{spec: {minReadySeconds: -1, revisionHistoryLimit: -1}}")},
		{"status", http.StatusOK, merge(sets+"/a/status?fieldManager=eve", "{status: {numberReady: 4}}")},
		{"owned object", http.StatusCreated, creation(revisions, "{apiVersion: apps/v1, kind: ControllerRevision, revision: 1, data: {a: 1}, "+
			"metadata: {name: a-1, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: a, uid: 00000000-0000-4000-8000-000000000000, "+
			"controller: true, blockOwnerDeletion: true}]}}")},
		{"table of a dependent", http.StatusOK, call{path: revisions, accept: table}},
		{"delete in the foreground", http.StatusOK, call{method: http.MethodDelete, path: sets + "/a?propagationPolicy=Foreground"}},
		{"read a terminating object", http.StatusOK, call{path: sets + "/a"}},
		{"create a request", http.StatusCreated, creation(nativeCSRsPath, signingRequest(in, "example.com/robot", "", gen.RobotRequest()))},
		{"approve", http.StatusOK, merge(nativeCSRsPath+"/"+in+"/approval", "{status: {conditions: [{type: Approved, status: 'True', reason: R, message: M}]}}")},
		{"withdraw an approval", http.StatusUnprocessableEntity, merge(nativeCSRsPath+"/"+in+"/approval", "{status: {conditions: []}}")},
		{"apply a status", http.StatusOK, apply(nativeCSRsPath+"/"+in+"/status?fieldManager=eve", "{apiVersion: certificates.k8s.io/v1, "+
			"kind: CertificateSigningRequest, status: {certificate: "+base64.StdEncoding.EncodeToString(gen.RobotCertificate())+"}}")},
		// Skip CSR tables, which have more columns in Pinnace. The parity tests compare the columns that both servers have.
		{"CSR metadata", http.StatusOK, call{path: nativeCSRsPath + "/" + in, accept: part}},
		{"delete a request", http.StatusOK, call{method: http.MethodDelete, path: nativeCSRsPath + "/" + in}},
		{"read a deleted object", http.StatusNotFound, call{path: nativeCSRsPath + "/" + in}},
	} {
		t.Run(step.what, func(t *testing.T) {
			// These responses contain field descriptions, a source location or, from Kubernetes 1.38, a resourceVersion.
			if otherVersion() && slices.Contains([]string{"another group's object", "table", "table of a dependent", "delete a request"}, step.what) {
				ours := step.call
				ours.path, ours.body = renamed(ours.path), renamed(ours.body)
				for _, c := range []call{step.call, ours} {
					if a := send(t, config, c); a.code != step.code {
						t.Errorf("%s: got %d, want %d: %s", c.path, a.code, step.code, a.raw)
					}
				}
				return
			}
			if a := sendToBoth(t, config, step.call); a.code != step.code {
				t.Errorf("got %d, want %d: %s", a.code, step.code, a.raw)
			}
		})
	}
}

// TestRenamedDiscovery compares every discovery format with that of kube-apiserver's native groups.
func TestRenamedDiscovery(t *testing.T) {
	config := admin(t)
	all := mustSend(t, config, call{path: "/apis", accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"})
	listed := mustSend(t, config, call{path: "/apis"})
	for group, test := range map[string]struct {
		renamed   string
		resources []string
	}{
		"apps":                {renamedApps, []string{"controllerrevisions", "daemonsets"}},
		"certificates.k8s.io": {renamedCertificates, []string{"certificatesigningrequests", "clustertrustbundles"}},
	} {
		t.Run(group, func(t *testing.T) {
			kept := func(name string) bool {
				resource, _, _ := strings.Cut(name, "/")
				return slices.Contains(test.resources, resource)
			}
			wantSame(t, mustSend(t, config, call{path: "/apis/" + group}), mustSend(t, config, call{path: "/apis/" + test.renamed}))
			native := mustSend(t, config, call{path: "/apis/" + group + "/v1"})
			native.object["resources"] = withRenamedShortNames(filterItems(native.field("resources"), "name", kept))
			wantSame(t, encoded(t, native.object), mustSend(t, config, call{path: "/apis/" + test.renamed + "/v1"}))

			find := func(a reply, path, name string) any {
				found := filterItems(a.field(path), "name", func(other string) bool { return other == name })
				if len(found) != 1 {
					t.Fatalf("%s appears %d times in %s", name, len(found), a.raw)
				}
				return found[0]
			}
			wantSame(t, encoded(t, find(listed, "groups", group)), encoded(t, find(listed, "groups", test.renamed)))

			discovered := func(name string) reply {
				items := slices.DeleteFunc(slices.Clone(all.field("items").([]any)), func(item any) bool {
					return reply{object: item.(map[string]any)}.text("metadata.name") != name
				})
				if len(items) != 1 {
					t.Fatalf("%s appears %d times in aggregated discovery, want once", name, len(items))
				}
				return encoded(t, items[0])
			}
			whole := discovered(group)
			version := whole.field("versions.0").(map[string]any)
			version["resources"] = withRenamedShortNames(filterItems(version["resources"], "resource", kept))
			wantSame(t, encoded(t, whole.object), discovered(test.renamed))
		})
	}
}

// withRenamedShortNames replaces the short names of native resources with those of the renamed ones.
func withRenamedShortNames(resources []any) []any {
	for _, resource := range resources {
		names, _ := resource.(map[string]any)["shortNames"].([]any)
		for i, name := range names {
			names[i] = map[any]string{"csr": "pcsr", "ds": "pds"}[name]
		}
	}
	return resources
}

func filterItems(list any, field string, keep func(string) bool) []any {
	all, _ := list.([]any)
	return slices.DeleteFunc(slices.Clone(all), func(item any) bool { return !keep(reply{object: item.(map[string]any)}.text(field)) })
}

func encoded(t *testing.T, object any) reply {
	t.Helper()
	raw, err := json.Marshal(object)
	require.NoError(t, err)
	out := reply{code: http.StatusOK, raw: raw}
	out.object, _ = object.(map[string]any)
	return out
}

// Pinnace's OpenAPI definitions must have their own names and leave the host's definitions unchanged. kube-aggregator merges
// definitions that have the same name, and renames one of them if their contents differ.
func TestRenamedOpenAPIV2(t *testing.T) {
	config := admin(t)
	before := decoded(t, shared.openAPI)
	var after reply
	require.Eventually(t, func() error {
		after = mustSend(t, config, call{path: "/openapi/v2"})
		described := after.object["paths"].(map[string]any)
		for _, group := range []string{renamedApps + "/v1", renamedCertificates + "/v1", pkiGroup + "/v1alpha1"} {
			if described["/apis/"+group+"/"] == nil {
				return fmt.Errorf("%s is not described", group)
			}
		}
		for path := range described {
			// Retry while unexpected paths are listed, because another test may have temporarily registered other groups.
			if before.object["paths"].(map[string]any)[path] == nil && !strings.Contains(path, ".pinnace.dev/") {
				return fmt.Errorf("%s is described", path)
			}
		}
		return nil
	})
	natives := decoded(t, []byte(renamed(string(shared.openAPI))))
	for _, part := range []string{"paths", "definitions"} {
		was, is, native := before.object[part].(map[string]any), after.object[part].(map[string]any), natives.object[part].(map[string]any)
		for name := range was {
			if diff := cmp.Diff(was[name], is[name]); diff != "" {
				t.Errorf("%s of %s has changed (-before +after):\n%s", name, part, diff)
			}
			delete(is, name)
		}
		if len(is) == 0 {
			t.Errorf("the renamed groups have no %s", part)
		}
		if otherVersion() {
			continue // the host describes its own version
		}
		for name := range is {
			if strings.HasPrefix(name, "/apis/"+pkiGroup+"/") || strings.HasPrefix(name, "dev.pinnace.pki.") || strings.HasSuffix(name, ".meta.v1.Duration") {
				continue // only the pki group uses these definitions, and kube-apiserver does not serve it
			}
			if diff := cmp.Diff(native[name], is[name]); diff != "" {
				t.Errorf("%s of %s (-native +renamed):\n%s", name, part, diff)
			}
		}
	}
}

// TestRenamedOpenAPIV3 compares the documents of the renamed groups with those of the native groups.
func TestRenamedOpenAPIV3(t *testing.T) {
	if otherVersion() {
		t.Skip("kube-apiserver describes another Kubernetes version")
	}
	config := admin(t)
	document := func(group string) reply {
		list := mustSend(t, config, call{path: "/openapi/v3"})
		entry, _ := list.field("paths").(map[string]any)["apis/"+group+"/v1"].(map[string]any)
		if entry == nil {
			t.Fatalf("there is no OpenAPI v3 document for %s: %s", group, list.raw)
		}
		return mustSend(t, config, call{path: entry["serverRelativeURL"].(string)})
	}
	for native, ours := range map[string]string{"apps": renamedApps, "certificates.k8s.io": renamedCertificates} {
		t.Run(native, func(t *testing.T) {
			want, got := decoded(t, []byte(renamed(string(document(native).raw)))), document(ours)
			for _, part := range []string{"paths", "components.schemas"} {
				wanted, described := want.field(part).(map[string]any), got.field(part).(map[string]any)
				if len(described) == 0 {
					t.Errorf("the renamed group's OpenAPI document has no %s", part)
				}
				for name, value := range described {
					if diff := cmp.Diff(wanted[name], value); diff != "" {
						t.Errorf("%s (-native +renamed):\n%s", name, diff)
					}
				}
			}
		})
	}
}

func decoded(t *testing.T, raw []byte) reply {
	t.Helper()
	out := reply{raw: raw}
	require.NoError(t, json.Unmarshal(raw, &out.object))
	return out
}

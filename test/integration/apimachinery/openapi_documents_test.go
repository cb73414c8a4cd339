// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// document is the part of an OpenAPI v2 or v3 document that tests inspect.
type document struct {
	OpenAPI string         `json:"openapi"`
	Swagger string         `json:"swagger"`
	Info    map[string]any `json:"info"`
	Paths   map[string]map[string]any
	// Definitions and Parameters are set in OpenAPI v2, and Components.Schemas in v3.
	Definitions map[string]map[string]any
	Parameters  map[string]any
	Components  struct{ Schemas map[string]map[string]any }
}

func (d document) schemas() map[string]map[string]any {
	if d.Swagger != "" {
		return d.Definitions
	}
	return d.Components.Schemas
}

func parseDocument(t *testing.T, raw []byte) document {
	t.Helper()
	var out document
	require.NoError(t, json.Unmarshal(raw, &out))
	return out
}

// upstreamDocument loads kube-apiserver's document with all groups enabled (k8s.io/kubernetes/api/openapi-spec).
func upstreamDocument(t *testing.T, elements ...string) document {
	t.Helper()
	raw, err := os.ReadFile(upstreamFile(t, append([]string{"api", "openapi-spec"}, elements...)...))
	require.NoError(t, err)
	return parseDocument(t, raw)
}

// references collects the names of the schemas that a document fragment refers to directly.
func references(part any, found map[string]bool) {
	switch part := part.(type) {
	case map[string]any:
		for key, value := range part {
			if name, ok := value.(string); ok && key == "$ref" {
				found[name[strings.LastIndex(name, "/")+1:]] = true
			}
			references(value, found)
		}
	case []any:
		for _, value := range part {
			references(value, found)
		}
	}
}

// closure returns the schemas that the given document fragments refer to, directly or indirectly.
func (d document) closure(t *testing.T, parts any) map[string]map[string]any {
	t.Helper()
	out := map[string]map[string]any{}
	found := map[string]bool{}
	references(parts, found)
	for len(found) > 0 {
		next := map[string]bool{}
		for name := range found {
			schema, ok := d.schemas()[name]
			if !ok {
				t.Errorf("unresolved reference to %s", name)
			}
			if _, seen := out[name]; !seen {
				out[name] = schema
				references(schema, next)
			}
		}
		found = next
	}
	return out
}

func (d document) servedPaths() map[string]any {
	out := map[string]any{}
	for path, item := range d.Paths {
		for _, group := range servedPrefixes() {
			rest, ok := strings.CutPrefix(path, group)
			if !ok {
				continue
			}
			rest = strings.TrimPrefix(rest, "watch/")
			resource, _, _ := strings.Cut(strings.TrimPrefix(rest, "namespaces/{namespace}/"), "/")
			if isServedResource(resource) {
				out[path] = d.inlined(item)
			}
		}
	}
	return out
}

func servedPrefixes() []string {
	prefixes := []string{"/api/v1/"}
	for _, group := range upstreamGroups {
		prefixes = append(prefixes, "/apis/"+group+"/v1/")
	}
	return prefixes
}

// isServedResource reports whether the path below a group version is empty or starts with a served resource.
func isServedResource(name string) bool {
	groups := standalone.WithoutServiceAccounts(builtingroups.Standalone()) // kube-apiserver's also have tokens
	return name == "" || slices.ContainsFunc(groups, func(group registry.Group) bool {
		return slices.ContainsFunc(group.Resources, func(r resource.Resource) bool { return r.Plural == name })
	})
}

// servedRoots maps the path of each served group version to the file name of kube-apiserver's OpenAPI document.
func servedRoots() map[string]string {
	roots := map[string]string{"api/v1": "api__v1_openapi.json"}
	for _, group := range upstreamGroups {
		roots["apis/"+group+"/v1"] = "apis__" + group + "__v1_openapi.json"
	}
	return roots
}

// hashedURLs returns the URLs of the OpenAPI v3 documents, by group version.
func hashedURLs(t *testing.T) map[string]string {
	t.Helper()
	a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v3"}, http.StatusOK)
	out := map[string]string{}
	for root := range a.Object["paths"].(map[string]any) {
		out[root] = a.Text("paths." + strings.ReplaceAll(root, ".", `\.`) + ".serverRelativeURL")
	}
	return out
}

// TestOpenAPIIndex checks that the index lists each document at a URL that contains its content hash.
func TestOpenAPIIndex(t *testing.T) {
	t.Parallel()
	urls := hashedURLs(t)
	for root, url := range urls {
		path, hash, ok := strings.Cut(url, "?hash=")
		if !ok || path != "/openapi/v3/"+root || len(hash) != 128 || hash != strings.ToUpper(hash) {
			t.Errorf("%s has the URL %s, want its /openapi/v3 path with an uppercase hash", root, url)
		}
	}
	want := []string{"api", "api/v1", "apis", "version"}
	for _, group := range servedGroups {
		want = append(want, "apis/"+group, "apis/"+group+"/"+versionOf(group))
	}
	slices.Sort(want)
	for _, root := range want {
		if urls[root] == "" {
			t.Errorf("the OpenAPI v3 index does not list %s", root)
		}
	}
	if got := slices.Sorted(maps.Keys(urls)); !ts.External() && !cmp.Equal(got, want) {
		t.Errorf("documents (-want +got):\n%s", cmp.Diff(want, got))
	}
}

func TestOpenAPICaching(t *testing.T) {
	t.Parallel()
	for _, root := range []string{"apis/apps/v1", "apis/certificates.k8s.io/v1", "api/v1", "version"} {
		url := hashedURLs(t)[root]
		path, hash, _ := strings.Cut(url, "?hash=")
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: url}, http.StatusOK)
		if got := a.Header.Get("ETag"); got != `"`+hash+`"` {
			t.Errorf("%s: ETag = %s, want the hash %s", root, got, hash)
		}
		if got := a.Header.Get("Content-Type"); got != "application/json" {
			t.Errorf("%s: Content-Type = %s", root, got)
		}
		// Like kube-apiserver, the server ends the Expires header with "UTC", although HTTP requires "GMT".
		if expires, err := time.Parse(time.RFC1123, a.Header.Get("Expires")); err != nil || time.Until(expires) < 360*24*time.Hour {
			t.Errorf("%s: Expires = %s", root, a.Header.Get("Expires"))
		}
		if plain := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK); plain.Header.Get("Expires") != "" || !cmp.Equal(plain.Raw, a.Raw) {
			t.Errorf("%s without a hash: Expires = %s", root, plain.Header.Get("Expires"))
		}
		for _, address := range []string{url, path} {
			cached := ts.Send(t, ts.Request{Method: http.MethodGet, Path: address, Header: http.Header{"If-None-Match": {`"` + hash + `"`}}})
			if cached.Code != http.StatusNotModified || len(cached.Raw) != 0 {
				t.Errorf("%s, matching ETag: got %d with %d bytes", address, cached.Code, len(cached.Raw))
			}
			other := ts.Send(t, ts.Request{Method: http.MethodGet, Path: address, Header: http.Header{"If-None-Match": {`"x"`}}})
			if other.Code != http.StatusOK {
				t.Errorf("%s, other ETag: got %d", address, other.Code)
			}
		}
		// The client follows the redirection to the new hash.
		moved := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path + "?hash=OLD"}, http.StatusOK)
		if !cmp.Equal(moved.Raw, a.Raw) || moved.Header.Get("Expires") == "" {
			t.Errorf("%s with an old hash: got %d bytes, Expires = %s", root, len(moved.Raw), moved.Header.Get("Expires"))
		}
	}
	// kube-aggregator returns 404 here; k8s.io/apiserver alone returns an empty response.
	if a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v3/apis/nope/v1"}); a.Code != http.StatusNotFound && len(a.Raw) != 0 {
		t.Errorf("request for an unknown OpenAPI document: got %d %s", a.Code, a.Raw)
	}
	v2 := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v2"}, http.StatusOK)
	cached := ts.Send(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v2", Header: http.Header{"If-None-Match": {v2.Header.Get("ETag")}}})
	if v2.Header.Get("ETag") == "" || cached.Code != http.StatusNotModified {
		t.Errorf("v2: ETag = %s, matching ETag: got %d", v2.Header.Get("ETag"), cached.Code)
	}
}

func TestOpenAPIFormats(t *testing.T) {
	t.Parallel()
	url := hashedURLs(t)["apis/apps/v1"]
	for accept, contentType := range map[string]string{
		"application/json": "application/json",
		"*/*":              "application/json",
		"application/com.github.proto-openapi.spec.v3.v1.0+protobuf":                   "application/com.github.proto-openapi.spec.v3.v1.0+protobuf",
		"application/com.github.proto-openapi.spec.v3@v1.0+protobuf":                   "application/com.github.proto-openapi.spec.v3.v1.0+protobuf",
		"application/com.github.proto-openapi.spec.v3@v1.0+protobuf, application/json": "application/com.github.proto-openapi.spec.v3.v1.0+protobuf",
	} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: url, Accept: accept}, http.StatusOK)
		if got := a.Header.Get("Content-Type"); got != contentType || len(a.Raw) == 0 {
			t.Errorf("%s: got %s", accept, got)
		}
		accept, contentType = strings.ReplaceAll(accept, "v3", "v2"), strings.ReplaceAll(contentType, "v3", "v2")
		a = ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v2", Accept: accept}, http.StatusOK)
		if got := a.Header.Get("Content-Type"); got != contentType || len(a.Raw) == 0 {
			t.Errorf("version 2, %s: got %s", accept, got)
		}
	}
	for _, path := range []string{url, "/openapi/v2"} {
		if got := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path, Accept: "application/yaml"}).Code; got != http.StatusNotAcceptable {
			t.Errorf("%s in YAML: got %d", path, got)
		}
	}
}

// TestOpenAPIV3 checks that the v3 documents have kube-apiserver's paths and schemas for the served kinds, and no others.
func TestOpenAPIV3(t *testing.T) {
	t.Parallel()
	urls := hashedURLs(t)
	for root, file := range servedRoots() {
		t.Run(root, func(t *testing.T) {
			t.Parallel()
			served := parseDocument(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: urls[root]}, http.StatusOK).Raw)
			compareDocuments(t, served, upstreamDocument(t, "v3", file))
			if !strings.HasPrefix(served.OpenAPI, "3.0") {
				t.Errorf("OpenAPI version = %s, want 3.0.x", served.OpenAPI)
			}
		})
	}
}

func TestOpenAPIV2(t *testing.T) {
	t.Parallel()
	served := parseDocument(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v2"}, http.StatusOK).Raw)
	compareDocuments(t, served, upstreamDocument(t, "swagger.json"))
	if served.Swagger != "2.0" {
		t.Errorf("Swagger version = %s, want 2.0", served.Swagger)
	}
}

// compareDocuments compares the paths and schemas of the served kinds, and checks that Pinnace has no others.
func compareDocuments(t *testing.T, served, upstream document) {
	t.Helper()
	paths := served.servedPaths()
	if len(paths) == 0 {
		t.Fatal("the document has no paths for the served resources")
	}
	if diff := cmp.Diff(withoutCBOR(upstream.servedPaths()), any(paths)); diff != "" {
		t.Errorf("paths (-kube-apiserver +served):\n%.8000s", diff)
	}
	want, got := upstream.closure(t, upstream.servedPaths()), served.closure(t, paths)
	for name := range maps.Keys(want) {
		want[name], got[name] = withoutForeignKinds(want[name]), withoutForeignKinds(got[name])
		withoutEnums(got[name])
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("schemas (-kube-apiserver +served):\n%.8000s", diff)
	}
	if ts.External() {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(served.schemas())) {
		for _, kind := range kindsOf(served.schemas()[name]) {
			if !isKindOf(servedGroups, kind) {
				t.Errorf("%s names a kind that is not served: %v", name, kind)
			}
		}
	}
	all := map[string]any{}
	for path, item := range served.Paths {
		all[path] = served.inlined(item)
	}
	reachable := served.closure(t, all)
	for _, name := range slices.Sorted(maps.Keys(served.schemas())) {
		if _, ok := reachable[name]; !ok && !strings.HasPrefix(name, "io.k8s.apimachinery.pkg.apis.meta.v1.") {
			t.Errorf("no path refers to the schema %s", name)
		}
	}
}

// withoutCBOR removes the CBOR media types. kube-apiserver's checked-in documents were generated with CBORServingAndStorage
// enabled.
func withoutCBOR(part any) any {
	isCBOR := func(value any) bool {
		text, _ := value.(string)
		return strings.HasPrefix(text, "application/") && strings.Contains(text, "cbor")
	}
	switch part := part.(type) {
	case map[string]any:
		out := map[string]any{}
		for key, value := range part {
			if !isCBOR(key) {
				out[key] = withoutCBOR(value)
			}
		}
		return out
	case []any:
		out := []any{}
		for _, value := range part {
			if !isCBOR(value) {
				out = append(out, withoutCBOR(value))
			}
		}
		return out
	}
	return part
}

// inlined replaces references to shared parameters with their definitions.
func (d document) inlined(part any) any {
	switch part := part.(type) {
	case map[string]any:
		if name, ok := part["$ref"].(string); ok && strings.HasPrefix(name, "#/parameters/") {
			return d.inlined(d.Parameters[strings.TrimPrefix(name, "#/parameters/")])
		}
		out := map[string]any{}
		for key, value := range part {
			out[key] = d.inlined(value)
		}
		return out
	case []any:
		out := []any{}
		for _, value := range part {
			out = append(out, d.inlined(value))
		}
		return out
	}
	return part
}

// withoutEnums removes the enums that a server adds to its schemas. TestOpenAPIEnums covers them.
func withoutEnums(part any) {
	switch part := part.(type) {
	case map[string]any:
		if _, ok := part["enum"].([]any); ok {
			delete(part, "enum")
		}
		if text, ok := part["description"].(string); ok {
			part["description"], _, _ = strings.Cut(text, "\n\nPossible enum values:\n")
		}
		for _, value := range part {
			withoutEnums(value)
		}
	case []any:
		for _, value := range part {
			withoutEnums(value)
		}
	}
}

const kindsExtension = "x-kubernetes-group-version-kind"

func kindsOf(schema map[string]any) []any {
	kinds, _ := schema[kindsExtension].([]any)
	return kinds
}

// isKindOf reports whether a kind belongs to the served version of the core group or of one of the given groups.
func isKindOf(groups []string, kind any) bool {
	k, _ := kind.(map[string]any)
	group, ok := k["group"].(string)
	return ok && k["version"] == versionOf(group) && (group == "" || slices.Contains(groups, group))
}

// withoutForeignKinds removes the kinds of groups that Pinnace does not serve from a schema. This is needed for option types and
// watch events, which are registered in every group.
func withoutForeignKinds(schema map[string]any) map[string]any {
	kinds := kindsOf(schema)
	if len(kinds) == 0 {
		return schema
	}
	out := maps.Clone(schema)
	var kept []any
	for _, kind := range kinds {
		if isKindOf(upstreamGroups, kind) {
			kept = append(kept, kind)
		}
	}
	out[kindsExtension] = kept
	return out
}

// servedEnums lists the expected enum values by schema and property, without the prefix io.k8s.api.
var servedEnums = map[string]string{
	"apps.v1.DaemonSetUpdateStrategy.type":                       "OnDelete|RollingUpdate",
	"certificates.v1.CertificateSigningRequestSpec.usages.items": "any|cert sign|client auth|code signing|content commitment|crl sign|data encipherment|decipher only|digital signature|email protection|encipher only|ipsec end system|ipsec tunnel|ipsec user|key agreement|key encipherment|microsoft sgc|netscape sgc|ocsp signing|s/mime|server auth|signing|timestamping",
	"core.v1.AppArmorProfile.type":                               "Localhost|RuntimeDefault|Unconfined",
	"core.v1.AzureDiskVolumeSource.cachingMode":                  "None|ReadOnly|ReadWrite",
	"core.v1.AzureDiskVolumeSource.kind":                         "Dedicated|Managed|Shared",
	"core.v1.Container.imagePullPolicy":                          "Always|IfNotPresent|Never",
	"core.v1.Container.terminationMessagePolicy":                 "FallbackToLogsOnError|File",
	"core.v1.ContainerPort.protocol":                             "SCTP|TCP|UDP",
	"core.v1.EphemeralContainer.imagePullPolicy":                 "Always|IfNotPresent|Never",
	"core.v1.EphemeralContainer.terminationMessagePolicy":        "FallbackToLogsOnError|File",
	"core.v1.GRPCAction.mode":                                    "Plaintext|TLS",
	"core.v1.HTTPGetAction.protocol":                             "HTTP1|HTTP2",
	"core.v1.HTTPGetAction.scheme":                               "HTTP|HTTPS",
	"core.v1.HostPathVolumeSource.type":                          "|BlockDevice|CharDevice|Directory|DirectoryOrCreate|File|FileOrCreate|Socket",
	"core.v1.ImageVolumeSource.pullPolicy":                       "Always|IfNotPresent|Never",
	"core.v1.Lifecycle.stopSignal":                               "SIGABRT|SIGALRM|SIGBUS|SIGCHLD|SIGCLD|SIGCONT|SIGFPE|SIGHUP|SIGILL|SIGINT|SIGIO|SIGIOT|SIGKILL|SIGPIPE|SIGPOLL|SIGPROF|SIGPWR|SIGQUIT|SIGRTMAX|SIGRTMAX-1|SIGRTMAX-10|SIGRTMAX-11|SIGRTMAX-12|SIGRTMAX-13|SIGRTMAX-14|SIGRTMAX-2|SIGRTMAX-3|SIGRTMAX-4|SIGRTMAX-5|SIGRTMAX-6|SIGRTMAX-7|SIGRTMAX-8|SIGRTMAX-9|SIGRTMIN|SIGRTMIN+1|SIGRTMIN+10|SIGRTMIN+11|SIGRTMIN+12|SIGRTMIN+13|SIGRTMIN+14|SIGRTMIN+15|SIGRTMIN+2|SIGRTMIN+3|SIGRTMIN+4|SIGRTMIN+5|SIGRTMIN+6|SIGRTMIN+7|SIGRTMIN+8|SIGRTMIN+9|SIGSEGV|SIGSTKFLT|SIGSTOP|SIGSYS|SIGTERM|SIGTRAP|SIGTSTP|SIGTTIN|SIGTTOU|SIGURG|SIGUSR1|SIGUSR2|SIGVTALRM|SIGWINCH|SIGXCPU|SIGXFSZ",
	"core.v1.NamespaceStatus.phase":                              "Active|Terminating",
	"core.v1.NodeSelectorRequirement.operator":                   "DoesNotExist|Exists|Gt|In|Lt|NotIn",
	"core.v1.PersistentVolumeClaimSpec.accessModes.items":        "ReadOnlyMany|ReadWriteMany|ReadWriteOnce|ReadWriteOncePod",
	"core.v1.PersistentVolumeClaimSpec.volumeMode":               "Block|Filesystem",
	"core.v1.PodSecurityContext.fsGroupChangePolicy":             "Always|OnRootMismatch",
	"core.v1.PodSecurityContext.supplementalGroupsPolicy":        "Merge|Strict",
	"core.v1.PodSpec.dnsPolicy":                                  "ClusterFirst|ClusterFirstWithHostNet|Default|None",
	"core.v1.PodSpec.preemptionPolicy":                           "Never|PreemptLowerPriority",
	"core.v1.PodSpec.restartPolicy":                              "Always|Never|OnFailure",
	"core.v1.SeccompProfile.type":                                "Localhost|RuntimeDefault|Unconfined",
	"core.v1.SecurityContext.procMount":                          "Default|Unmasked",
	"core.v1.Toleration.effect":                                  "NoExecute|NoSchedule|PreferNoSchedule",
	"core.v1.Toleration.operator":                                "Equal|Exists|Gt|Lt",
	"core.v1.TopologySpreadConstraint.nodeAffinityPolicy":        "Honor|Ignore",
	"core.v1.TopologySpreadConstraint.nodeTaintsPolicy":          "Honor|Ignore",
	"core.v1.TopologySpreadConstraint.whenUnsatisfiable":         "DoNotSchedule|ScheduleAnyway",
	"core.v1.VolumeMount.mountPropagation":                       "Bidirectional|HostToContainer|None",
}

func TestOpenAPIEnums(t *testing.T) {
	t.Parallel()
	urls := hashedURLs(t)
	two := parseDocument(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/openapi/v2"}, http.StatusOK).Raw)
	threes := map[string]string{}
	for root := range servedRoots() {
		d := parseDocument(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: urls[root]}, http.StatusOK).Raw)
		maps.Copy(threes, d.enums(t))
	}
	for what, got := range map[string]map[string]string{"version 2": two.enums(t), "version 3": threes} {
		if diff := cmp.Diff(servedEnums, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
}

func (d document) enums(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	for name, schema := range d.closure(t, d.servedPaths()) {
		collectEnums(strings.TrimPrefix(name, "io.k8s.api."), schema, out)
	}
	return out
}

func collectEnums(path string, part any, out map[string]string) {
	schema, ok := part.(map[string]any)
	if !ok {
		return
	}
	if values, ok := schema["enum"].([]any); ok {
		var texts []string
		for _, value := range values {
			texts = append(texts, value.(string))
		}
		out[path] = strings.Join(texts, "|")
	}
	for key, value := range schema {
		if key == "properties" {
			collectEnums(path, value, out)
		} else {
			collectEnums(path+"."+key, value, out)
		}
	}
}

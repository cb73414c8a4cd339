// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type example struct {
	// stub is a valid object without a name.
	stub map[string]any
	// changes is a patch for the stub. It modifies every top-level field of the resource, including the status.
	changes map[string]any
	// writableResetFields lists, for each endpoint, the reset fields that a write can change anyway. For these fields,
	// kube-apiserver only prevents the writer from becoming an owner.
	writableResetFields map[string][]string
	// key is the etcd key of the object in the namespace "default", without the object's name.
	key string
	// storedAs is the storage version, or "" if it is the served version.
	storedAs string
	// needsDefaultNamespace is true if a field of the stub names the namespace "default", so the object must be created there.
	needsDefaultNamespace bool
	// needsSigner is true if the object cannot be created on the shared server, which runs no controllers.
	needsSigner bool
}

// examples has one row for each served resource; a resource without one fails the tests below.
func examples() map[string]example {
	template := map[string]any{
		"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
		"spec":     map[string]any{"containers": []any{map[string]any{"name": "c", "image": "img:1"}}},
	}
	role := func(key string) example {
		return example{
			stub: map[string]any{"rules": []any{map[string]any{"verbs": []any{"get"}, "apiGroups": []any{""}, "resources": []any{"pods"}}}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"rules":    []any{map[string]any{"verbs": []any{"list"}, "apiGroups": []any{""}, "resources": []any{"pods"}}},
			},
			key: key,
		}
	}
	binding := func(key string) example {
		return example{
			stub: map[string]any{"roleRef": map[string]any{"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "r"}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"subjects": []any{map[string]any{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "bound"}},
			},
			key: key,
		}
	}
	data := func(key string) example {
		return example{
			stub: map[string]any{"data": map[string]any{"a": "b25l"}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"data":     map[string]any{"a": "dHdv"},
			},
			key: key,
		}
	}
	return map[string]example{
		"configmaps": data("/registry/configmaps/default/x"),
		"secrets":    data("/registry/secrets/default/x"),
		"serviceaccounts": {
			stub: map[string]any{},
			changes: map[string]any{
				"metadata":                     map[string]any{"labels": map[string]any{"changed": "yes"}},
				"automountServiceAccountToken": false,
			},
			key: "/registry/serviceaccounts/default/x",
		},
		"daemonsets.apps": {
			stub: map[string]any{"spec": map[string]any{
				"selector": map[string]any{"matchLabels": map[string]any{"app": "x"}},
				"template": template,
			}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"minReadySeconds": 7},
				"status": map[string]any{
					"numberReady": 3, "currentNumberScheduled": 3, "desiredNumberScheduled": 3, "numberMisscheduled": 0,
					"conditions": []any{map[string]any{"type": "Odd", "status": "True"}},
				},
			},
			key: "/registry/daemonsets/default/x",
		},
		"controllerrevisions.apps": {
			stub:    map[string]any{"data": map[string]any{"a": "b"}, "revision": 1},
			changes: map[string]any{"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}}, "revision": 2},
			key:     "/registry/controllerrevisions/default/x",
		},
		"certificatesigningrequests.certificates.k8s.io": {
			stub: map[string]any{"spec": map[string]any{
				"request": gen.RobotRequest(), "signerName": "example.com/robot", "usages": []any{"client auth"},
			}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"signerName": "example.com/other", "usages": []any{"server auth"}},
				"status": map[string]any{
					"conditions":  []any{map[string]any{"type": "Odd", "status": "True"}},
					"certificate": gen.RobotCertificate(),
				},
			},
			writableResetFields: map[string][]string{"status": {"status.conditions"}},
			key:                 "/registry/certificatesigningrequests/x",
		},
		"clustertrustbundles.certificates.k8s.io": {
			stub: map[string]any{"spec": map[string]any{"trustBundle": string(gen.RobotAuthority())}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"trustBundle": "changed\n" + string(gen.RobotAuthority())},
			},
			key: "/registry/clustertrustbundles/x", storedAs: "certificates.k8s.io/v1beta1",
		},
		"roles.rbac.authorization.k8s.io":               role("/registry/roles/default/x"),
		"clusterroles.rbac.authorization.k8s.io":        role("/registry/clusterroles/x"),
		"rolebindings.rbac.authorization.k8s.io":        binding("/registry/rolebindings/default/x"),
		"clusterrolebindings.rbac.authorization.k8s.io": binding("/registry/clusterrolebindings/x"),
		"events": {
			stub: map[string]any{"involvedObject": map[string]any{"namespace": "default", "name": "x"}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"reason":   "Changed", "count": 2,
			},
			key: "/registry/events/default/x", needsDefaultNamespace: true,
		},
		"events.events.k8s.io": {
			stub: map[string]any{
				"regarding": map[string]any{"namespace": "default", "name": "x"}, "eventTime": "2026-01-02T03:04:05.000006Z", "type": "Normal",
				"action": "Test", "reason": "Tested", "reportingController": "example.com/test", "reportingInstance": "test",
			},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"series":   map[string]any{"count": 2, "lastObservedTime": "2026-01-02T03:04:06.000006Z"},
			},
			key: "/registry/events/default/y", storedAs: "v1", needsDefaultNamespace: true,
		},
		"leases.coordination.k8s.io": {
			stub: map[string]any{"spec": map[string]any{"holderIdentity": "x"}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"holderIdentity": "y"},
			},
			key: "/registry/leases/default/x",
		},
		"issuedcertificates.pki.pinnace.dev": {
			stub: map[string]any{"spec": map[string]any{"serialNumber": "01", "signerName": "example.com/x", "request": map[string]any{"name": "x"}}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"status":   map[string]any{"revocationReason": "superseded"},
			},
			key: "/registry/pki.pinnace.dev/issuedcertificates/x",
		},
		"certificaterevocations.pki.pinnace.dev": {
			stub:    map[string]any{"spec": map[string]any{"serialNumber": "01", "authority": "pinnace"}},
			changes: map[string]any{"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}}},
			key:     "/registry/pki.pinnace.dev/certificaterevocations/01.pinnace",
		},
		"certificateauthorities.pki.pinnace.dev": {
			stub: map[string]any{},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"publishFor": "1h0m0s"},
				"status":   map[string]any{"message": "odd"},
			},
			key: "/registry/pki.pinnace.dev/certificateauthorities/x",
		},
		"enrollmenttokens.pki.pinnace.dev": {
			stub: map[string]any{"spec": map[string]any{
				"secretHash": strings.Repeat("0", 64), "expirationTime": time.Now().Add(time.Hour).Format(time.RFC3339),
				"signerName": "pinnace.dev/client", "subject": "CN=x", "usages": []any{"client auth"},
			}},
			key: "/registry/pki.pinnace.dev/enrollmenttokens/x", needsSigner: true,
		},
		"acmecredentials.pki.pinnace.dev": {
			stub: map[string]any{"spec": map[string]any{
				"creatorKey": strings.Repeat("A", 43) + "=", "expirationTime": time.Now().Add(time.Hour).Format(time.RFC3339),
				"signerName": "pinnace.dev/serving", "names": []any{"x.test"},
			}},
			key: "/registry/pki.pinnace.dev/acmecredentials/x", needsSigner: true,
		},
		"acmeaccounts.pki.pinnace.dev": {
			stub: map[string]any{"spec": map[string]any{"credentialName": "x", "credentialUID": "x", "publicKey": "AAAA", "thumbprint": "x"}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"deactivated": true},
			},
			key: "/registry/pki.pinnace.dev/acmeaccounts/x",
		},
		"acmeorders.pki.pinnace.dev": {
			stub: map[string]any{"spec": map[string]any{"accountName": "x", "names": []any{"x.test"}}},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"status":   map[string]any{"deactivated": true},
			},
			key: "/registry/pki.pinnace.dev/acmeorders/x",
		},
		"namespaces": {
			stub: map[string]any{},
			changes: map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"changed": "yes"}},
				"spec":     map[string]any{"finalizers": []any{"kubernetes", "example.com/odd"}},
				"status":   map[string]any{"conditions": []any{map[string]any{"type": "Odd", "status": "True"}}},
			},
			key: "/registry/namespaces/x",
		},
	}
}

// servedGroups lists the served API groups other than the core group. upstreamGroups lists those that kube-apiserver also serves.
var servedGroups, upstreamGroups = namedGroups()

func namedGroups() (served, upstream []string) {
	for _, group := range builtingroups.Standalone() {
		if group.Name == "" {
			continue
		}
		served = append(served, group.Name)
		if scheme.Scheme.IsGroupRegistered(group.Name) {
			upstream = append(upstream, group.Name)
		}
	}
	return served, upstream
}

func versionOf(name string) string {
	for _, group := range builtingroups.Standalone() {
		if group.Name == name {
			return group.Version
		}
	}
	return ""
}

// subresourcesOf returns the subresources that a resource declares, plus the hand-written ones of CertificateAuthorities.
func subresourcesOf(r resource.Resource) []resource.Subresource {
	if r.Plural == "certificateauthorities" {
		return append(slices.Clone(r.Subresources), resource.Subresource{Name: "crl", Verbs: []string{"get"}},
			resource.Subresource{Name: "csr", Verbs: []string{"create"}}, resource.Subresource{Name: "import", Verbs: []string{"create"}})
	}
	return r.Subresources
}

type servedResource struct {
	resource.Resource
	group resource.Group
}

// name returns the qualified resource name, such as "daemonsets.apps".
func (s servedResource) name() string {
	return strings.TrimSuffix(s.Plural+"."+s.group.Name, ".")
}

func (s servedResource) path(namespace string) string {
	root := "/apis/" + s.group.Name
	if s.group.Name == "" {
		root = "/api"
	}
	path := root + "/" + s.group.Version
	if s.Namespaced {
		path += "/namespaces/" + namespace
	}
	return path + "/" + s.Plural
}

func (s servedResource) object(name string, body map[string]any) map[string]any {
	return mergePatched(body, map[string]any{
		"apiVersion": s.group.GroupVersion().String(), "kind": s.Kind, "metadata": map[string]any{"name": name},
	})
}

// everyResource runs a test function for each served resource, and passes it the resource's example.
func everyResource(t *testing.T, body func(*testing.T, servedResource, example)) {
	t.Helper()
	rows := examples()
	for _, group := range builtingroups.Standalone() {
		for _, r := range group.Resources {
			if !r.Stored() {
				continue // this resource stores no objects
			}
			s := servedResource{Resource: r, group: group.Group}
			row, ok := rows[s.name()]
			if !ok {
				t.Errorf("%s is served, but has no row in examples", s.name())
				continue
			}
			delete(rows, s.name())
			t.Run(s.name(), func(t *testing.T) { body(t, s, row) })
		}
	}
	for name := range rows {
		t.Errorf("%s has a row in examples, but is not served", name)
	}
}

// mergePatched returns a copy of the base object with the patch applied as a JSON merge patch.
func mergePatched(base, patch map[string]any) map[string]any {
	out := map[string]any{}
	maps.Copy(out, base)
	for key, value := range patch {
		inner, ok := value.(map[string]any)
		if old, was := out[key].(map[string]any); ok && was {
			out[key] = mergePatched(old, inner)
			continue
		}
		out[key] = value
	}
	return out
}

func TestResourceStorage(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server over an etcd that it can read")
	etcd := ts.StartEtcd(t)
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--etcd-servers=" + etcd.Endpoints()[0], "--controllers="}})
	keys := []string{"/registry/rollback.pinnace.dev/clock", "/registry/rollback.pinnace.dev/last-startup"} // reveal a wrong clock and a restore
	everyResource(t, func(t *testing.T, s servedResource, row example) {
		etcd, config := etcd, config
		if row.needsSigner {
			etcd = ts.StartEtcd(t)
			config = ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--etcd-servers=" + etcd.Endpoints()[0]}})
		} else {
			keys = append(keys, row.key)
		}
		ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: s.path("default"), Body: s.object(path.Base(row.key), row.stub)})
		checkStored(t, etcd, config, s, row)
	})
	// Check for unexpected etcd keys, which could confuse a kube-apiserver that shares this etcd.
	all, err := etcd.Get(t.Context(), "/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	require.NoError(t, err)
	var got []string
	for _, kv := range all.Kvs {
		if marker, isMarker := rollback.ParseMarker(string(kv.Key)); isMarker {
			kv.Key = []byte(rollback.Marker{Object: marker.Object, From: marker.From, To: "VERSION"}.Key())
		}
		if !strings.HasPrefix(string(kv.Key), "/registry/keyrings.pinnace.dev/") { // replicas share their CAs under this prefix
			got = append(got, string(kv.Key))
		}
	}
	keys = append(keys, "/registry/pki.pinnace.dev/acmemarkers/acmeaccounts:x::VERSION")
	for _, name := range controllers.SystemNamespaces() {
		keys = append(keys, "/registry/namespaces/"+name)
	}
	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	for _, role := range policy.ClusterRoles {
		keys = append(keys, "/registry/clusterroles/"+role.Name)
	}
	for _, binding := range policy.ClusterRoleBindings {
		keys = append(keys, "/registry/clusterrolebindings/"+binding.Name)
	}
	slices.Sort(keys)
	if diff := cmp.Diff(keys, got); diff != "" {
		t.Errorf("keys in etcd (-want +got):\n%s", diff)
	}
}

// checkStored checks that an example is readable and is stored under its key in kube-apiserver's protobuf envelope, or as JSON if
// it has no protobuf form.
func checkStored(t *testing.T, etcd *clientv3.Client, config *rest.Config, s servedResource, row example) {
	t.Helper()
	key := row.key
	stored, err := etcd.Get(t.Context(), key)
	require.NoError(t, err)
	if len(stored.Kvs) != 1 {
		t.Fatalf("nothing is stored under %s", key)
	}
	want := runtime.TypeMeta{APIVersion: ts.OrDefault(row.storedAs, s.group.GroupVersion().String()), Kind: s.Kind}
	if diff := cmp.Diff(want, storedType(t, s, stored.Kvs[0].Value)); diff != "" {
		t.Errorf("type of what is stored under %s (-want +got):\n%s", key, diff)
	}
	read := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: s.path("default") + "/" + path.Base(key)})
	if got, want := read.Text("metadata.resourceVersion"), fmt.Sprint(stored.Kvs[0].ModRevision); got != want {
		t.Errorf("resourceVersion is %s, want the revision of the key, %s", got, want)
	}
}

func storedType(t *testing.T, s servedResource, value []byte) runtime.TypeMeta {
	t.Helper()
	if !s.Protobuf() {
		var named runtime.TypeMeta
		if err := json.Unmarshal(value, &named); err != nil {
			t.Fatalf("%s is not stored as JSON: %v: %q", s.name(), err, value)
		}
		return named
	}
	envelope, ok := bytes.CutPrefix(value, []byte("k8s\x00"))
	if !ok {
		t.Fatalf("%s is not stored as protobuf: %q", s.name(), value)
	}
	var unknown runtime.Unknown
	if err := unknown.Unmarshal(envelope); err != nil {
		t.Fatalf("%s is stored without an envelope: %v", s.name(), err)
	}
	return unknown.TypeMeta
}

func TestResourceDiscovery(t *testing.T) {
	t.Parallel()
	everyResource(t, func(t *testing.T, s servedResource, _ example) {
		root := strings.TrimSuffix(s.path("x"), "/"+s.Plural)
		root = strings.TrimSuffix(root, "/namespaces/x")
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: root})
		got := map[string]any{}
		for i := range list.Field("resources").([]any) {
			name := list.Text(fmt.Sprintf("resources.%d.name", i))
			if name == s.Plural || strings.HasPrefix(name, s.Plural+"/") {
				got[name] = list.Field(fmt.Sprintf("resources.%d.verbs", i))
			}
		}
		want := map[string]any{s.Plural: asAny(s.Verbs)}
		for _, sub := range subresourcesOf(s.Resource) {
			want[s.Plural+"/"+sub.Name] = asAny(sub.Verbs)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("endpoints and verbs (-declared +discovered):\n%s", diff)
		}
	})
}

func TestResourceResetFields(t *testing.T) {
	t.Parallel()
	namespace := ts.NewNamespace(t)
	everyResource(t, func(t *testing.T, s servedResource, row example) {
		if row.needsSigner && len(s.ResetFields)+len(s.Subresources) == 0 {
			t.Skip("not applicable: the resource declares no reset fields")
		}
		endpoints := append([]resource.Subresource{{Verbs: s.Verbs, ResetFields: s.ResetFields}}, s.Subresources...)
		for _, endpoint := range endpoints {
			t.Run(ts.OrDefault(endpoint.Name, "main"), func(t *testing.T) {
				checkReset(t, resetCase{servedResource: s, example: row, endpoint: endpoint, namespace: namespace})
			})
		}
	})
}

type resetCase struct {
	servedResource
	example
	endpoint  resource.Subresource
	namespace string
}

// checkReset writes every field of an object through one endpoint. The endpoint's reset fields must keep their values, and the
// writer must not own them.
func checkReset(t *testing.T, c resetCase) {
	t.Helper()
	name := ts.UniqueName("reset")
	if c.needsDefaultNamespace {
		c.namespace = "default"
	}
	if c.Plural == "certificaterevocations" { // use a unique serial number, because each can be revoked only once
		c.stub = mergePatched(c.stub, map[string]any{"spec": map[string]any{"serialNumber": fmt.Sprintf("%x", name)}})
	}
	before := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: c.path(c.namespace), Body: c.servedResource.object(name, c.stub)})
	name = before.Text("metadata.name")
	object := c.path(c.namespace) + "/" + name
	write := ts.Request{
		Method: http.MethodPatch, ContentType: ts.ApplyPatch,
		Path: strings.TrimSuffix(object+"/"+c.endpoint.Name, "/") + "?fieldManager=writer&force=true",
		Body: mergePatched(c.servedResource.object(name, c.stub), c.changes),
	}
	if !slices.Contains(c.endpoint.Verbs, "patch") {
		write.Method, write.ContentType = http.MethodPut, ts.ContentJSON
		write.Path = strings.Replace(write.Path, "&force=true", "", 1)
		write.Body = mergePatched(before.Object, c.changes)
	}
	ts.MustSend(t, write)
	after := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: object})

	// In pki.pinnace.dev, /status ignores metadata, so look for the change in the status instead of in the labels.
	changedStatus := c.endpoint.Name == "status" && c.group.Name == "pki.pinnace.dev" && cmp.Equal(after.Field("status"), c.changes["status"])
	if after.Text("metadata.labels.changed") != "yes" && !changedStatus {
		t.Errorf("the write had no effect: %s", after.Raw)
	}
	owned := ownedBy(t, after, "writer")
	for _, path := range c.endpoint.ResetFields {
		compared := path
		if path == "metadata" { // compare only the labels, because the server itself changes other metadata fields
			compared = "metadata.labels"
		}
		if diff := cmp.Diff(before.Field(compared), after.Field(compared)); diff != "" && !slices.Contains(c.writableResetFields[c.endpoint.Name], path) {
			t.Errorf("%s is reset by the endpoint, but has changed (-before +after):\n%s", path, diff)
		}
		var steps []any
		for step := range strings.SplitSeq(path, ".") {
			steps = append(steps, step)
		}
		reset := fieldpath.NewSet(fieldpath.MakePathOrDie(steps...))
		if left := owned.Difference(owned.RecursiveDifference(reset)); !left.Empty() {
			t.Errorf("%s is reset by the endpoint, but the writer owns %s", path, left)
		}
	}
}

func ownedBy(t *testing.T, a ts.Response, manager string) *fieldpath.Set {
	t.Helper()
	owned := fieldpath.NewSet()
	entries, _ := a.Field("metadata.managedFields").([]any)
	for _, entry := range entries {
		entry := entry.(map[string]any)
		if entry["manager"] != manager {
			continue
		}
		data, err := json.Marshal(entry["fieldsV1"])
		require.NoError(t, err)
		set := fieldpath.NewSet()
		require.NoError(t, set.FromJSON(bytes.NewReader(data)))
		owned = owned.Union(set)
	}
	return owned
}

func asAny(values []string) any {
	out := make([]any, 0, len(values))
	for _, value := range values {
		out = append(out, value)
	}
	return out
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

const (
	enableCustomResources = "--enable-custom-resources"
	definitionsPath       = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
)

// widgets is the CRD widgets.<group> on one server.
type widgets struct {
	config *rest.Config
	group  string
}

func (w widgets) definitionPath() string { return definitionsPath + "/widgets." + w.group }

func (w widgets) path() string { return "/apis/" + w.group + "/v1/namespaces/default/widgets" }

func (w widgets) definition(t *testing.T) map[string]any {
	t.Helper()
	return ts.FromYAML(t, fmt.Sprintf(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.%[1]s}
spec:
  group: %[1]s
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: integer, description: The size of a widget., x-kubernetes-validations: [{rule: self < 10}]}
              text: {type: string}
              set: {type: array, items: {type: string}, x-kubernetes-list-type: set}
              atomic: {type: array, items: {type: object, properties: {a: {type: string}}}}
              numbers: {type: array, items: {type: integer, minimum: 0, x-kubernetes-validations: [{rule: self < 10}]}, maxItems: 100000}
              defaulted: {type: array, items: {type: object, required: [a], properties: {a: {type: string, default: x}}}}
              free: {type: object, x-kubernetes-preserve-unknown-fields: true}
`, w.group))
}

func (w widgets) object(name string, spec map[string]any) map[string]any {
	return map[string]any{"apiVersion": w.group + "/v1", "kind": "Widget", "metadata": map[string]any{"name": name}, "spec": spec}
}

func (w widgets) send(t *testing.T, method, path string, body any) ts.Response {
	t.Helper()
	return ts.Send(t, ts.Request{Config: w.config, Method: method, Path: path, Body: body})
}

func (w widgets) patch(t *testing.T, contentType, path string, body any) ts.Response {
	t.Helper()
	return ts.Send(t, ts.Request{Config: w.config, Method: http.MethodPatch, ContentType: contentType, Path: path, Body: body})
}

func (w widgets) await(t *testing.T, path string, code int) {
	t.Helper()
	require.Eventually(t, func() error { return ts.DiffError(code, getFrom(t, w.config, path).Code) })
}

// install creates the CRD and waits until it is in discovery.
func (w widgets) install(t *testing.T, changes ...ts.Mutation) widgets {
	t.Helper()
	ts.WantCode(t, w.send(t, http.MethodPost, definitionsPath, ts.Mutate(t, w.definition(t), changes...)), http.StatusCreated)
	w.await(t, "/apis/"+w.group+"/v1", http.StatusOK)
	return w
}

func wantText(t *testing.T, resp ts.Response, code int, text string) {
	t.Helper()
	if resp.Code != code || !bytes.Contains(resp.Raw, []byte(text)) {
		t.Errorf("got %d %.300s, want %d with %q", resp.Code, resp.Raw, code, text)
	}
}

// The parity suite compares the rest of the API with kube-apiserver.
func TestCustomResources(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test runs its own server")
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{enableCustomResources, "--controllers=", "--audit-log-path=" + auditLog}})
	for name, test := range map[string]func(*testing.T, widgets){
		"discovery":   testCustomDiscovery,
		"established": testEstablishedTime,
		"conversion":  testConversionWebhook,
		"limits":      testCustomLimits,
		"errors":      testCustomErrorLimit,
		"names":       testBuiltinNames,
		"reserved":    testReservedGroups,
		"filters":     func(t *testing.T, w widgets) { testCustomFilters(t, w, auditLog) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, widgets{config, name + ".example.com"})
		})
	}
}

func testCustomDiscovery(t *testing.T, w widgets) {
	const (
		description = "The size of a widget."
		v3          = "/openapi/v3/apis/discovery.example.com/v1"
	)
	wantGroups := func(listed bool) {
		t.Helper()
		for _, legacy := range []bool{false, true} {
			client := discovery.NewDiscoveryClientForConfigOrDie(w.config)
			client.UseLegacyDiscovery = legacy
			require.Eventually(t, func() error {
				list, err := client.ServerGroups()
				if err != nil {
					return err
				}
				var names []string
				for _, group := range list.Groups {
					names = append(names, group.Name)
				}
				// A short resource name resolves to the first group that has it, so the groups of CRDs must come last.
				at := func(name string) int { return slices.Index(names, name) }
				if extensions, pki := at("apiextensions.k8s.io"), at("pki.pinnace.dev"); extensions < 0 || extensions > pki || listed != (at(w.group) > pki) {
					return fmt.Errorf("legacy %t: got the groups %q", legacy, names)
				}
				return nil
			})
		}
	}
	wantText(t, getFrom(t, w.config, "/openapi/v2"), http.StatusOK, "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps")
	wantText(t, getFrom(t, w.config, "/openapi/v3/apis/apiextensions.k8s.io/v1"), http.StatusOK, `"kind":"CustomResourceDefinition"`)
	wantText(t, getFrom(t, w.config, "/openapi/v3/apis/apps/v1"), http.StatusOK, `"kind":"DaemonSet"`)

	w.install(t)
	wantGroups(true)
	wantText(t, getFrom(t, w.config, v3), http.StatusOK, description)
	v2 := getFrom(t, w.config, "/openapi/v2")
	wantText(t, v2, http.StatusOK, "com.example.discovery.v1.Widget")
	if bytes.Contains(v2.Raw, []byte(`_v2":`)) {
		t.Error("merging the CRD into OpenAPI v2 duplicated a shared definition")
	}

	ts.WantCode(t, w.patch(t, ts.JSONPatch, w.definitionPath(), `[{"op": "add", "path": "/spec/versions/0/schema/openAPIV3Schema/description", "value": "Changed."}]`), http.StatusOK)
	require.Until(t, "the changed schema is published", func() bool { return bytes.Contains(getFrom(t, w.config, v3).Raw, []byte("Changed.")) })

	ts.WantCode(t, w.send(t, http.MethodDelete, w.definitionPath(), nil), http.StatusOK)
	wantGroups(false)
	ts.WantCode(t, getFrom(t, w.config, v3), http.StatusNotFound)
	if bytes.Contains(getFrom(t, w.config, "/openapi/v2").Raw, []byte(w.group)) {
		t.Error("OpenAPI v2 still has the deleted CRD")
	}
}

// The server works with an earlier Established time to avoid upstream's delay. That time must never be stored.
func testEstablishedTime(t *testing.T, w widgets) {
	w.install(t)
	established := func() (at string) {
		conditions, _ := getFrom(t, w.config, w.definitionPath()).Field("status.conditions").([]any)
		for _, condition := range conditions {
			if c := condition.(map[string]any); c["type"] == "Established" {
				at = c["lastTransitionTime"].(string)
			}
		}
		return at
	}
	before := established()
	if created := getFrom(t, w.config, w.definitionPath()).Text("metadata.creationTimestamp"); before < created {
		t.Errorf("established at %q, before the creation at %q", before, created)
	}
	// The finalizer controller writes the status from its cached copy, and the remaining finalizer keeps the result readable.
	ts.WantCode(t, w.patch(t, ts.MergePatch, w.definitionPath(), `{"metadata": {"finalizers": ["example.com/keep"]}}`), http.StatusOK)
	ts.WantCode(t, w.send(t, http.MethodDelete, w.definitionPath(), nil), http.StatusOK)
	require.Until(t, "the instances are deleted", func() bool {
		return bytes.Contains(getFrom(t, w.config, w.definitionPath()).Raw, []byte("InstanceDeletionCompleted"))
	})
	if after := established(); after != before {
		t.Errorf("the Established time changed from %s to %s", before, after)
	}
}

func testConversionWebhook(t *testing.T, w widgets) {
	webhook := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		var review apiextensionsv1.ConversionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil || r.Header.Get("Authorization") != "" {
			t.Errorf("the webhook got the error %v and the headers %v", err, r.Header)
			return
		}
		review.Response = &apiextensionsv1.ConversionResponse{UID: review.Request.UID, ConvertedObjects: review.Request.Objects}
		review.Response.Result.Status = "Success"
		for i, object := range review.Request.Objects {
			converted := bytes.Replace(object.Raw, []byte(w.group+"/v1"), []byte(review.Request.DesiredAPIVersion), 1)
			review.Response.ConvertedObjects[i].Raw = bytes.Replace(converted, []byte("original"), []byte("converted"), 1)
		}
		out.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(out).Encode(review)
	}))
	t.Cleanup(webhook.Close)
	w.install(t, func(_ *testing.T, crd map[string]any) {
		spec := ts.NestedMap(t, crd, "spec")
		v2 := ts.Clone(spec["versions"].([]any)[0].(map[string]any))
		v2["name"], v2["storage"] = "v2", false
		spec["versions"] = append(spec["versions"].([]any), v2)
		spec["conversion"] = map[string]any{"strategy": "Webhook", "webhook": map[string]any{
			"conversionReviewVersions": []string{"v1"},
			"clientConfig":             map[string]any{"url": webhook.URL, "caBundle": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: webhook.Certificate().Raw})},
		}}
	})
	ts.WantCode(t, w.send(t, http.MethodPost, w.path(), w.object("a", map[string]any{"text": "original"})), http.StatusCreated)
	wantText(t, getFrom(t, w.config, strings.Replace(w.path(), "/v1/", "/v2/", 1)+"/a"), http.StatusOK, `"text":"converted"`)
}

func testCustomLimits(t *testing.T, w widgets) {
	w.install(t)
	var names []string
	var items []map[string]string
	for i := range patch.MaxKeyed + 1 {
		names, items = append(names, fmt.Sprint(i)), append(items, map[string]string{})
	}
	path, tooMany := w.path()+"/a", map[string]any{"set": names}
	created := w.send(t, http.MethodPost, w.path(), w.object("a", map[string]any{"size": 1}))
	ts.WantCode(t, created, http.StatusCreated)
	replacement := w.object("a", tooMany)
	replacement["metadata"] = created.Field("metadata")
	nested := `{"spec": {"free": ` + strings.Repeat(`{"a": `, 5000) + "1" + strings.Repeat("}", 5002)
	for name, resp := range map[string]ts.Response{
		"create":          w.send(t, http.MethodPost, w.path(), w.object("b", tooMany)),
		"update":          w.send(t, http.MethodPut, path, replacement),
		"dry-run update":  w.send(t, http.MethodPut, path+"?dryRun=All", replacement),
		"apply":           w.patch(t, ts.ApplyPatch, path+"?fieldManager=test", w.object("a", tooMany)),
		"apply to create": w.patch(t, ts.ApplyPatch, w.path()+"/b?fieldManager=test", w.object("b", tooMany)),
		"merge patch":     w.patch(t, ts.MergePatch, path, map[string]any{"spec": tooMany}),
		"JSON patch":      w.patch(t, ts.JSONPatch, path, []any{map[string]any{"op": "add", "path": "/spec/set", "value": names}}),
		"nested patch":    w.patch(t, ts.MergePatch, path, nested),
		"patch of a CRD":  w.patch(t, ts.MergePatch, w.definitionPath(), nested),
		"body size":       w.send(t, http.MethodPost, w.path(), w.object("b", map[string]any{"text": strings.Repeat("a", 3<<20)})),
	} {
		if resp.Code != http.StatusRequestEntityTooLarge {
			t.Errorf("%s: got %d %.200s, want 413", name, resp.Code, resp.Raw)
		}
	}
	ts.WantUnchanged(t, created, getFrom(t, w.config, path))
	// The schema makes this list atomic, so it has no limit.
	ts.WantCode(t, w.patch(t, ts.ApplyPatch, path+"?fieldManager=test", w.object("a", map[string]any{"atomic": items})), http.StatusOK)
	wantText(t, getFrom(t, w.config, w.path()+"?shardSelector=x"), http.StatusBadRequest, "invalid shard selector")
}

func testCustomErrorLimit(t *testing.T, w widgets) {
	w.install(t)
	const count = strategy.MaxErrors + 100
	numbers := func(value int) map[string]any { return map[string]any{"numbers": slices.Repeat([]int{value}, count)} }
	valid := numbers(1)
	valid["defaulted"] = slices.Repeat([]struct{}{{}}, count)
	ts.WantCode(t, w.send(t, http.MethodPost, w.path(), w.object("a", valid)), http.StatusCreated)
	for name, resp := range map[string]ts.Response{
		"create against the schema": w.send(t, http.MethodPost, w.path(), w.object("b", numbers(-1))),
		"patch against a rule":      w.patch(t, ts.MergePatch, w.path()+"/a", map[string]any{"spec": numbers(10)}),
	} {
		causes, _ := resp.Field("details.causes").([]any)
		if resp.Code != http.StatusUnprocessableEntity || len(causes) != strategy.MaxErrors || !strings.Contains(resp.Text("message"), "is invalid: spec.numbers[0]: ") {
			t.Errorf("%s: got %d with %d causes: %.300s", name, resp.Code, len(causes), resp.Raw)
		}
	}

	// A stricter schema must not keep the stored object from being changed.
	const items = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/numbers/items"
	ts.WantCode(t, w.patch(t, ts.JSONPatch, w.definitionPath(), `[{"op": "replace", "path": "`+items+`/minimum", "value": 2}]`), http.StatusOK)
	require.Until(t, "the new schema applies", func() bool {
		return w.send(t, http.MethodPost, w.path()+"?dryRun=All", w.object("b", map[string]any{"numbers": []int{1}})).Code == http.StatusUnprocessableEntity
	})
	ts.WantCode(t, w.patch(t, ts.MergePatch, w.path()+"/a", `{"spec": {"size": 2}}`), http.StatusOK)
}

// Admission plugins must not take a custom resource for the built-in resource of the same name.
func testBuiltinNames(t *testing.T, w widgets) {
	for _, plural := range []string{"certificatesigningrequests", "clustertrustbundles"} {
		w := widgets{w.config, plural + "." + w.group}
		w.install(t, ts.Metadata(`{name: `+plural+"."+w.group+`}`), ts.Spec(`{names: {plural: `+plural+`}}`))
		ts.WantCode(t, w.send(t, http.MethodPost, strings.TrimSuffix(w.path(), "widgets")+plural, w.object("a", nil)), http.StatusCreated)
	}
	// The plugins still check the built-in resources.
	namespace := `{"metadata": {"name": "a", "labels": {"pod-security.kubernetes.io/enforce": "unknown"}}}`
	wantText(t, w.send(t, http.MethodPost, "/api/v1/namespaces", namespace), http.StatusUnprocessableEntity, "must be one of privileged")
}

func testReservedGroups(t *testing.T, w widgets) {
	for _, group := range []string{"pki.pinnace.dev", "keyrings.pinnace.dev", "certificates.pinnace.dev", "certificates.k8s.io", "apiextensions.k8s.io"} {
		crd := ts.Mutate(t, widgets{group: group}.definition(t), ts.Metadata(`{annotations: {api-approved.kubernetes.io: unapproved}}`))
		wantText(t, w.send(t, http.MethodPost, definitionsPath, crd), http.StatusUnprocessableEntity, "is built into this server")
		wantText(t, w.patch(t, ts.ApplyPatch, definitionsPath+"/widgets."+group+"?fieldManager=test", crd), http.StatusUnprocessableEntity, "is built into this server")
	}
}

func testCustomFilters(t *testing.T, w widgets, auditLog string) {
	w.install(t)
	// This watch creates the storage, and must wait for the watch cache instead of getting 429.
	watch := ts.StartWatch(t, ts.Request{Config: w.config, Method: http.MethodGet, Path: w.path() + "?watch=1"})
	created := w.send(t, http.MethodPost, w.path(), w.object("a", map[string]any{"size": 1}))
	ts.WantCode(t, created, http.StatusCreated)
	if name := watch.Next(t).Text("metadata.name"); name != "a" {
		t.Errorf("the watch got an event for %q", name)
	}
	wantText(t, w.send(t, http.MethodPost, w.path(), w.object("b", map[string]any{"size": 10})), http.StatusUnprocessableEntity, "failed rule")
	wantText(t, w.send(t, http.MethodPost, strings.Replace(w.path(), "default", "missing", 1), w.object("b", nil)), http.StatusNotFound, `namespaces \"missing\" not found`)

	denied := ts.Send(t, ts.Request{Config: w.config, Method: http.MethodGet, Path: w.path(), Header: http.Header{"Impersonate-User": {"ada"}}})
	ts.WantCode(t, denied, http.StatusForbidden)
	if level := denied.Header.Get("X-Kubernetes-PF-PriorityLevel-UID"); level != "lists" {
		t.Errorf("a list had the priority level %q", level)
	}
	require.Until(t, "the create is in the audit log", func() bool {
		content, _ := os.ReadFile(auditLog)
		return bytes.Contains(content, []byte(created.Header.Get("Audit-Id")))
	})
}

func TestCustomResourcesSurviveDisablingAndRestore(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test runs its own server")
	dir, restored := t.TempDir(), filepath.Join(t.TempDir(), "restored")
	with := func(dir string, use func(widgets), args ...string) {
		t.Helper()
		environment := &envtest.Environment{DataDir: dir, Args: args}
		config, err := environment.Start(t.Context())
		require.NoError(t, err)
		defer func() { require.NoError(t, environment.Stop(t.Context())) }()
		use(widgets{config, "example.com"})
	}
	var created ts.Response
	with(dir, func(w widgets) {
		created = w.install(t).send(t, http.MethodPost, w.path(), w.object("a", map[string]any{"size": 1}))
		ts.WantCode(t, created, http.StatusCreated)
	}, enableCustomResources)
	with(dir, func(w widgets) {
		for _, path := range []string{definitionsPath, w.path(), "/apis/example.com", "/openapi/v3/apis/apiextensions.k8s.io/v1"} {
			ts.WantCode(t, getFrom(t, w.config, path), http.StatusNotFound)
		}
		for _, path := range []string{"/", "/apis", "/openapi/v2", "/readyz?verbose"} {
			if bytes.Contains(getFrom(t, w.config, path).Raw, []byte("apiextensions")) {
				t.Errorf("%s mentions apiextensions", path)
			}
		}
	}, enableCustomResources+"=false")
	archive, _ := runOnDataDir(t, dir, nil, "backup", "-")
	runOnDataDir(t, restored, archive, "restore", "-")
	with(restored, func(w widgets) {
		// A server that is ready serves its stored CRDs.
		ts.WantCode(t, getFrom(t, w.config, "/apis/example.com/v1"), http.StatusOK)
		ts.WantUnchanged(t, created, getFrom(t, w.config, w.path()+"/a"))
	}, enableCustomResources)
}

func TestCustomResourcesInExternalEtcd(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts a server over an etcd that it can read")
	const (
		definitionsKey = "/registry/apiextensions.k8s.io/customresourcedefinitions/"
		authorityKey   = "/registry/keyrings.pinnace.dev/widgets/a"
	)
	etcd, file := ts.StartEtcd(t), filepath.Join(t.TempDir(), "encryption.yaml")
	ts.WriteFile(t, file, strings.Replace(encryption(keys("aesgcm", "a", firstSecret)), "certificatesigningrequests.certificates.k8s.io", "widgets.example.com", 1))
	// Store an established CRD whose objects would share their keys with the server's own data. The API rejects such a CRD.
	reserved := widgets{group: "keyrings.pinnace.dev"}
	now := time.Now().UTC().Format(time.RFC3339)
	stored, err := json.Marshal(ts.Mutate(t, reserved.definition(t), ts.Metadata(`{uid: "1"}`), ts.Spec(`{scope: Cluster}`), ts.Merge(`
status:
  acceptedNames: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  storedVersions: [v1]
  conditions: [{type: NamesAccepted, status: "True"}, {type: Established, status: "True", lastTransitionTime: "`+now+`"}]`)))
	require.NoError(t, err)
	own, err := json.Marshal(reserved.object("a", nil))
	require.NoError(t, err)
	for key, value := range map[string][]byte{definitionsKey + "widgets." + reserved.group: stored, authorityKey: own} {
		_, err := etcd.Put(t.Context(), key, string(value))
		require.NoError(t, err)
	}
	valueOf := func(key string) string {
		found, err := etcd.Get(t.Context(), key)
		require.NoError(t, err)
		if found.Count == 0 {
			return ""
		}
		return string(found.Kvs[0].Value)
	}
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{
		enableCustomResources, "--controllers=", "--etcd-servers=" + etcd.Endpoints()[0], "--encryption-provider-config=" + file,
	}})

	w := widgets{config, "example.com"}.install(t)
	ts.WantCode(t, w.send(t, http.MethodPost, w.path(), w.object("a", map[string]any{"text": "private"})), http.StatusCreated)
	wantText(t, getFrom(t, config, w.path()), http.StatusOK, "private")
	if value := valueOf("/registry/example.com/widgets/default/a"); !strings.HasPrefix(value, "k8s:enc:aesgcm:v1:a:") || strings.Contains(value, "private") {
		t.Errorf("the custom resource is stored as %q", value)
	}

	reserved.config = config
	for _, path := range []string{"/apis/keyrings.pinnace.dev", "/apis/keyrings.pinnace.dev/v1/widgets"} {
		ts.WantCode(t, getFrom(t, config, path), http.StatusNotFound)
	}
	ts.WantCode(t, reserved.send(t, http.MethodDelete, reserved.definitionPath(), nil), http.StatusOK)
	reserved.await(t, reserved.definitionPath(), http.StatusNotFound)
	if value := valueOf(authorityKey); value != string(own) {
		t.Errorf("deleting the CRD changed the server's own key to %q", value)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	// widgets is the prefix of the name of each test's CRD.
	widgets        = "widgets."
	contentFailure = "NamespaceDeletionContentFailure"
)

func startWith(t *testing.T, dataDir string, args ...string) (config *rest.Config, stop func()) {
	t.Helper()
	server := &envtest.Environment{DataDir: dataDir, Args: args, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
	config, err := server.Start(t.Context())
	require.NoError(t, err)
	return config, func() {
		if err := server.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	}
}

func (g *graph) definitions() dynamic.ResourceInterface {
	return g.client.Resource(schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"})
}

// widgetKind returns the name of the graph's CRD.
func (g *graph) widgetKind() string { return widgets + g.here + ".example.com" }

// defineWidgets creates the graph's CRD, which serves v1 and v2 and stores v1. It returns the name.
func (g *graph) defineWidgets() string {
	g.Helper()
	const anything = "schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}"
	_, err := g.definitions().Create(g.Context(), parse(g.T, fmt.Sprintf(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
		metadata: {name: %s}, spec: {group: %s.example.com, scope: Namespaced, names: {plural: widgets, kind: Widget},
		versions: [{name: v1, served: true, storage: true, %[3]s}, {name: v2, served: true, storage: false, %[3]s}]}}`,
		g.widgetKind(), g.here, anything)), metav1.CreateOptions{})
	require.NoError(g, err)
	require.Eventually(g.T, func() error {
		_, err := g.widgetsIn("v1").List(g.Context(), metav1.ListOptions{})
		return err
	})
	return g.widgetKind()
}

func (g *graph) widgetsIn(version string) dynamic.ResourceInterface {
	return g.client.Resource(schema.GroupVersionResource{Group: g.here + ".example.com", Version: version, Resource: "widgets"}).Namespace(g.here)
}

// redefine replaces values in the CRD. The arguments are pairs of a JSON pointer and a value.
func (g *graph) redefine(pairs ...any) {
	g.Helper()
	var operations []map[string]any
	for i := 0; i < len(pairs); i += 2 {
		operations = append(operations, map[string]any{"op": "add", "path": pairs[i], "value": pairs[i+1]})
	}
	patch, err := json.Marshal(operations)
	require.NoError(g, err)
	_, err = g.definitions().Patch(g.Context(), g.widgetKind(), types.JSONPatchType, patch, metav1.PatchOptions{})
	require.NoError(g, err)
}

// serve sets which versions are served, and waits until that takes effect.
func (g *graph) serve(v1, v2 bool) {
	g.Helper()
	g.redefine("/spec/versions/0/served", v1, "/spec/versions/1/served", v2)
	g.awaitServed(v1, v2)
}

func (g *graph) awaitServed(v1, v2 bool) {
	g.Helper()
	for version, want := range map[string]bool{"v1": v1, "v2": v2} {
		require.Until(g.T, "the change of "+version, func() bool {
			_, err := g.widgetsIn(version).List(g.Context(), metav1.ListOptions{Limit: 1})
			return (want && err == nil) || (!want && apierrors.IsNotFound(err))
		})
	}
}

func (g *graph) deleteDefinition() {
	g.Helper()
	require.NoError(g, g.definitions().Delete(g.Context(), g.widgetKind(), metav1.DeleteOptions{}))
}

// recheck makes the collector process an object again, by changing its owner reference.
func (g *graph) recheck(name, ownerName string) {
	setOwners(name, owner{name: ownerName, modify: func(r *metav1.OwnerReference) { r.Controller = new(true) }})(g)
}

// startWebhook starts an HTTPS server and returns its clientConfig.
func startWebhook(t *testing.T, handler http.HandlerFunc) map[string]any {
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return map[string]any{"url": server.URL, "caBundle": base64.StdEncoding.EncodeToString(certificate)}
}

func TestCustomResources(t *testing.T) {
	t.Parallel()
	config, stop := startWith(t, "", "--enable-custom-resources")
	t.Cleanup(stop)
	for name, test := range map[string]func(*graph){
		"background":         func(g *graph) { testPolicy(g, background) },
		"foreground":         func(g *graph) { testPolicy(g, foreground) },
		"orphan":             func(g *graph) { testPolicy(g, orphan) },
		"served versions":    testServedVersions,
		"deleted definition": testDeletedDefinition,
		"abandoned objects":  testAbandonedObjects,
		"broken conversion":  func(g *graph) { testBrokenConversion(g, config) },
		"admission webhooks": testAdmissionWebhooks,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newGraph(t, config))
		})
	}
}

// testPolicy uses a CRD as soon as it is served, so the collector may not watch it yet.
func testPolicy(g *graph, policy metav1.DeletionPropagation) {
	widget := g.defineWidgets()
	g.add(member{name: "a", kind: widget})
	g.add(member{name: "b"})
	g.add(member{name: "account", kind: account, owners: []owner{{name: "a", blocks: true}}})
	g.add(member{name: "of-both", kind: widget, owners: []owner{{name: "a"}, {name: "b"}}})
	g.add(member{name: "held", kind: widget, owners: []owner{{name: "b", blocks: true}}, finalizers: blockingFinalizer()})
	remove("a", policy)(g)
	remove("b", policy)(g)
	g.want(map[metav1.DeletionPropagation]map[string]string{
		background: {"a": "gone", "b": "gone", "account": "gone", "of-both": "gone", "held": "terminating"},
		foreground: {"a": "gone", "b": "terminating", "account": "gone", "of-both": "gone", "held": "terminating"},
		orphan:     {"a": "gone", "b": "gone", "account": "present", "of-both": "present", "held": "present"},
	}[policy])
	removeFinalizers("held")(g)
	require.NoError(g, namespaces(g.client).Delete(g.Context(), g.here, metav1.DeleteOptions{}))
	g.wantGone()
	for name, state := range g.states() {
		if state != "gone" {
			g.Errorf("%s is %s after the deletion of its namespace", name, state)
		}
	}
}

func testServedVersions(g *graph) {
	widget := g.defineWidgets()
	g.add(member{name: "a", kind: widget})
	g.add(member{name: "of-a", owners: []owner{{name: "a"}}})
	g.add(member{name: "b"})
	g.add(member{name: "of-b", kind: widget, owners: []owner{{name: "b"}}})

	// A widget looks gone while v1 is not served.
	g.serve(false, false)
	g.recheck("of-a", "a")
	remove("b", orphan)(g)
	g.want(map[string]string{"a": "gone", "of-a": "present, owned by a", "b": "terminating", "of-b": "gone"})
	g.serve(false, true)
	g.want(map[string]string{"a": "gone", "of-a": "present, owned by a", "b": "gone", "of-b": "gone"})
	require.NoError(g, g.widgetsIn("v2").Delete(g.Context(), "a", metav1.DeleteOptions{}))
	g.want(map[string]string{"a": "gone", "of-a": "gone", "b": "gone", "of-b": "gone"})
	g.serve(true, false)
	g.want(map[string]string{"a": "gone", "of-a": "gone", "b": "gone", "of-b": "present"})

	g.serve(false, false)
	require.NoError(g, namespaces(g.client).Delete(g.Context(), g.here, metav1.DeleteOptions{}))
	g.wantNamespaceBlocked(g.widgetKind(), "its CustomResourceDefinition serves no version")
	g.serve(false, true)
	g.wantGone()
}

func (g *graph) wantNamespaceBlocked(resource, reason string) {
	g.Helper()
	g.wantNamespaceConditions(namespaceConditions{
		contentFailure: "True ContentDeletionFailed: Failed to delete all resource types, 1 remaining: " + resource + " cannot be deleted, because " + reason,
		contentRemains: "True SomeResourcesRemain: Some resources are remaining: " + resource + " has 1 resource instances",
	})
}

func testDeletedDefinition(g *graph) {
	g.add(member{name: "a", kind: g.defineWidgets()})
	g.add(member{name: "of-a", owners: []owner{{name: "a"}}})
	g.want(map[string]string{"a": "present", "of-a": "present, owned by a"})
	// Without a served version, the collector cannot see the deletion of the owner.
	g.serve(false, false)
	g.deleteDefinition()
	require.Until(g.T, "the deletion of the CRD", func() bool {
		_, err := g.definitions().Get(g.Context(), g.widgetKind(), metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
	g.add(member{name: "of-stranger", owners: []owner{{name: "a", modify: func(r *metav1.OwnerReference) { r.UID = "stranger" }}}})
	g.want(map[string]string{"a": "gone", "of-a": "gone", "of-stranger": "present, owned by a"})

	g.add(member{name: "a", kind: g.defineWidgets()})
	g.add(member{name: "of-a", owners: []owner{{name: "a"}}})
	g.want(map[string]string{"a": "present", "of-a": "present, owned by a", "of-stranger": "gone"})
	g.deleteDefinition()
	g.want(map[string]string{"a": "gone", "of-a": "gone", "of-stranger": "gone"})
}

// If a CRD's finalizer is removed by hand, its objects stay in storage, and return with the next CRD of that name.
func testAbandonedObjects(g *graph) {
	g.add(member{name: "a", kind: g.defineWidgets(), finalizers: blockingFinalizer()})
	g.add(member{name: "of-a", owners: []owner{{name: "a"}}})
	g.deleteDefinition()
	g.want(map[string]string{"a": "terminating", "of-a": "present, owned by a"})
	g.redefine("/metadata/finalizers", []string{})
	g.awaitServed(false, false)
	g.recheck("of-a", "a")
	g.want(map[string]string{"a": "gone", "of-a": "present, owned by a"})
	g.defineWidgets()
	g.want(map[string]string{"a": "terminating", "of-a": "present, owned by a"})
	removeFinalizers("a")(g)
	g.want(map[string]string{"a": "gone", "of-a": "gone"})
}

// testBrokenConversion uses a conversion webhook that never responds.
func testBrokenConversion(g *graph, config *rest.Config) {
	widget := g.defineWidgets()
	g.add(member{name: "a", kind: widget})
	g.add(member{name: "b"})
	g.add(member{name: "of-b", kind: widget, owners: []owner{{name: "b"}}})
	var called atomic.Bool
	broken, repair := context.WithCancel(g.Context())
	defer repair()
	clientConfig := startWebhook(g.T, func(_ http.ResponseWriter, r *http.Request) {
		called.Store(true)
		_, _ = io.Copy(io.Discard, r.Body)
		<-broken.Done()
	})
	g.redefine("/spec/versions/0/served", false, "/spec/conversion", map[string]any{
		"strategy": "Webhook", "webhook": map[string]any{"conversionReviewVersions": []string{"v1"}, "clientConfig": clientConfig},
	})
	require.Until(g.T, "a conversion", called.Load)
	// If each of these occupied a worker for the 30 seconds of a conversion, the waits below would time out.
	want := map[string]string{"a": "gone", "b": "terminating", "of-b": "gone"}
	for i := range 24 {
		name := fmt.Sprint("of-a-", i)
		g.add(member{name: name, owners: []owner{{name: "a"}}})
		want[name] = "present, owned by a"
	}
	remove("b", orphan)(g)

	other := newGraph(g.T, config, member{name: "c"}, member{name: "of-c", owners: []owner{{name: "c"}}}, member{name: "d"})
	remove("c", orphan)(other)
	remove("d", foreground)(other)
	other.want(map[string]string{"c": "gone", "of-c": "present", "d": "gone"})
	require.NoError(g, namespaces(g.client).Delete(g.Context(), other.here, metav1.DeleteOptions{}))
	other.wantGone()
	g.want(want)

	g.redefine("/spec/versions/0/served", true, "/spec/conversion", map[string]any{"strategy": "None"})
	repair()
	g.awaitServed(true, true)
	want["a"], want["b"], want["of-b"] = "present", "gone", "present"
	g.want(want)
}

func testAdmissionWebhooks(g *graph) {
	for kind, respond := range map[string]func(*unstructured.Unstructured) *admissionv1.AdmissionResponse{
		"Mutating": func(object *unstructured.Unstructured) *admissionv1.AdmissionResponse {
			patch := fmt.Appendf(nil, `[{"op": "add", "path": "/metadata/labels", "value": {"seen": %q}}]`, object.GetKind())
			return &admissionv1.AdmissionResponse{Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch), Patch: patch}
		},
		"Validating": func(object *unstructured.Unstructured) *admissionv1.AdmissionResponse {
			return &admissionv1.AdmissionResponse{Result: &metav1.Status{Message: "rejected a " + object.GetLabels()["seen"]}}
		},
	} {
		clientConfig, err := json.Marshal(startWebhook(g.T, func(w http.ResponseWriter, r *http.Request) {
			review, object := admissionv1.AdmissionReview{}, &unstructured.Unstructured{}
			if json.NewDecoder(r.Body).Decode(&review) != nil || object.UnmarshalJSON(review.Request.Object.Raw) != nil {
				http.Error(w, "not an AdmissionReview", http.StatusBadRequest)
				return
			}
			review.Response = respond(object)
			review.Response.UID = review.Request.UID
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(review)
		}))
		require.NoError(g, err)
		resource := schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: strings.ToLower(kind) + "webhookconfigurations"}
		_, err = g.client.Resource(resource).Create(g.Context(), parse(g.T, fmt.Sprintf(`{apiVersion: admissionregistration.k8s.io/v1,
			kind: %sWebhookConfiguration, metadata: {name: %s}, webhooks: [{name: a.example.com, clientConfig: %s, sideEffects: None,
			admissionReviewVersions: [v1], namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}},
			rules: [{operations: [CREATE], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], scope: Namespaced}]}]}`, kind, g.here, clientConfig)), metav1.CreateOptions{})
		require.NoError(g, err)
	}
	for _, kind := range []string{daemonSet, account, g.defineWidgets()} {
		object := body(g.T, kind)
		object.SetName("x")
		require.Poll(g.T, func() string {
			_, err := g.resource(member{kind: kind}).Create(g.Context(), object, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
			if want := "denied the request: rejected a " + object.GetKind(); !strings.HasSuffix(fmt.Sprint(err), want) {
				return fmt.Sprintf("got error %v, want %q", err, want)
			}
			return ""
		})
	}
}

// TestCustomResourcesTurnedOff restarts a server without custom resources, and then with them. They are stored encrypted.
func TestCustomResourcesTurnedOff(t *testing.T) {
	t.Parallel()
	dir, encryption := t.TempDir(), filepath.Join(t.TempDir(), "encryption.yaml")
	require.NoError(t, os.WriteFile(encryption, fmt.Appendf(nil, `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: ["*.*"], providers: [{aesgcm: {keys: [{name: a, secret: %q}]}}]}]
`, base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600))
	start := func(enabled bool) (*rest.Config, func()) {
		config, stop := startWith(t, dir, "--encryption-provider-config="+encryption, fmt.Sprint("--enable-custom-resources=", enabled))
		require.Until(t, fmt.Sprint("the role edit to impersonate ServiceAccounts: ", enabled), func() bool {
			edit, err := kubernetes.NewForConfigOrDie(config).RbacV1().ClusterRoles().Get(t.Context(), "edit", metav1.GetOptions{})
			require.NoError(t, err)
			return strings.Contains(fmt.Sprint(edit.Rules), "impersonate") == enabled
		})
		return config, stop
	}

	config, stop := start(true)
	g, emptied := newGraph(t, config, member{name: "b"}, member{name: "c"}), newGraph(t, config)
	g.add(member{name: "a", kind: g.defineWidgets()})
	g.add(member{name: "of-a", owners: []owner{{name: "a"}}})
	g.add(member{name: "of-b", kind: g.widgetKind(), owners: []owner{{name: "b"}}})
	emptied.add(member{name: "a", kind: emptied.defineWidgets()})
	withAccount := newGraph(t, config)
	_, err := kubernetes.NewForConfigOrDie(config).CoreV1().ServiceAccounts(withAccount.here).Create(t.Context(),
		&corev1.ServiceAccount{Name: "a"}, metav1.CreateOptions{})
	require.NoError(t, err)
	stop()

	config, stop = start(false)
	g.connect(config)
	emptied.connect(config)
	remove("b", orphan)(g)
	remove("c", orphan)(g)
	g.want(map[string]string{"a": "gone", "of-a": "present, owned by a", "b": "terminating", "of-b": "gone", "c": "gone"})
	withAccount.connect(config)
	require.NoError(t, namespaces(g.client).Delete(t.Context(), emptied.here, metav1.DeleteOptions{}))
	emptied.wantNamespaceBlocked(emptied.widgetKind(), "the server runs without --enable-custom-resources")
	require.NoError(t, namespaces(g.client).Delete(t.Context(), withAccount.here, metav1.DeleteOptions{}))
	withAccount.wantGone()
	ts.MustSend(t, ts.Request{Config: config, Path: ts.NamespacePath(withAccount.here) + "/serviceaccounts/a"}, http.StatusNotFound)
	stop()

	config, stop = start(true)
	defer stop()
	g.connect(config)
	emptied.connect(config)
	g.want(map[string]string{"a": "present", "of-a": "present, owned by a", "b": "gone", "of-b": "present", "c": "gone"})
	emptied.wantGone()
}

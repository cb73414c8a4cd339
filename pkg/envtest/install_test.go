// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admission "k8s.io/api/admission/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// These types have the methods of controller-runtime's conversion.Hub and conversion.Convertible.
type (
	hubWidget   struct{ metav1.Status }
	spokeWidget struct{ metav1.Status }
)

func (*hubWidget) Hub()                                   {}
func (*spokeWidget) ConvertTo(interface{ Hub() }) error   { return nil }
func (*spokeWidget) ConvertFrom(interface{ Hub() }) error { return nil }

// Operators' tests commonly add their types to client-go's scheme. The server must not take those for built-in kinds.
var _ = func() bool {
	clientscheme.Scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "WidgetList"}, &widgetList{})
	return true
}()

type widgetList struct{ metav1.List }

func widgets(config *rest.Config, version string) dynamic.ResourceInterface {
	return dynamic.NewForConfigOrDie(config).Resource(schema.GroupVersionResource{Group: "example.com", Version: version, Resource: "widgets"})
}

func createWidget(t *testing.T, config *rest.Config, name string) error {
	widget := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": map[string]any{"name": name}}}
	_, err := widgets(config, "v1").Create(t.Context(), widget, metav1.CreateOptions{})
	return err
}

// serveWebhooks sets the field mutated, rejects the name "bad", and converts objects by setting the field converted.
func serveWebhooks(t *testing.T, o WebhookInstallOptions) {
	t.Helper()
	admit := func(w http.ResponseWriter, r *http.Request) {
		var review admission.AdmissionReview
		_ = json.NewDecoder(r.Body).Decode(&review)
		review.Response = &admission.AdmissionResponse{UID: review.Request.UID, Allowed: r.URL.Path == "/mutating" || review.Request.Name != "bad"}
		if r.URL.Path == "/mutating" {
			review.Response.Patch, review.Response.PatchType = []byte(`[{"op":"add","path":"/mutated","value":true}]`), new(admission.PatchTypeJSONPatch)
		}
		_ = json.NewEncoder(w).Encode(review)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/mutating", admit)
	mux.HandleFunc("/validating", admit)
	mux.HandleFunc("/convert", func(w http.ResponseWriter, r *http.Request) {
		var review apiextensionsv1.ConversionReview
		_ = json.NewDecoder(r.Body).Decode(&review)
		review.Response = &apiextensionsv1.ConversionResponse{UID: review.Request.UID, Result: metav1.Status{Status: metav1.StatusSuccess}}
		for _, raw := range review.Request.Objects {
			object := &unstructured.Unstructured{}
			_ = object.UnmarshalJSON(raw.Raw)
			object.Object["apiVersion"], object.Object["converted"] = review.Request.DesiredAPIVersion, true
			review.Response.ConvertedObjects = append(review.Response.ConvertedObjects, runtime.RawExtension{Object: object})
		}
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		_ = json.NewEncoder(w).Encode(review)
	})
	listener, err := net.Listen("tcp", net.JoinHostPort(o.LocalServingHost, strconv.Itoa(o.LocalServingPort)))
	require.NoError(t, err)
	server := &http.Server{Handler: mux}
	go server.ServeTLS(listener, filepath.Join(o.LocalServingCertDir, "tls.crt"), filepath.Join(o.LocalServingCertDir, "tls.key")) //nolint:errcheck // ends with Close
	t.Cleanup(func() { server.Close() })
}

func startEnvironment(t *testing.T, e *Environment) *rest.Config {
	t.Helper()
	e.StartTimeout = testTimeout
	config, err := e.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, e.Stop(context.WithoutCancel(t.Context()))) })
	return config
}

func TestCRDsAndWebhooks(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Widget"}, &hubWidget{})
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "example.com", Version: "v2", Kind: "Widget"}, &spokeWidget{})
	ingresses := strings.NewReplacer(
		"name: ingresss.example.com", "name: ingresses.networking.k8s.io\n  annotations: {api-approved.kubernetes.io: unapproved}",
		"ingresss", "ingresses", "example.com", "networking.k8s.io").Replace(crdYAML("Ingress"))
	paths := []string{writeFiles(t, map[string]string{
		"all.yaml": crdYAML("Widget") + webhookYAML("Mutating") + webhookYAML("Validating"), "ingresses.yaml": ingresses,
	})}
	e := &Environment{CRDDirectoryPaths: paths, Scheme: scheme, WebhookInstallOptions: WebhookInstallOptions{Paths: paths}}
	config := startEnvironment(t, e)

	if err := createWidget(t, config, "early"); err == nil || !strings.Contains(err.Error(), `failed calling webhook "mutating.example.com"`) {
		t.Errorf("got error %v before the webhooks are served, want a failed call", err)
	}
	serveWebhooks(t, e.WebhookInstallOptions)
	if err := createWidget(t, config, "bad"); err == nil || !strings.Contains(err.Error(), `"validating.example.com" denied`) {
		t.Errorf("got error %v, want a denial", err)
	}
	require.NoError(t, createWidget(t, config, "good"))
	widget, err := widgets(config, "v2").Get(t.Context(), "good", metav1.GetOptions{})
	require.NoError(t, err)
	if widget.Object["mutated"] != true || widget.Object["converted"] != true {
		t.Errorf("got %v, want a mutated and converted object", widget.Object)
	}

	client := kubernetes.NewForConfigOrDie(config)
	mutating, err := client.AdmissionregistrationV1().MutatingWebhookConfigurations().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	validating, err := client.AdmissionregistrationV1().ValidatingWebhookConfigurations().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if len(mutating.Items) != 1 || len(validating.Items) != 1 {
		t.Errorf("got %d mutating and %d validating configurations, want one of each", len(mutating.Items), len(validating.Items))
	}
	for path, want := range map[string]string{
		"/api/v1/namespaces/default/pods/a/log":              "Pinnace does not serve pods (kind Pod)",
		"/apis/networking.k8s.io/v1/ingresses/a":             `ingresses.networking.k8s.io "a" not found`,
		"/apis/apps/v1/deployments":                          "Pinnace does not serve deployments.apps (kind Deployment)",
		"/api/v1/namespaces/default/serviceaccounts/a/token": "Pinnace does not serve serviceaccounts/token",
		"/api/v1/namespaces/default/serviceaccounts/a":       `serviceaccounts "a" not found`,
	} {
		if err := client.RESTClient().Get().AbsPath(path).Do(t.Context()).Error(); !apierrors.IsNotFound(err) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got error %v, want NotFound with %q", path, err, want)
		}
	}

	require.NoError(t, e.Stop(t.Context()))
	if _, err := os.Stat(e.WebhookInstallOptions.LocalServingCertDir); !os.IsNotExist(err) {
		t.Errorf("LocalServingCertDir was not removed: %v", err)
	}
}

func TestCRDsInAKeptDataDir(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dataDir, paths := filepath.Join(t.TempDir(), "data"), []string{writeFiles(t, map[string]string{"a.yaml": crdYAML("Widget")})}
	var existed []bool
	for _, cleanUp := range []bool{false, true, false} {
		e := &Environment{DataDir: dataDir, CRDInstallOptions: CRDInstallOptions{Paths: paths, CleanUpAfterUse: cleanUp}}
		err := createWidget(t, startEnvironment(t, e), "a")
		existed = append(existed, apierrors.IsAlreadyExists(err))
		if !apierrors.IsAlreadyExists(err) {
			require.NoError(t, err)
		}
		require.NoError(t, e.Stop(t.Context()))
	}
	if diff := cmp.Diff([]bool{false, true, false}, existed); diff != "" {
		t.Errorf("whether the object existed at each start (-want +got):\n%s", diff)
	}
}

func TestConflictingCRDs(t *testing.T) {
	t.Parallel()
	conflicting := crdYAML("Widget") + "---\n" + strings.Replace(crdYAML("Gadget"), "kind: Gadget", "kind: Widget", 1)
	e := &Environment{CRDDirectoryPaths: []string{writeFiles(t, map[string]string{"a.yaml": conflicting})}, StartTimeout: testTimeout}
	if _, err := e.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "is already in use") {
		t.Errorf("got error %v, want the conflict", err)
	}
	require.NoError(t, e.Stop(t.Context()))
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// exemptWebhook is in the --daemonset-exempt-webhooks of TestProjection.
const exemptWebhook = "exempt.example.com"

// admitFunc returns how long a webhook takes for a request, and its refusal or nil.
type admitFunc func(*admissionv1.AdmissionRequest) (time.Duration, *metav1.Status)

// delays admits every request, after the time for its operation.
func delays(byOperation map[admissionv1.Operation]time.Duration) admitFunc {
	return func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		return byOperation[request.Operation], nil
	}
}

// isControllerWrite is false for the author's request, and for the dry run with which Pinnace tries it.
func isControllerWrite(request *admissionv1.AdmissionRequest) bool {
	return !*request.DryRun && request.UserInfo.Username == "system:serviceaccount:pinnace-system:pinnace"
}

// addWebhook puts the native DaemonSets whose names start with d's behind a validating webhook, until the test ends.
func (d daemonSetRef) addWebhook(admit admitFunc) {
	d.t.Helper()
	d.addNamedWebhook("policy.example.com", "Fail", admit)
}

func (d daemonSetRef) addNamedWebhook(name, failurePolicy string, admit admitFunc) {
	d.t.Helper()
	d.serveWebhook(nativeWebhook{name: name, failurePolicy: failurePolicy, respond: func(ctx context.Context, request *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse {
		delay, refusal := admit(request)
		sleep.For(ctx, delay)
		return admissionv1.AdmissionResponse{Allowed: refusal == nil, Result: refusal}
	}})
}

// addMutator is addWebhook for a mutating webhook. patch returns the operations of a JSON patch as YAML, or "".
func (d daemonSetRef) addMutator(name string, patch func(*admissionv1.AdmissionRequest, *appsv1.DaemonSet) string) {
	d.t.Helper()
	d.serveWebhook(nativeWebhook{name: name, mutating: true, respond: func(_ context.Context, request *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse {
		var object *appsv1.DaemonSet
		_ = json.Unmarshal(request.Object.Raw, &object) // a deletion has none
		operations, err := yaml.YAMLToJSON([]byte("[" + patch(request, object) + "]"))
		if err != nil {
			return admissionv1.AdmissionResponse{Result: &metav1.Status{Message: err.Error()}}
		}
		return admissionv1.AdmissionResponse{Allowed: true, Patch: operations, PatchType: new(admissionv1.PatchTypeJSONPatch)}
	}})
}

type nativeWebhook struct {
	// failurePolicy defaults to Fail, and condition, a further match condition, to true.
	name, failurePolicy, condition string
	mutating                       bool
	respond                        func(context.Context, *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse
}

// serveWebhook returns once both the cluster and Pinnace call the webhook. Those of one type run in the order of their names.
func (d daemonSetRef) serveWebhook(w nativeWebhook) {
	t, admin := d.t, d.cluster.admin
	t.Helper()
	probe := d.name + "-probe"
	var inEffect, inPinnace atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			return // the request was canceled
		}
		inEffect.Store(true)
		if review.Request.UserInfo.Username == "dev" {
			inPinnace.Store(true)
		}
		review.Response = &admissionv1.AdmissionResponse{Allowed: true}
		if review.Request.Name != probe {
			review.Response = new(w.respond(r.Context(), review.Request))
		}
		review.Response.UID = review.Request.UID
		_ = json.NewEncoder(out).Encode(review)
	}))
	t.Cleanup(server.Close)
	configurations := admissionAPI + "validatingwebhookconfigurations"
	if w.mutating {
		configurations = admissionAPI + "mutatingwebhookconfigurations"
	}
	name := mustSend(t, admin, creation(configurations, fmt.Sprintf(`{metadata: {generateName: %s-}, webhooks: [{
		name: %[1]s, failurePolicy: %s, admissionReviewVersions: [v1], sideEffects: None, timeoutSeconds: 30, clientConfig: {url: %q, caBundle: %s},
		matchConditions: [{name: selected, expression: "request.namespace == '%s' && (object == null ? oldObject : object).metadata.name.startsWith('%s')"},
		{name: further, expression: "request.name == '%s' || %s"}],
		rules: [{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: ["*"]}]}]}`,
		w.name, orDefault(w.failurePolicy, "Fail"), server.URL, base64.StdEncoding.EncodeToString(caPEM(server)),
		d.namespace, d.name, probe, orDefault(w.condition, "true")))).text("metadata.name")
	t.Cleanup(func() {
		client := kubernetes.NewForConfigOrDie(admin).AdmissionregistrationV1().RESTClient()
		require.NoError(t, client.Delete().AbsPath(configurations, name).Do(cleanupContext(t)).Error())
	})
	require.Until(t, "a call of the webhook", func() bool {
		mustSend(t, admin, creation(nativeDaemonSetsPath(d.namespace)+dryRun, string(podlessDaemonSet(probe))))
		return inEffect.Load()
	})
	if d.cluster.developer == nil || w.name == exemptWebhook {
		return
	}
	source := d.cluster.source(t, probe).in(d.namespace)
	require.Until(t, "Pinnace's call of the webhook", func() bool {
		mustSend(t, d.cluster.developer, creation(source.collection()+dryRun, source.manifest("")))
		return inPinnace.Load()
	})
}

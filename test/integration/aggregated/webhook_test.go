// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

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

// isControllerWrite is false for the dry runs and reviews with which Pinnace judges a request.
func isControllerWrite(request *admissionv1.AdmissionRequest) bool {
	return !*request.DryRun && request.UserInfo.Username == "system:serviceaccount:pinnace-system:pinnace"
}

// addWebhook puts the native DaemonSets whose names start with d's behind a validating webhook, until the test ends.
func (d daemonSetRef) addWebhook(admit admitFunc) {
	d.t.Helper()
	d.addNamedWebhook("policy.example.com", "Fail", admit)
}

func (d daemonSetRef) addNamedWebhook(webhook, failurePolicy string, admit admitFunc) {
	t, admin := d.t, d.cluster.admin
	t.Helper()
	probe := d.name + "-probe"
	var inEffect, inPinnace atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			return // the request was canceled
		}
		inEffect.Store(true)
		if review.Request.UserInfo.Username == "dev" {
			inPinnace.Store(true)
		}
		review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true}
		if review.Request.Name != probe {
			delay, refusal := admit(review.Request)
			sleep.For(r.Context(), delay)
			review.Response.Allowed, review.Response.Result = refusal == nil, refusal
		}
		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	const configurations = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
	name := mustSend(t, admin, creation(configurations, fmt.Sprintf(`{metadata: {generateName: policy-}, webhooks: [{
		name: %s, failurePolicy: %s, admissionReviewVersions: [v1], sideEffects: None, timeoutSeconds: 30, clientConfig: {url: %q, caBundle: %s},
		matchConditions: [{name: selected, expression: "request.namespace == '%s' && (object == null ? oldObject : object).metadata.name.startsWith('%s')"}],
		rules: [{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: ["*"]}]}]}`,
		webhook, failurePolicy, server.URL, base64.StdEncoding.EncodeToString(caPEM(server)), d.namespace, d.name))).text("metadata.name")
	t.Cleanup(func() {
		client := kubernetes.NewForConfigOrDie(admin).AdmissionregistrationV1().ValidatingWebhookConfigurations()
		require.NoError(t, client.Delete(cleanupContext(t), name, metav1.DeleteOptions{}))
	})
	require.Until(t, "a call of the webhook", func() bool {
		mustSend(t, admin, creation(nativeDaemonSetsPath(d.namespace)+dryRun, string(podlessDaemonSet(probe))))
		return inEffect.Load()
	})
	if d.cluster.developer == nil || webhook == exemptWebhook {
		return
	}
	source := d.cluster.source(t, probe).in(d.namespace)
	require.Until(t, "Pinnace's call of the webhook", func() bool {
		mustSend(t, d.cluster.developer, creation(source.collection()+dryRun, source.manifest("")))
		return inPinnace.Load()
	})
}

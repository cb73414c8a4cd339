// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// review is what an admission webhook sees of a CSR, a CertificateIssuance or a record.
type review struct {
	// resource includes the subresource, and user is who sends the request.
	resource, user string
	Spec           struct {
		// Request is a PKCS #10 request, except in a record.
		Request           json.RawMessage
		Subject           string
		ExpirationSeconds *int32
	}
}

// webhooks are an authorization webhook and two admission webhooks, whose behavior is set for each user.
type webhooks struct {
	mu sync.Mutex
	// denied holds the resource that a user may not create.
	denied map[string]string
	// The remaining maps are by the common name of a request. shorten holds the resource whose lifetime is set to 10 minutes.
	refuse  map[string]func(review) bool
	shorten map[string]string
	refused map[string]bool
}

const webhookRefusal = "refused by the webhook"

func (w *webhooks) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// startWithWebhooks starts a server that calls the returned webhooks.
func startWithWebhooks(t *testing.T, args ...string) (server, *webhooks) {
	t.Helper()
	w := &webhooks{denied: map[string]string{}, refuse: map[string]func(review) bool{}, shorten: map[string]string{}, refused: map[string]bool{}}
	authorization, admission := httptest.NewServer(http.HandlerFunc(w.authorize)), httptest.NewTLSServer(http.HandlerFunc(w.admit))
	t.Cleanup(authorization.Close)
	t.Cleanup(admission.Close)
	kubeconfig := writeFile(t, fmt.Appendf(nil, `{apiVersion: v1, kind: Config, current-context: c, clusters: [{name: c, cluster: {server: %q}}],
  contexts: [{name: c, context: {cluster: c, user: u}}], users: [{name: u, user: {}}]}`, authorization.URL))
	configuration := writeFile(t, fmt.Appendf(nil, `apiVersion: apiserver.config.k8s.io/v1
kind: AuthorizationConfiguration
authorizers:
- {type: Webhook, name: test, webhook: {timeout: 30s, subjectAccessReviewVersion: v1, failurePolicy: Deny,
   cacheUnauthorizedRequests: false, connectionInfo: {type: KubeConfigFile, kubeConfigFile: %q}}}
- {type: RBAC, name: rbac}
`, kubeconfig))
	s := start(t, &envtest.Environment{Args: append(args, "--enable-custom-resources", "--authorization-config="+configuration)})

	client := func(path string) registrationv1.WebhookClientConfig {
		return registrationv1.WebhookClientConfig{URL: new(admission.URL + path), CABundle: userfile.EncodeCertificates(admission.Certificate())}
	}
	rules := []registrationv1.RuleWithOperations{{Operations: []registrationv1.OperationType{"CREATE", "UPDATE"},
		APIGroups: []string{"*"}, APIVersions: []string{"*"},
		Resources: []string{csrs, csrs + "/approval", csrs + "/status", issuances, "issuedcertificates"}}}
	meta, none, api := metav1.ObjectMeta{Name: "test"}, new(registrationv1.SideEffectClassNone), s.kube.AdmissionregistrationV1()
	_, err := api.MutatingWebhookConfigurations().Create(t.Context(), &registrationv1.MutatingWebhookConfiguration{
		ObjectMeta: meta, Webhooks: []registrationv1.MutatingWebhook{{
			Name: "a.example.com", ClientConfig: client("/mutate"), Rules: rules, SideEffects: none, AdmissionReviewVersions: []string{"v1"},
			TimeoutSeconds: new(int32(30)),
		}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = api.ValidatingWebhookConfigurations().Create(t.Context(), &registrationv1.ValidatingWebhookConfiguration{
		ObjectMeta: meta, Webhooks: []registrationv1.ValidatingWebhook{{
			Name: "a.example.com", ClientConfig: client("/validate"), Rules: rules, SideEffects: none, AdmissionReviewVersions: []string{"v1"},
			TimeoutSeconds: new(int32(30)),
		}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)

	// Only a request that passes both webhooks is refused.
	w.locked(func() {
		w.shorten["probe"], w.refuse["probe"] = issuances, func(r review) bool { return r.Spec.ExpirationSeconds != nil }
	})
	require.Until(t, "the webhooks to be called", func() bool {
		_, err := s.request(t, webOrder().with(func(o *order) { o.subject, o.dryRun = "CN=probe", true }))
		return strings.Contains(fmt.Sprint(err), webhookRefusal)
	})
	return s, w
}

func (w *webhooks) authorize(response http.ResponseWriter, r *http.Request) {
	var review authorizationv1.SubjectAccessReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	if action := review.Spec.ResourceAttributes; action != nil && action.Verb == "create" {
		w.locked(func() { review.Status.Denied = w.denied[review.Spec.User] == action.Resource })
		review.Status.Reason = webhookRefusal
	}
	response.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(response).Encode(review) // the server reports a broken response
}

func (w *webhooks) admit(response http.ResponseWriter, r *http.Request) {
	var message admissionv1.AdmissionReview
	var seen review
	if json.NewDecoder(r.Body).Decode(&message) != nil || json.Unmarshal(message.Request.Object.Raw, &seen) != nil {
		http.Error(response, "not an AdmissionReview", http.StatusBadRequest)
		return
	}
	seen.resource, seen.user = path.Join(message.Request.Resource.Resource, message.Request.SubResource), message.Request.UserInfo.Username
	name := strings.TrimPrefix(seen.Spec.Subject, "CN=")
	if encoded := []byte{}; json.Unmarshal(seen.Spec.Request, &encoded) == nil {
		if request, err := certificates.ParseRequest(encoded); err == nil {
			name = request.Subject.CommonName
		}
	}
	result := &admissionv1.AdmissionResponse{UID: message.Request.UID, Allowed: true}
	w.locked(func() {
		if r.URL.Path == "/mutate" && w.shorten[name] == seen.resource {
			result.PatchType, result.Patch = new(admissionv1.PatchTypeJSONPatch), []byte(`[{"op": "add", "path": "/spec/expirationSeconds", "value": 600}]`)
		} else if refuse := w.refuse[name]; r.URL.Path == "/validate" && refuse != nil && refuse(seen) {
			result.Allowed, result.Result, w.refused[name] = false, &metav1.Status{Code: http.StatusForbidden, Message: webhookRefusal}, true
		}
	})
	message.Response = result
	response.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(response).Encode(message) // the server reports a broken response
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"crypto/elliptic"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// eventsOf returns the audit events that the server logged for a request before it sent the response.
func eventsOf(t *testing.T, log string, a ts.Response) []auditv1.Event {
	t.Helper()
	content, err := os.ReadFile(log)
	require.NoError(t, err)
	var events []auditv1.Event
	for line := range strings.Lines(string(content)) {
		if !strings.HasSuffix(line, "\n") {
			break // the server is still writing the event of another request
		}
		var event auditv1.Event
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatalf("%s is not an event: %v", line, err)
		}
		if event.AuditID == types.UID(a.Header.Get("Audit-Id")) {
			events = append(events, event)
		}
	}
	return events
}

type recorder struct {
	mu     sync.Mutex
	events map[types.UID]auditv1.Event
}

func (r *recorder) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var list auditv1.EventList
	if err := json.NewDecoder(request.Body).Decode(&list); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, event := range list.Items {
		r.events[event.AuditID] = event
	}
}

func (r *recorder) event(a ts.Response) (auditv1.Event, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	event, found := r.events[types.UID(a.Header.Get("Audit-Id"))]
	return event, found
}

func webhook(t *testing.T) (*recorder, string) {
	t.Helper()
	r := &recorder{events: map[types.UID]auditv1.Event{}}
	server := httptest.NewServer(r)
	// Closing any httptest server closes the idle connections of http.DefaultTransport, which can fail an empty response in a parallel test.
	server.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(server.Close)
	path := filepath.Join(t.TempDir(), "webhook.kubeconfig")
	ts.WriteFile(t, path, fmt.Sprintf(`{apiVersion: v1, kind: Config, clusters: [{name: a, cluster: {server: %q}}], contexts: [{name: a, context: {cluster: a}}], current-context: a}`, server.URL))
	return r, path
}

// bodies returns an audit event's level, and whether the event has a request body and a response body.
func bodies(event auditv1.Event) string {
	out := string(event.Level)
	if event.RequestObject != nil {
		out += " request"
	}
	if event.ResponseObject != nil {
		out += " response"
	}
	return out
}

func TestAuditLevels(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	ts.WriteFile(t, filepath.Join(dir, "policy.yaml"), `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- {level: RequestResponse, verbs: [create]}
- {level: Request, verbs: [patch]}
- {level: Metadata, verbs: [get]}
- {level: None}
`)
	hook, kubeconfig := webhook(t)
	log := filepath.Join(dir, "audit.log")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{
		"--audit-policy-file=" + filepath.Join(dir, "policy.yaml"), "--audit-log-path=" + log,
		"--audit-webhook-config-file=" + kubeconfig, "--audit-webhook-mode=blocking",
	}})
	const path = "/api/v1/namespaces"
	for _, test := range []struct {
		call ts.Request
		want string
	}{
		{ts.Request{Method: http.MethodPost, Path: path, Body: `{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "audited"}}`}, "RequestResponse request response"},
		{ts.Request{Method: http.MethodPatch, Path: path + "/audited", ContentType: ts.MergePatch, Body: `{"metadata": {"labels": {"a": "b"}}}`}, "Request request"},
		{ts.Request{Method: http.MethodGet, Path: path + "/audited"}, "Metadata"},
		{ts.Request{Method: http.MethodGet, Path: path}, ""},
	} {
		test.call.Config = config
		a := ts.MustSend(t, test.call)
		var logged string
		if events := eventsOf(t, log, a); len(events) > 0 {
			logged = bodies(events[0])
		}
		if logged != test.want {
			t.Errorf("%s %s is logged as %q, want %q", test.call.Method, test.call.Path, logged, test.want)
		}
		event, found := hook.event(a)
		if found != (test.want != "") || (found && bodies(event) != test.want) {
			t.Errorf("%s %s is sent to the webhook as %q, want %q", test.call.Method, test.call.Path, bodies(event), test.want)
		}
	}
}

// Omitting managedFields from the audit log must not remove them from the response.
func TestAuditOfListsWithoutManagedFields(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	policy, log := filepath.Join(dir, "policy.yaml"), filepath.Join(dir, "audit.log")
	ts.WriteFile(t, policy, `apiVersion: audit.k8s.io/v1
kind: Policy
omitManagedFields: true
omitStages: [RequestReceived]
rules:
- {level: RequestResponse, verbs: [list]}
`)
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--audit-policy-file=" + policy, "--audit-log-path=" + log}})
	for _, when := range []string{"first", "again"} {
		a := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/apis/rbac.authorization.k8s.io/v1/clusterroles"})
		if a.Field("items.0.metadata.managedFields") == nil {
			t.Errorf("%s: the client gets no managedFields", when)
		}
		events := eventsOf(t, log, a)
		if len(events) != 1 || events[0].ResponseObject == nil || bytes.Contains(events[0].ResponseObject.Raw, []byte("managedFields")) {
			t.Errorf("%s: the log should have the list once, without managedFields", when)
		}
	}
}

// The default policy records approvals, signing, other writes and rejected requests, but never secrets.
func TestDefaultAuditPolicy(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the default audit policy is specific to Pinnace")
	log := filepath.Join(t.TempDir(), "audit.log")
	hook, kubeconfig := webhook(t)
	environment := &envtest.Environment{Args: []string{"--audit-log-path=" + log, "--audit-webhook-config-file=" + kubeconfig, "--audit-webhook-mode=blocking"}}
	config := ts.StartEnvironment(t, environment)
	bob, err := environment.AddUser("bob")
	require.NoError(t, err)

	// Append a private key to both the request and the certificate, to check that it does not reach the audit log.
	key, err := x509.MarshalPKCS8PrivateKey(ts.ECDSAKey(t, elliptic.P256()))
	require.NoError(t, err)
	secret := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	body := ts.CSR(t, "robot")
	spec, _ := body["spec"].(map[string]any)
	request, err := base64.StdEncoding.DecodeString(fmt.Sprint(spec["request"]))
	require.NoError(t, err)
	spec["request"] = append(request, secret...)
	applied, err := json.Marshal(body)
	require.NoError(t, err)
	body["metadata"] = map[string]any{"name": "robot", "annotations": map[string]string{"kubectl.kubernetes.io/last-applied-configuration": string(applied)}}
	certificate := gen.RobotCertificate()

	misplaced := ts.CSR(t, "mistaken")
	spec, _ = misplaced["spec"].(map[string]any)
	spec["request"] = secret

	const token = "this-is-a-secret-token"
	for _, test := range []struct {
		what string
		call ts.Request
		code int
		want string
	}{
		{"a CSR", ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body}, 201, "Metadata"},
		{"a key instead of a request, which the error quotes", ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: misplaced}, 422, "Metadata"},
		{"its approval", ts.Request{Method: http.MethodPatch, Path: ts.CSRPath("robot", "approval"), ContentType: ts.MergePatch, Body: ts.WithConditions(ts.Condition("Approved"))}, 200, "RequestResponse request response"},
		{"a certificate with a key", ts.Request{Method: http.MethodPatch, Path: ts.CSRPath("robot", "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(append(certificate, secret...))}, 422, "RequestResponse request response"},
		{"the certificate", ts.Request{Method: http.MethodPatch, Path: ts.CSRPath("robot", "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(certificate)}, 200, "RequestResponse request response"},
		{"a namespace", ts.Request{Method: http.MethodPost, Path: "/api/v1/namespaces", Body: `{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "audited"}}`}, 201, "Metadata"},
		{"a TokenReview", ts.Request{Method: http.MethodPost, Path: "/apis/authentication.k8s.io/v1/tokenreviews", Body: `{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": "` + token + `"}}`}, 0, "Metadata"},
		{"a read", ts.Request{Method: http.MethodGet, Path: ts.CSRPath("robot")}, 200, ""},
		{"a list", ts.Request{Method: http.MethodGet, Path: ts.CSRsPath}, 200, ""},
		{"a watch", ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + "?watch=true&timeoutSeconds=1"}, 200, ""},
		{"discovery", ts.Request{Method: http.MethodGet, Path: "/apis"}, 200, ""},
		{"health", ts.Request{Method: http.MethodGet, Path: "/readyz", Accept: "*/*"}, 200, ""},
		{"health, with an unknown token", ts.Request{Config: ts.WithToken(config, token), Method: http.MethodGet, Path: "/livez"}, 401, ""},
		{"a forbidden read", ts.Request{Config: bob, Method: http.MethodGet, Path: ts.CSRsPath}, 403, "Metadata"},
		{"a forbidden watch", ts.Request{Config: bob, Method: http.MethodGet, Path: ts.CSRsPath + "?watch=true"}, 403, "Metadata, Metadata"},
		{"a forbidden path", ts.Request{Config: rest.AnonymousClientConfig(config), Method: http.MethodGet, Path: "/metrics"}, 403, "Metadata"},
		{"a forbidden approval", ts.Request{Config: bob, Method: http.MethodPatch, Path: ts.CSRPath("robot", "approval"), ContentType: ts.MergePatch, Body: ts.WithConditions(ts.Condition("Denied"))}, 403, "RequestResponse response"},
		{"an unknown token", ts.Request{Config: ts.WithToken(config, token), Method: http.MethodGet, Path: ts.CSRsPath}, 401, "Metadata"},
		{"a lease", ts.Request{Method: http.MethodPut, Path: "/apis/coordination.k8s.io/v1/namespaces/default/leases/a", Body: "{}"}, 0, ""},
	} {
		if test.call.Config == nil {
			test.call.Config = config
		}
		a := ts.Send(t, test.call)
		if test.code != 0 && a.Code != test.code {
			t.Errorf("%s: got %d, want %d: %s", test.what, a.Code, test.code, a.Raw)
		}
		var got []string
		for _, event := range eventsOf(t, log, a) {
			got = append(got, bodies(event))
			if event.ResponseStatus == nil || int(event.ResponseStatus.Code) != a.Code {
				t.Errorf("%s: the event has status %v, want code %d", test.what, event.ResponseStatus, a.Code)
			}
		}
		if diff := cmp.Diff(test.want, strings.Join(got, ", ")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.what, diff)
		}
		if _, found := hook.event(a); found != (test.want != "") {
			t.Errorf("%s: sent to the webhook: %t, want %t", test.what, found, !found)
		}
	}

	content, err := os.ReadFile(log)
	require.NoError(t, err)
	for what, pattern := range map[string]string{"a private key": "PRIVATE KEY-----", "a token": token, "managedFields": "managedFields"} {
		if strings.Contains(string(content), pattern) {
			t.Errorf("the log has %s", what)
		}
	}
	// Decode each base64 string instead of searching for the encoded key, whose encoding depends on its byte offset.
	for _, run := range regexp.MustCompile(`[A-Za-z0-9+/]{40,}={0,2}`).FindAllString(string(content), -1) {
		if decoded, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, strings.NewReader(run))); err == nil && strings.Contains(string(decoded), "PRIVATE KEY") {
			t.Error("the log has a private key in base64")
		}
	}
	if !strings.Contains(string(content), base64.StdEncoding.EncodeToString(certificate)) {
		t.Error("the log doesn't have the certificate that was signed")
	}
}

// Passing the output of "pinnace audit-policy" as the policy file has the same effect as the default policy.
func TestAuditPolicyCanBeCopied(t *testing.T) {
	t.Parallel()
	policy, err := exec.Command(ts.Binary(t), "audit-policy").Output()
	require.NoError(t, err)
	dir := t.TempDir()
	ts.WriteFile(t, filepath.Join(dir, "policy.yaml"), string(policy))
	log := filepath.Join(dir, "audit.log")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--audit-policy-file=" + filepath.Join(dir, "policy.yaml"), "--audit-log-path=" + log}})
	read := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces"}, http.StatusOK)
	refused := ts.MustSend(t, ts.Request{Config: rest.AnonymousClientConfig(config), Method: http.MethodGet, Path: "/api/v1/namespaces"}, http.StatusForbidden)
	if events := eventsOf(t, log, read); len(events) > 0 {
		t.Errorf("a read was recorded: %+v", events)
	}
	if events := eventsOf(t, log, refused); len(events) != 1 {
		t.Errorf("got %d events for the rejected request, want 1", len(events))
	}
}

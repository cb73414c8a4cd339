// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	withCustomResources = "--enable-custom-resources"
	admissionAPI        = "/apis/admissionregistration.k8s.io/v1/"
	definitions         = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
)

// webhookServer counts its calls by path. As a conversion webhook it changes only the version.
type webhookServer struct {
	*httptest.Server
	mu    sync.Mutex
	calls map[string]int
}

// startWebhooks starts a server that allows a request unless deny, which may block, returns a status.
func startWebhooks(t *testing.T, deny func(path string, request *admissionv1.AdmissionRequest) *metav1.Status) *webhookServer {
	s := &webhookServer{calls: map[string]int{}}
	s.Server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.calls[r.URL.Path]++
		s.mu.Unlock()
		var review struct {
			metav1.TypeMeta
			Request struct {
				admissionv1.AdmissionRequest
				DesiredAPIVersion string
				Objects           []map[string]any
			}
		}
		_ = json.NewDecoder(r.Body).Decode(&review) // the server reports the invalid response
		for _, object := range review.Request.Objects {
			object["apiVersion"] = review.Request.DesiredAPIVersion
		}
		status := deny(r.URL.Path, &review.Request.AdmissionRequest)
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{"apiVersion": review.APIVersion, "kind": review.Kind, "response": map[string]any{
			"uid": review.Request.UID, "allowed": status == nil, "status": status,
			"convertedObjects": review.Request.Objects, "result": metav1.Status{Status: metav1.StatusSuccess},
		}})
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *webhookServer) count(path string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls[path]
}

func (s *webhookServer) clientConfig(path string) string {
	return fmt.Sprintf(`{"url": %q, "caBundle": %q}`, s.URL+path, base64.StdEncoding.EncodeToString(userfile.EncodeCertificates(s.Certificate())))
}

// register creates a configuration of the kind "mutating" or "validating". resources is a JSON list without brackets.
func (s *webhookServer) register(admin session, kind, name, path, policy, resources string) {
	admin.t.Helper()
	ts.MustSend(admin.t, admin.request(http.MethodPost, admissionAPI+kind+"webhookconfigurations", fmt.Sprintf(`{"metadata": {"name": %q},
		"webhooks": [{"name": "%[1]s.example.test", "clientConfig": %s, "failurePolicy": %q, "sideEffects": "None",
		"timeoutSeconds": 30, "admissionReviewVersions": ["v1"],
		"rules": [{"operations": ["*"], "apiGroups": ["*"], "apiVersions": ["*"], "resources": [%s]}]}]}`,
		name, s.clientConfig(path), policy, resources)), http.StatusCreated)
}

// await repeats a request until the webhook at path has been called.
func (s *webhookServer) await(admin session, path string, request ts.Request) {
	admin.t.Helper()
	before := s.count(path)
	require.Until(admin.t, "a call of "+path, func() bool {
		ts.Send(admin.t, request)
		return s.count(path) > before
	})
}

func (s session) request(method, path, body string) ts.Request {
	request := ts.Request{Config: s.restConfig(), Method: method, Path: path, Body: body}
	if method == http.MethodPatch {
		request.ContentType = ts.MergePatch
	}
	return request
}

func (s session) newObject(resource string) ts.Request {
	return s.request(http.MethodPost, "/api/v1/namespaces/default/"+resource, `{"metadata": {"generateName": "a-"}}`)
}

func (s session) createCRD(plural, group, conversion string, versions ...string) {
	s.t.Helper()
	for i, version := range versions {
		versions[i] = fmt.Sprintf(`{"name": %q, "served": true, "storage": %t, "schema": {"openAPIV3Schema": {"type": "object"}}}`, version, i == 0)
	}
	ts.MustSend(s.t, s.request(http.MethodPost, definitions, fmt.Sprintf(`{
		"metadata": {"name": "%s.%s", "annotations": {"api-approved.kubernetes.io": "unapproved"}},
		"spec": {"group": %[2]q, "scope": "Cluster", "names": {"plural": %[1]q, "kind": "Thing"}, "conversion": %[3]s, "versions": [%s]}}`,
		plural, group, conversion, strings.Join(versions, ","))), http.StatusCreated)
	require.Until(s.t, "discovery of "+group, func() bool {
		return strings.Contains(fmt.Sprint(ts.Send(s.t, s.request(http.MethodGet, "/apis", "")).Object), "name:"+group)
	})
}

func TestReplaceSuspendsWebhooks(t *testing.T) {
	t.Parallel()
	hooks := startWebhooks(t, func(string, *admissionv1.AdmissionRequest) *metav1.Status { return nil })
	s := adminOf(t, t.TempDir())
	process := ts.StartProcess(t, s.dir, withCustomResources)
	hooks.register(s, "mutating", "spy", "/spy", "Ignore", `"*/*"`)
	hooks.register(s, "validating", "policy", "/policy", "Fail", `"configmaps"`)
	hooks.register(s, "validating", "twin", "/policy", "Ignore", `"secrets"`)
	s.createCRD("things", "example.test", `{"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": `+
		hooks.clientConfig("/convert")+`}}`, "v1", "v2")
	newThing := func() ts.Request {
		return s.request(http.MethodPost, "/apis/example.test/v2/things", `{"apiVersion": "example.test/v2", "kind": "Thing", "metadata": {"generateName": "a-"}}`)
	}
	hooks.await(s, "/spy", s.newObject("secrets"))
	hooks.await(s, "/policy", s.newObject("secrets"))
	hooks.await(s, "/convert", newThing())

	s.ok("ca replace pinnace-serving", "Replaced")
	hooks.await(s, "/policy", s.newObject("configmaps"))

	const suspended = `[^\n]*Suspended\n`
	s.ok("ca replace --all", `mutatingwebhookconfiguration/spy +spy.example.test +`+hooks.URL+`/spy +Ignore`+suspended+
		`\S+/policy`+suspended+`\S+/twin`+suspended+`customresourcedefinition/things.example.test`+suspended+".*webhook confirm")
	wantSuspended := func(login string) {
		t.Helper()
		calls := func() int { return hooks.count("/spy") + hooks.count("/policy") + hooks.count("/convert") }
		before := calls()
		ts.MustSend(t, s.newObject("secrets"), http.StatusCreated)
		s.newUser(login, "").authenticatesAs(login)
		for _, request := range []ts.Request{s.newObject("configmaps"), newThing()} {
			if message := ts.Send(t, request).Message(); !strings.Contains(message, "suspended") {
				t.Errorf("%s: got %q, want a refusal that names the suspension", request.Path, message)
			}
		}
		require.NoError(t, ts.DiffError(before, calls()))
	}
	wantSuspended("ada")

	// Neither an unrelated edit nor a restart confirms a webhook.
	ts.MustSend(t, s.request(http.MethodPatch, admissionAPI+"mutatingwebhookconfigurations/spy", `{"metadata": {"labels": {"a": "b"}}}`))
	require.NoError(t, process.Stop(t, syscall.SIGTERM))
	ts.StartProcess(t, s.dir, withCustomResources)
	wantSuspended("bob")

	s.fails("webhook confirm policy", "not in the column OBJECT")
	s.ok("webhook confirm validatingwebhookconfiguration/policy customresourcedefinition.apiextensions.k8s.io/things.example.test", "Active.*Active")
	hooks.await(s, "/policy", s.newObject("configmaps"))
	hooks.await(s, "/convert", newThing())
	before := hooks.count("/policy")
	ts.MustSend(t, s.newObject("secrets"), http.StatusCreated)
	require.NoError(t, ts.DiffError(before, hooks.count("/policy"))) // the twin has the same URL

	// A confirmation outlasts a rotation, and a manifest without the annotation. New webhooks need none.
	s.ok("ca rotate pinnace --publish-for=0s", "signs now")
	ts.MustSend(t, s.request(http.MethodPatch, admissionAPI+"validatingwebhookconfigurations/policy", `{"metadata": {"annotations": null}}`))
	hooks.register(s, "validating", "new", "/new", "Fail", `"serviceaccounts"`)
	hooks.await(s, "/new", s.newObject("serviceaccounts"))
	s.ok("webhook list", `/spy`+suspended+`\S+/new[^\n]*Active\n\S+/policy[^\n]*Active\n\S+/twin`+suspended)

	s.ok("ca replace pinnace -o json", `/new`+suspended+`.*\n{`)
	wantSuspended("eve")
}

func TestWebhookCannotBlockReplace(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	hooks := startWebhooks(t, func(string, *admissionv1.AdmissionRequest) *metav1.Status { return &metav1.Status{Message: "no"} })
	etcd := "--etcd-servers=" + ts.StartEtcd(t).Endpoints()[0]
	first, second := adminOf(t, t.TempDir()), adminOf(t, t.TempDir())
	leader := ts.StartProcess(t, first.dir, etcd, withCustomResources)
	first.ok("ca bundle", "BEGIN")
	noError(t, os.CopyFS(second.path("pki"), os.DirFS(first.path("pki"))))
	ts.StartProcess(t, second.dir, etcd, withCustomResources)
	for _, kind := range []string{"validating", "mutating"} {
		hooks.register(first, kind, "block", "/"+kind, "Fail", `"*/*"`)
		hooks.await(first, "/"+kind, first.newObject("secrets"))
		hooks.await(second, "/"+kind, second.newObject("secrets"))
	}
	// The next leader must get the Lease.
	require.NoError(t, leader.Stop(t, syscall.SIGTERM))
	ts.StartProcess(t, first.dir, etcd, withCustomResources)

	first.ok("ca replace --all", "Replaced CA pinnace:.*/block[^\n]*Suspended")
	before := hooks.count("/mutating") + hooks.count("/validating")
	for _, replica := range []session{first, second} {
		ts.MustSend(t, replica.newObject("secrets"), http.StatusInternalServerError)
	}
	for _, kind := range []string{"validating", "mutating"} {
		ts.MustSend(t, second.request(http.MethodDelete, admissionAPI+kind+"webhookconfigurations/block", ""))
	}
	require.Eventually(t, func() error { return ts.DiffError(http.StatusCreated, ts.Send(t, first.newObject("secrets")).Code) })
	require.NoError(t, ts.DiffError(before, hooks.count("/mutating")+hooks.count("/validating")))
}

func TestReplaceEndsDelayedRequests(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	hooks := startWebhooks(t, func(_ string, request *admissionv1.AdmissionRequest) *metav1.Status {
		if request.Resource.Resource == "certificatesigningrequests" {
			select {
			case <-release:
			case <-t.Context().Done():
			}
		}
		return nil
	})
	s := adminOf(t, t.TempDir())
	ts.StartProcess(t, s.dir, withCustomResources)
	hooks.register(s, "mutating", "delay", "/delay", "Ignore", `"secrets", "certificatesigningrequests"`)
	hooks.await(s, "/delay", s.newObject("secrets"))

	before := hooks.count("/delay")
	request := s.request(http.MethodPost, "/apis/pki.pinnace.dev/v1alpha1/certificateissuances", fmt.Sprintf(`{"metadata": {"name": "late"},
		"spec": {"request": %q, "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"]}}`,
		base64.StdEncoding.EncodeToString(ts.CertificateRequest(t))))
	code := make(chan int, 1)
	go func() {
		defer close(code)
		code <- ts.Send(t, request).Code
	}()
	require.Until(t, "the delayed request", func() bool { return hooks.count("/delay") > before })
	s.ok("ca replace pinnace", "Replaced")
	close(release)
	require.NoError(t, ts.DiffError(http.StatusServiceUnavailable, <-code))
}

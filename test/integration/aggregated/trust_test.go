// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const frontProxy = "front-proxy-client"

// as returns a copy of config that authenticates with the given client certificate.
func as(config *rest.Config, certificate servercerts.KeyPair) *rest.Config {
	out := rest.CopyConfig(config)
	out.CertData, out.KeyData = certificate.CertPEM, certificate.KeyPEM
	return out
}

func issue(t *testing.T, ca servercerts.KeyPair, name string, groups ...string) servercerts.KeyPair {
	t.Helper()
	out, err := ca.IssueClient(name, groups, time.Hour)
	require.NoError(t, err)
	return out
}

func newCA(t *testing.T) servercerts.KeyPair {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "front-proxy", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	return ca
}

// TestAuthenticatedUser sends requests directly to Pinnace. Given the same front proxy CA, Pinnace must authenticate the same
// user as kube-apiserver does. The test reads the user from the spec of a new CSR.
func TestAuthenticatedUser(t *testing.T) {
	config, in := admin(t), namespace(t)
	const create = "{apiGroups: [certificates.k8s.io, certificates.pinnace.dev], resources: [certificatesigningrequests], verbs: [create]}"
	grant(t, create, "alice", "bob", "system:serviceaccount:"+in+":robot")
	post(t, "/api/v1/namespaces/"+in+"/serviceaccounts", "{metadata: {name: robot}}")
	token, err := shared.cluster.ServiceAccountToken(t.Context(), in, "robot")
	require.NoError(t, err)

	anonymous, ours, otherUser := rest.AnonymousClientConfig(config), direct(t), servercerts.KeyPair{}
	proxy, other := shared.cluster.FrontProxyClient(), issue(t, shared.cluster.FrontProxyCA(), "other")
	client := func(config *rest.Config) servercerts.KeyPair {
		return servercerts.KeyPair{CertPEM: config.CertData, KeyPEM: config.KeyData}
	}
	bob, impostor := client(user(t, "bob", "crew")), client(user(t, frontProxy))
	alice := http.Header{"X-Remote-User": {"alice"}, "X-Remote-Uid": {"42"}, "X-Remote-Group": {"devs", "ops"}, "X-Remote-Extra-Acme.com%2fproject": {"p1"}}
	bearer := func(token string, more http.Header) http.Header {
		out := more.Clone()
		if out == nil {
			out = http.Header{}
		}
		out.Set("Authorization", "Bearer "+token)
		return out
	}
	const (
		refused = "403 anonymous"
		unknown = "401"
	)
	for name, test := range map[string]struct {
		certificate servercerts.KeyPair
		header      http.Header
		want        string
	}{
		"front proxy with a user header":                 {proxy, alice, "201 alice  [devs ops system:authenticated] map[acme.com/project:[p1]]"},
		"front proxy with two user headers":              {proxy, http.Header{"X-Remote-User": {"alice", "admin"}}, "201 alice  [system:authenticated] map[]"},
		"front proxy without a user header":              {proxy, nil, unknown},
		"front proxy CA with a name that is not allowed": {other, alice, unknown},
		"front proxy name from another CA":               {issue(t, newCA(t), frontProxy), alice, unknown},
		"front proxy name from the client CA":            {impostor, alice, "403 " + frontProxy},
		"user header without a certificate":              {otherUser, alice, refused},
		"a client":                                       {bob, nil, "201 bob  [crew system:authenticated]"},
		"client certificate with a user header":          {bob, alice, "201 bob  [crew system:authenticated]"},
		"a token":                                        {otherUser, bearer(token.BearerToken, nil), "201 system:serviceaccount:" + in + ":robot"},
		"token with a user header":                       {otherUser, bearer(token.BearerToken, alice), "201 system:serviceaccount:" + in + ":robot"},
		"a wrong token":                                  {otherUser, bearer("wrong", nil), unknown},
		"no credentials":                                 {otherUser, nil, refused},
	} {
		t.Run(name, func(t *testing.T) {
			request := call{method: http.MethodPost, path: nativeCSRsPath + "?dryRun=All", header: test.header,
				body: signingRequest("a", "example.com/robot", "", gen.RobotRequest())}
			native := send(t, as(anonymous, test.certificate), request)
			request.path, request.body = renamed(request.path), renamed(request.body)
			got := send(t, as(ours, test.certificate), request)
			wantSame(t, native, got)
			if subjects := identity(got); !strings.HasPrefix(subjects, test.want) {
				t.Errorf("got %s, want %s: %s", subjects, test.want, got.raw)
			}
		})
	}
}

func identity(a reply) string {
	switch a.code {
	case http.StatusCreated:
		extra, _ := a.field("spec.extra").(map[string]any)
		return fmt.Sprintf("201 %s %s %v %v", a.text("spec.username"), a.text("spec.uid"), a.field("spec.groups"), extra)
	case http.StatusForbidden:
		_, after, _ := strings.Cut(a.text("message"), `User "`)
		name, _, _ := strings.Cut(after, `"`)
		return "403 " + strings.TrimPrefix(name, "system:")
	default:
		return fmt.Sprint(a.code)
	}
}

// The UID reaches Pinnace only through a kube-apiserver flag that kubeadm does not set.
func TestImpersonation(t *testing.T) {
	t.Parallel()
	request := call{method: http.MethodPost, path: nativeCSRsPath + "?dryRun=All", body: signingRequest("a", "example.com/robot", "", gen.RobotRequest())}
	asAlice := func(config *rest.Config) *rest.Config {
		config = rest.CopyConfig(config)
		config.Impersonate = rest.ImpersonationConfig{
			UserName: "alice", UID: "77", Groups: []string{"system:masters"}, Extra: map[string][]string{"scopes": {"view"}},
		}
		return config
	}
	got := send(t, asAlice(admin(t)), call{method: request.method, path: renamed(request.path), body: renamed(request.body)})
	if want := "201 alice  [system:masters system:authenticated] map[scopes:[view]]"; identity(got) != want {
		t.Errorf("without the flag: got %s, want %s", identity(got), want)
	}

	cluster, server, err := start(t.Context(), []string{"--requestheader-uid-headers=X-Remote-Uid"})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, stop(cleanupContext(t), cluster, server)) })
	got = sendToBoth(t, asAlice(server.Config), request)
	if want := "201 alice 77 [system:masters system:authenticated] map[scopes:[view]]"; identity(got) != want {
		t.Errorf("with the flag: got %s, want %s", identity(got), want)
	}
}

const (
	// authenticationConfigMap is the ConfigMap in which kube-apiserver publishes its authentication settings for extension servers.
	authenticationConfigMap = "extension-apiserver-authentication"
	allowedNames            = "requestheader-allowed-names"
	proxyAuthorities        = "requestheader-client-ca-file"
)

// kube-apiserver recreates the ConfigMap after a deletion, and requests keep succeeding.
func TestAuthenticationConfigMapDeleted(t *testing.T) {
	client, err := kubernetes.NewForConfig(admin(t))
	require.NoError(t, err)
	maps := client.CoreV1().ConfigMaps(metav1.NamespaceSystem)
	before, err := maps.Get(t.Context(), authenticationConfigMap, metav1.GetOptions{})
	require.NoError(t, err)
	require.NoError(t, maps.Delete(t.Context(), authenticationConfigMap, metav1.DeleteOptions{}))
	ours, list := direct(t), call{path: "/apis/" + renamedApps + "/v1/daemonsets"}
	require.Eventually(t, func() error {
		mustSend(t, admin(t), list)
		forged := list
		forged.header = http.Header{"X-Remote-User": {"admin"}, "X-Remote-Group": {"system:masters"}}
		if a := send(t, as(ours, issue(t, shared.cluster.FrontProxyCA(), "other")), forged); a.code != http.StatusUnauthorized {
			t.Errorf("a client other than the front proxy got %d, want 401: %s", a.code, a.raw)
		}
		after, err := maps.Get(t.Context(), authenticationConfigMap, metav1.GetOptions{})
		if err == nil && after.UID == before.UID {
			err = fmt.Errorf("%s has not been deleted", authenticationConfigMap)
		}
		return err
	})
}

// If Pinnace may not read the ConfigMap, the error names the missing role.
func TestAuthenticationConfigMapForbidden(t *testing.T) {
	path := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, kube.WriteKubeconfig(path, user(t, "nobody")))
	_, err := startServer(t, "--kubeconfig="+path)
	if err == nil || !strings.Contains(err.Error(), "Role extension-apiserver-authentication-reader") {
		t.Errorf("got the error %v, want one that names the role", err)
	}
}

// webhook is an authorization webhook. It lets the user "picky" read only with certain selectors.
type webhook struct {
	*httptest.Server
	lock     sync.Mutex
	reviewed []authorizationv1.ResourceAttributes
}

func newWebhook(t *testing.T) *webhook {
	t.Helper()
	w := &webhook{}
	w.Server = httptest.NewTLSServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		var review authorizationv1.SubjectAccessReview
		if err := json.NewDecoder(request.Body).Decode(&review); err != nil {
			http.Error(response, err.Error(), http.StatusBadRequest)
			return
		}
		if reviewed := review.Spec.ResourceAttributes; reviewed != nil && review.Spec.User == "picky" {
			w.lock.Lock()
			w.reviewed = append(w.reviewed, *reviewed)
			w.lock.Unlock()
			review.Status.Allowed = reviewed.FieldSelector != nil && reviewed.LabelSelector != nil
		}
		response.Header().Set("Content-Type", jsonType)
		_ = json.NewEncoder(response).Encode(review)
	}))
	t.Cleanup(w.Close)
	return w
}

func caPEM(server *httptest.Server) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
}

// TestTrust changes the front proxy settings of a dedicated cluster. Each step depends on the previous one.
func TestTrust(t *testing.T) {
	t.Parallel()
	needCluster(t)
	authorizer := newWebhook(t)
	webhookConfig := filepath.Join(t.TempDir(), "webhook")
	webhookClient := &rest.Config{Host: authorizer.URL, CAData: caPEM(authorizer.Server)}
	require.NoError(t, kube.WriteKubeconfig(webhookConfig, webhookClient))
	cluster := &kube.Cluster{Args: kube.KubeadmArgs("--requestheader-allowed-names=",
		"--authorization-mode=Node,Webhook,RBAC", "--authorization-webhook-version=v1", "--authorization-webhook-config-file="+webhookConfig)}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := cluster.Stop(cleanupContext(t)); err != nil {
			t.Error(err)
		}
	})
	c := trustSteps{cluster: cluster}
	t.Run("no allowed names", c.testNoAllowedNames)
	c.publish(t, allowedNames, `["`+frontProxy+`"]`)
	var err error
	if c.ours, err = startServer(t, installed(t, cluster)...); err != nil {
		t.Fatal(err)
	}
	t.Run("allowed names change", c.testAllowedNamesChange)
	t.Run("front proxy CA changes", c.testFrontProxyCAChange)
	t.Run("selectors are forwarded", func(t *testing.T) { c.selectors(t, authorizer) })
	t.Run("the host is unavailable", c.testHostUnavailable)
	t.Run("no front proxy", c.testNoFrontProxy)
}

type trustSteps struct {
	cluster *kube.Cluster
	// The "ours" config connects to a Pinnace server that accepts only the front proxies listed in requestheader-allowed-names.
	ours *rest.Config
}

func (s *trustSteps) client(t *testing.T) (*rest.Config, kubernetes.Interface) {
	t.Helper()
	config, err := s.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	return config, client
}

func (s *trustSteps) publish(t *testing.T, key, value string) {
	t.Helper()
	_, client := s.client(t)
	patch, err := json.Marshal(map[string]any{"data": map[string]string{key: value}})
	require.NoError(t, err)
	if _, err := client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Patch(t.Context(), authenticationConfigMap, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		t.Fatal(err)
	}
}

// asAdmin sends a request as a front proxy that asserts an administrator's identity.
func asAdmin(t *testing.T, ours *rest.Config, proxy servercerts.KeyPair) reply {
	t.Helper()
	return send(t, as(ours, proxy), call{path: "/apis/" + renamedApps + "/v1/daemonsets",
		header: http.Header{"X-Remote-User": {"admin"}, "X-Remote-Group": {"system:masters"}}})
}

func (s *trustSteps) awaitCode(t *testing.T, proxy servercerts.KeyPair, code int) {
	t.Helper()
	require.Eventually(t, func() error {
		if a := asAdmin(t, s.ours, proxy); a.code != code {
			return fmt.Errorf("got %d, want %d: %s", a.code, code, a.raw)
		}
		return nil
	})
}

func (s *trustSteps) testNoAllowedNames(t *testing.T) {
	kubeconfig := installed(t, s.cluster)[0]
	_, err := startServer(t, kubeconfig)
	if err == nil || !strings.Contains(err.Error(), allowedNames) || !strings.Contains(err.Error(), "--allow-any-proxy-name") {
		t.Errorf("got the error %v, want one that names requestheader-allowed-names and --allow-any-proxy-name", err)
	}
	permissive, err := startServer(t, kubeconfig, "--allow-any-proxy-name")
	require.NoError(t, err)
	if a := asAdmin(t, permissive, issue(t, s.cluster.FrontProxyCA(), "anybody")); a.code != http.StatusOK {
		t.Errorf("got %d, want 200: %s", a.code, a.raw)
	}
	if a := asAdmin(t, permissive, issue(t, newCA(t), frontProxy)); a.code != http.StatusUnauthorized {
		t.Errorf("new CA: got %d, want 401: %s", a.code, a.raw)
	}
}

func (s *trustSteps) testAllowedNamesChange(t *testing.T) {
	proxy, next := s.cluster.FrontProxyClient(), issue(t, s.cluster.FrontProxyCA(), "next")
	s.awaitCode(t, proxy, http.StatusOK)
	s.awaitCode(t, next, http.StatusUnauthorized)
	s.publish(t, allowedNames, `["`+frontProxy+`", "next"]`)
	s.awaitCode(t, next, http.StatusOK)
	s.publish(t, allowedNames, `[]`)
	s.awaitCode(t, proxy, http.StatusUnauthorized)
	s.awaitCode(t, next, http.StatusUnauthorized)
	s.publish(t, allowedNames, `["`+frontProxy+`"]`)
	s.awaitCode(t, proxy, http.StatusOK)
}

func (s *trustSteps) testFrontProxyCAChange(t *testing.T) {
	was, next := s.cluster.FrontProxyCA(), newCA(t)
	proxy := issue(t, next, frontProxy)
	s.awaitCode(t, proxy, http.StatusUnauthorized)
	s.publish(t, proxyAuthorities, string(was.CertPEM)+string(next.CertPEM))
	s.awaitCode(t, proxy, http.StatusOK)
	s.awaitCode(t, s.cluster.FrontProxyClient(), http.StatusOK)
	require.Eventually(t, func() error {
		// Publish the new CA on every attempt, because kube-apiserver adds its own CA back once a minute.
		s.publish(t, proxyAuthorities, string(next.CertPEM))
		if a := asAdmin(t, s.ours, s.cluster.FrontProxyClient()); a.code != http.StatusUnauthorized {
			return fmt.Errorf("the previous CA is still trusted: %d", a.code)
		}
		return nil
	})
	s.awaitCode(t, proxy, http.StatusOK)
	s.publish(t, proxyAuthorities, string(was.CertPEM))
	s.awaitCode(t, s.cluster.FrontProxyClient(), http.StatusOK)
}

func (s *trustSteps) selectors(t *testing.T, authorizer *webhook) {
	picky := call{path: "/apis/" + renamedApps + "/v1/namespaces/default/daemonsets", header: http.Header{"X-Remote-User": {"picky"}}}
	ours := as(s.ours, s.cluster.FrontProxyClient())
	if a := send(t, ours, picky); a.code != http.StatusForbidden {
		t.Errorf("without selectors: got %d, want 403: %s", a.code, a.raw)
	}
	picky.path += "?fieldSelector=metadata.name%3Dmine&labelSelector=app+in+(x,y),!old"
	if a := send(t, ours, picky); a.code != http.StatusOK {
		t.Errorf("with selectors: got %d, want 200: %s", a.code, a.raw)
	}
	authorizer.lock.Lock()
	defer authorizer.lock.Unlock()
	reviewed := authorizationv1.ResourceAttributes{Namespace: "default", Verb: "list", Group: renamedApps, Version: "v1", Resource: "daemonsets"}
	narrowed := reviewed
	narrowed.Name = "mine" // a field selector for a single name also sets the name attribute
	narrowed.FieldSelector = &authorizationv1.FieldSelectorAttributes{Requirements: []metav1.FieldSelectorRequirement{
		{Key: "metadata.name", Operator: metav1.FieldSelectorOpIn, Values: []string{"mine"}}}}
	narrowed.LabelSelector = &authorizationv1.LabelSelectorAttributes{Requirements: []metav1.LabelSelectorRequirement{
		{Key: "app", Operator: metav1.LabelSelectorOpIn, Values: []string{"x", "y"}}, {Key: "old", Operator: metav1.LabelSelectorOpDoesNotExist}}}
	if diff := cmp.Diff([]authorizationv1.ResourceAttributes{reviewed, narrowed}, authorizer.reviewed); diff != "" {
		t.Errorf("requests to the host's authorizer (-want +got):\n%s", diff)
	}
}

func (s *trustSteps) testHostUnavailable(t *testing.T) {
	require.NoError(t, s.cluster.StopServer(t.Context()))
	proxy, sets := as(s.ours, s.cluster.FrontProxyClient()), renamed("/apis/apps/v1/daemonsets")
	t.Run("requests", func(t *testing.T) {
		for name, test := range map[string]struct {
			config *rest.Config
			call
			code int
		}{
			"authorization":        {proxy, call{path: sets, header: http.Header{"X-Remote-User": {"picky"}}}, http.StatusInternalServerError},
			"token authentication": {s.ours, call{path: sets, header: http.Header{"Authorization": {"Bearer abc"}}}, http.StatusUnauthorized},
			"namespace lookup": {proxy, call{method: http.MethodPost, path: renamed(nativeDaemonSetsPath("new")), body: renamed(nativeDaemonSet("a", "")),
				header: http.Header{"X-Remote-User": {"admin"}, "X-Remote-Group": {"system:masters"}}}, http.StatusInternalServerError},
			"liveness": {s.ours, call{path: "/livez"}, http.StatusOK},
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				if a := send(t, test.config, test.call); a.code != test.code {
					t.Errorf("got %d, want %d: %s", a.code, test.code, a.raw)
				}
			})
		}
	})
}

// If kube-apiserver has no front proxy CA, it cannot proxy requests to Pinnace. Pinnace stays up, and the APIService reports the
// reason.
func (s *trustSteps) testNoFrontProxy(t *testing.T) {
	s.cluster.Args = []string{"--requestheader-client-ca-file=", "--requestheader-allowed-names="}
	require.NoError(t, s.cluster.StartServer(t.Context()))
	config, client := s.client(t)
	maps := client.CoreV1().ConfigMaps(metav1.NamespaceSystem)
	require.NoError(t, maps.Delete(t.Context(), authenticationConfigMap, metav1.DeleteOptions{}))
	require.Eventually(t, func() error {
		found, err := maps.Get(t.Context(), authenticationConfigMap, metav1.GetOptions{})
		if err == nil && found.Data[proxyAuthorities] != "" {
			err = fmt.Errorf("%s still exists", proxyAuthorities)
		}
		return err
	})
	s.awaitCode(t, s.cluster.FrontProxyClient(), http.StatusUnauthorized)
	ours, err := startServer(t, installed(t, s.cluster)...)
	require.NoError(t, err)
	if a := asAdmin(t, ours, s.cluster.FrontProxyClient()); a.code != http.StatusUnauthorized {
		t.Errorf("got %d, want 401: %s", a.code, a.raw)
	}
	_, port, _ := strings.Cut(strings.TrimPrefix(ours.Host, "https://"), ":")
	number, err := strconv.Atoi(port)
	require.NoError(t, err)
	require.NoError(t, s.cluster.Route(t.Context(), "pinnace-system", "pinnace", number))
	const services = "/apis/apiregistration.k8s.io/v1/apiservices"
	mustSend(t, config, call{method: http.MethodPost, path: services, body: "{metadata: {name: v1." + renamedApps + "}, spec: {group: " + renamedApps +
		", version: v1, groupPriorityMinimum: 1000, versionPriority: 15, service: {namespace: pinnace-system, name: pinnace, port: " + port + "}, caBundle: " +
		base64.StdEncoding.EncodeToString(ours.CAData) + "}}"})
	require.Eventually(t, func() error {
		service := mustSend(t, config, call{path: services + "/v1." + renamedApps})
		if message := service.text("status.conditions.0.message"); !strings.HasSuffix(message, ": 401") {
			return fmt.Errorf("the APIService says %q, want the status 401", message)
		}
		return nil
	})
	if a := send(t, config, call{path: "/apis/" + renamedApps + "/v1/daemonsets"}); a.code != http.StatusServiceUnavailable {
		t.Errorf("through kube-apiserver: got %d, want 503: %s", a.code, a.raw)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	jsonType       = "application/json"
	applyPatch     = "application/apply-patch+yaml"
	mergePatch     = "application/merge-patch+json"
	strategicPatch = "application/strategic-merge-patch+json"
)

// call is an HTTP request. The method defaults to GET and the content type to JSON.
type call struct {
	method, path        string
	contentType, accept string
	body                string
	header              http.Header
}

type reply struct {
	code   int
	header http.Header
	raw    []byte
	// object is the decoded body, or nil if the body is not a JSON object.
	object map[string]any
}

func open(t *testing.T, config *rest.Config, c call) *http.Response {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	body, err := yaml.YAMLToJSON([]byte(c.body))
	if err != nil {
		t.Fatalf("%v: %s", err, c.body)
	}
	if c.body == "" {
		body = nil
	}
	request, err := http.NewRequestWithContext(t.Context(), orDefault(c.method, http.MethodGet), config.Host+c.path, strings.NewReader(string(body)))
	require.NoError(t, err)
	request.Header.Set("Accept", orDefault(c.accept, jsonType))
	if c.body != "" {
		request.Header.Set("Content-Type", orDefault(c.contentType, jsonType))
	}
	maps.Copy(request.Header, c.header)
	response, err := client.Do(request)
	if err != nil {
		t.Fatalf("%s %s: %v", request.Method, c.path, err)
	}
	return response
}

func send(t *testing.T, config *rest.Config, c call) reply {
	t.Helper()
	response := open(t, config, c)
	defer func() { _ = response.Body.Close() }()
	raw, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatalf("%s %s: %v", c.method, c.path, err)
	}
	out := reply{code: response.StatusCode, header: response.Header, raw: raw}
	// Ignore the error: if the body is not a JSON object, tests read out.raw instead.
	_ = json.Unmarshal(raw, &out.object)
	return out
}

func mustSend(t *testing.T, config *rest.Config, c call) reply {
	t.Helper()
	a := send(t, config, c)
	if a.code >= http.StatusMultipleChoices {
		t.Fatalf("%s %s: %d: %s", orDefault(c.method, http.MethodGet), c.path, a.code, a.raw)
	}
	return a
}

func post(t *testing.T, path, object string) reply {
	t.Helper()
	return mustSend(t, admin(t), call{method: http.MethodPost, path: path, body: object})
}

// field returns the value at a path such as spec.containers.0.name, or nil.
func (r reply) field(path string) any {
	var value any = r.object
	for key := range strings.SplitSeq(path, ".") {
		switch in := value.(type) {
		case map[string]any:
			value = in[key]
		case []any:
			i, err := strconv.Atoi(key)
			if err != nil || i >= len(in) {
				return nil
			}
			value = in[i]
		default:
			return nil
		}
	}
	return value
}

func (r reply) text(path string) string {
	text, _ := r.field(path).(string)
	return text
}

func orDefault(value, fallback string) string {
	if value == "" {
		return fallback
	}
	return value
}

func admin(t *testing.T) *rest.Config {
	t.Helper()
	return user(t, "admin", "system:masters")
}

// direct returns a client config without credentials that reaches the shared Pinnace server directly, bypassing kube-apiserver.
func direct(t *testing.T) *rest.Config {
	t.Helper()
	client, err := dynamic.NewForConfig(admin(t))
	require.NoError(t, err)
	found, err := client.Resource(apiServices()).Get(t.Context(), "v1.apps.pinnace.dev", metav1.GetOptions{})
	require.NoError(t, err)
	service, _, err := unstructured.NestedMap(found.Object, "spec", "service")
	require.NoError(t, err)
	ca, _, err := unstructured.NestedString(found.Object, "spec", "caBundle")
	require.NoError(t, err)
	port, _ := service["port"].(int64)
	return &rest.Config{Host: "https://127.0.0.1:" + strconv.FormatInt(port, 10), QPS: -1,
		CAData: decodeBase64(t, ca), ServerName: service["name"].(string) + "." + service["namespace"].(string) + ".svc"}
}

func randomName(t *testing.T) string {
	t.Helper()
	return unique(t) + "-" + utilrand.String(5)
}

func namespace(t *testing.T) string {
	t.Helper()
	name := randomName(t)
	post(t, "/api/v1/namespaces", "{metadata: {name: "+name+"}}")
	return name
}

func decodeBase64(t *testing.T, text string) []byte {
	t.Helper()
	data, err := base64.StdEncoding.DecodeString(text)
	require.NoError(t, err)
	return data
}

func cleanupContext(t *testing.T) context.Context {
	t.Helper()
	return context.WithoutCancel(t.Context())
}

// startServer runs "pinnace aggregated" without an APIService until the test ends, and returns a client config without
// credentials.
func startServer(t *testing.T, args ...string) (*rest.Config, error) {
	t.Helper()
	files, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki"), Names: []string{"pinnace.pinnace-system.svc"}})
	require.NoError(t, err)
	o, err := options.NewAggregated()
	require.NoError(t, err)
	o.ServerRun.ShutdownDelayDuration = 0 // there are no aggregator connections to drain
	if err := o.Parse(append([]string{"--bind-address=127.0.0.1", "--secure-port=0", "--data-dir=" + t.TempDir(), "--api-group-suffix=pinnace.dev",
		"--tls-cert-file=" + files.ServingCertFile, "--tls-private-key-file=" + files.ServingKeyFile}, args...)); err != nil {
		t.Fatal(err)
	}
	completed, err := o.Complete()
	require.NoError(t, err)
	require.NoError(t, completed.Validate())
	config, err := server.NewConfig(t.Context(), completed)
	if err != nil {
		return nil, err
	}
	s, err := server.New(t.Context(), config.Complete())
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(cleanupContext(t))
	ended := make(chan error, 1)
	go func() { ended <- s.Run(running) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	ready, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	return &rest.Config{Host: s.URL(), QPS: -1, CAData: files.CA.CertPEM}, s.WaitReady(ready)
}

// grant gives users cluster-wide RBAC permissions and waits until kube-apiserver enforces them. Call it before a user's first
// request, because Pinnace caches denials for several seconds.
func grant(t *testing.T, rules string, users ...string) {
	t.Helper()
	config := admin(t)
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	role := &rbacv1.ClusterRole{GenerateName: unique(t) + "-"}
	require.NoError(t, yaml.Unmarshal([]byte("["+rules+"]"), &role.Rules))
	// Add a rule for a unique URL to the role. Once a user may access that URL, the role's other rules are also in effect.
	marker := randomName(t)
	role.Rules = append(role.Rules, rbacv1.PolicyRule{NonResourceURLs: []string{"/" + marker}, Verbs: []string{"get"}})
	if role, err = client.RbacV1().ClusterRoles().Create(t.Context(), role, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	binding := &rbacv1.ClusterRoleBinding{Name: role.Name,
		RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name}}
	for _, user := range users {
		binding.Subjects = append(binding.Subjects, rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user})
	}
	if _, err := client.RbacV1().ClusterRoleBindings().Create(t.Context(), binding, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	require.Eventually(t, func() error {
		for _, user := range users {
			reviewed := authorizationv1.SubjectAccessReviewSpec{User: user, NonResourceAttributes: &authorizationv1.NonResourceAttributes{Path: "/" + marker, Verb: "get"}}
			review, err := client.AuthorizationV1().SubjectAccessReviews().Create(t.Context(), &authorizationv1.SubjectAccessReview{Spec: reviewed}, metav1.CreateOptions{})
			if err != nil {
				return err
			}
			if !review.Status.Allowed {
				return fmt.Errorf("%s has not been granted %s", user, rules)
			}
		}
		return nil
	})
}

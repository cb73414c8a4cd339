// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeCluster simulates cluster states that are slow or impossible to produce with a real kube-apiserver.
type fakeCluster struct {
	objects []runtime.Object
	// paths maps request paths to JSON response bodies. Other paths return 404.
	paths map[string]any
	// latency is the simulated duration of each request. If err is set, every request fails with it.
	latency time.Duration
	err     error
	// refuse injects errors into requests of the typed client.
	refuse func(verb, resource string) error
	// forbidden is the permission that SubjectAccessReviews deny, as "RESOURCE" or "VERB RESOURCE". All others are allowed.
	forbidden   string
	server      *doctor.Server
	findService bool
}

func (fc *fakeCluster) Get(_ context.Context, path string) (*doctor.Response, error) {
	if fc.err != nil {
		return nil, fc.err
	}
	now := time.Now()
	response := &doctor.Response{Code: http.StatusOK, Date: now.Truncate(time.Second), Asked: now.Add(-fc.latency), Answered: now}
	content, found := fc.paths[path]
	if verbatim, ok := content.(*doctor.Response); ok {
		return verbatim, nil
	}
	if !found {
		response.Code = http.StatusNotFound
	}
	var err error
	response.Body, err = json.Marshal(content)
	return response, err
}

func (fc *fakeCluster) report(t *testing.T) string {
	t.Helper()
	var out strings.Builder
	fc.examine(t).Print(&out, 0)
	return out.String()
}

func (fc *fakeCluster) examine(t *testing.T) doctor.Report {
	t.Helper()
	client := fake.NewClientset(fc.objects...)
	client.PrependReactor("*", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if fc.refuse == nil {
			return false, nil, nil
		}
		err := fc.refuse(action.GetVerb(), action.GetResource().Resource)
		return err != nil, nil, err
	})
	client.PrependReactor("create", "subjectaccessreviews", func(action clienttesting.Action) (bool, runtime.Object, error) {
		review := action.(clienttesting.CreateAction).GetObject().(*authorizationv1.SubjectAccessReview).DeepCopy()
		attributes := review.Spec.ResourceAttributes
		review.Status.Allowed = attributes.Resource != fc.forbidden && attributes.Verb+" "+attributes.Resource != fc.forbidden
		return true, review, nil
	})
	config := doctor.Config{Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: waitTimeout}
	config.Server, config.FindService = fc.server, fc.findService
	return doctor.Examine(t.Context(), doctor.Clients{Kube: client, Paths: fc}, config)
}

func newFakeCluster(apiServices []any, paths map[string]any, objects ...runtime.Object) *fakeCluster {
	out := &fakeCluster{objects: objects, paths: map[string]any{
		"/version": map[string]any{"gitVersion": "v1.37.2"}, "/apis/apiregistration.k8s.io/v1/apiservices": map[string]any{"items": apiServices},
	}}
	maps.Copy(out.paths, paths)
	return out
}

// localAPIService returns the APIService of a group that kube-apiserver serves itself.
func localAPIService(group string) any {
	return map[string]any{"metadata": map[string]any{"name": "v1." + group}, "spec": map[string]any{"group": group, "version": "v1"}}
}

// remoteAPIService returns an APIService that points to Pinnace, with the given Available condition.
func remoteAPIService(group, available, reason, message string) any {
	return map[string]any{
		"metadata": map[string]any{"name": "v1." + group},
		"spec": map[string]any{
			"group": group, "version": "v1", "service": map[string]any{"namespace": "pinnace-system", "name": "pinnace", "port": 443},
		},
		"status": map[string]any{"conditions": []any{map[string]any{"type": "Available", "status": available, "reason": reason, "message": message}}},
	}
}

func availableAPIService(group string) any {
	return remoteAPIService(group, "True", "Passed", "all checks passed")
}

// The since function sets the lastTransitionTime of an APIService's condition to the given duration in the past.
func since(ago time.Duration, apiService any) any {
	conditions := apiService.(map[string]any)["status"].(map[string]any)["conditions"].([]any)
	conditions[0].(map[string]any)["lastTransitionTime"] = metav1.NewTime(time.Now().Add(-ago))
	return apiService
}

// serverPod returns a Pinnace pod that has been ready for the given duration. Zero means not ready.
func serverPod(ready time.Duration, args ...string) *corev1.Pod {
	pod := &corev1.Pod{
		Namespace: "pinnace-system", Name: "pinnace-0", Labels: map[string]string{"a": "b"},
		Spec: corev1.PodSpec{ServiceAccountName: "custom", Containers: []corev1.Container{{Args: append([]string{"aggregated"}, args...)}}},
	}
	if ready > 0 {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(time.Now().Add(-ready))}}
	}
	return pod
}

// autoManaged adds the label that kube-apiserver puts on its own APIServices.
func autoManaged(apiService any, value string) any {
	apiService.(map[string]any)["metadata"].(map[string]any)["labels"] = map[string]any{"kube-aggregator.kubernetes.io/automanaged": value}
	return apiService
}

func authenticationConfigMap(names string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: "kube-system", Name: "extension-apiserver-authentication",
		Data: map[string]string{"requestheader-client-ca-file": "some", "requestheader-allowed-names": names},
	}
}

func service(spec corev1.ServiceSpec) *corev1.Service {
	return &corev1.Service{Namespace: "pinnace-system", Name: "pinnace", Spec: spec}
}

func TestExamine(t *testing.T) {
	t.Parallel()
	kinds := func(kinds ...string) any {
		var out []any
		for _, kind := range kinds {
			out = append(out, map[string]any{"kind": kind})
		}
		return map[string]any{"resources": out}
	}
	for name, test := range map[string]struct {
		cluster *fakeCluster
		// want lists regular expressions that lines of the report must match.
		want []string
	}{
		"no kube-apiserver": {
			cluster: &fakeCluster{err: errors.New("dial tcp: connection refused")},
			want:    []string{`^problem  cluster  cannot reach the API server: dial tcp: connection refused → check that it is running, and that the kubeconfig's context names it\n$`},
		},
		"a standalone Pinnace": {
			cluster: newFakeCluster(nil, map[string]any{"/version": map[string]any{"gitVersion": "v1.37.2+pinnace-v0.3.1"},
				"/apis/pki.pinnace.dev/v1alpha1/certificateauthorities": json.RawMessage(`{"items": [{"metadata": {"name": "healthy"}},
					{"metadata": {"name": "aging"}, "status": {"message": "expires", "keys": [{"phase": "Active", "notAfter": "2999-01-01T00:00:00Z"}]}},
					{"metadata": {"name": "old"}, "status": {"message": "expired", "keys": [{"phase": "Active", "notAfter": "2001-01-01T00:00:00Z"}]}}]}`),
				"/pki/grants": struct{}{},
			}),
			want: []string{`^skipped +cluster +this is a standalone Pinnace \(v1\.37\.2\+pinnace-v0\.3\.1\), so only its CAs .* → .*\n` +
				`warning +authorities +CA aging: expires\nproblem +authorities +CA old: expired\nok +grants +no grant is suspended\n$`},
		},
		"a test server as the host": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")},
				map[string]any{"/version": map[string]any{"gitVersion": "v1.37.2+pinnace-v0.3.1"}}),
			want: []string{`^ok +cluster +kube-apiserver v1\.37\.2\+pinnace-v0\.3\.1 is reachable\n`},
		},
		"default cluster without Pinnace": {
			cluster: newFakeCluster([]any{localAPIService("apps"), localAPIService("certificates.k8s.io")}, nil, authenticationConfigMap(`["front"]`)),
			want: []string{`problem  registration  kube-apiserver serves apps/v1 and certificates\.k8s\.io/v1 itself, and no APIService points to Service pinnace-system/pinnace → ` +
				`.*: helm install pinnace artifacts/charts/pinnace --namespace pinnace-system --create-namespace --wait\n`},
		},
		"renamed groups whose APIServices were deleted": {
			cluster: newFakeCluster([]any{localAPIService("apps"), localAPIService("certificates.k8s.io")}, nil,
				service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(time.Hour, "--api-group-suffix=example.com")),
			want: []string{`problem  registration  there is no APIService v1\.apps\.example\.com and no v1\.certificates\.example\.com, so no request reaches Pinnace`},
		},

		"a takeover with the manifests of an earlier release": {
			cluster: newFakeCluster([]any{localAPIService("apps"), availableAPIService("certificates.k8s.io")}, nil),
			want:    []string{`warning  registration  there is no APIService v1alpha1\.pki\.pinnace\.dev, so clients cannot list or revoke .* → .*/takeover\n`},
		},
		"APIService with the automanaged label": {
			cluster: newFakeCluster([]any{autoManaged(availableAPIService("certificates.k8s.io"), "onstart"), autoManaged(localAPIService("apps"), "onstart")}, nil),
			want: []string{`warning  registration  kube-apiserver treats v1\.certificates\.k8s\.io as its own, and deletes or rewrites it when it starts: .* → remove the label: ` +
				`kubectl label apiservice v1\.certificates\.k8s\.io kube-aggregator\.kubernetes\.io/automanaged-\n`},
		},

		"a port that the Service doesn't have": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "ServicePortError", `service/pinnace in "pinnace-system" is not listening on port 443`)}, nil),
			want:    []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: Service pinnace-system/pinnace has no port 443 → set one of its ports in spec\.service\.port `},
		},
		"no pod that is ready": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "MissingEndpoints", "odd"), remoteAPIService("certificates.pinnace.dev", "False", "MissingEndpoints", "odd")}, nil),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev and v1\.certificates\.pinnace\.dev cannot be reached, .*: no pod behind Service pinnace-system/pinnace is ready ` +
				`→ check the pods: kubectl --namespace pinnace-system get pods,events\n`},
		},
		"discovery request times out": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", `failing or missing response from https://10.0.0.7:443/apis/apps.pinnace.dev/v1: `+
				`Get "https://10.0.0.7:443/apis/apps.pinnace.dev/v1": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`)}, nil),
			want: []string{`: the request timed out \(context deadline exceeded \(Client\.Timeout exceeded while awaiting headers\)\) → allow traffic from kube-apiserver `},
		},
		"aggregator stops waiting for discovery": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "timed out waiting for https://10.0.0.7:443/apis/apps.pinnace.dev/v1")}, nil),
			want:    []string{`: the request timed out \(timed out waiting\) → `},
		},
		"unrecognized discovery failure": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "failing or missing response from https://a/b: EOF")}, nil),
			want:    []string{`deletion: EOF → check that the server is running: kubectl `},
		},
		"APIService of another server is unavailable": {
			cluster: newFakeCluster([]any{map[string]any{
				"metadata": map[string]any{"name": "v1beta1.metrics.example"}, "spec": map[string]any{"service": map[string]any{"namespace": "a", "name": "b"}},
				"status": map[string]any{"conditions": []any{map[string]any{"type": "Available", "status": "False", "reason": "ServiceNotFound"}}},
			}}, nil),
			want: []string{`warning  namespaces    namespace deletion is blocked while v1beta1\.metrics\.example cannot be reached: there is no Service a/b → .*: kubectl delete apiservice v1beta1\.metrics\.example\n`},
		},

		"slow discovery": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, map[string]any{"/apis/apps.pinnace.dev/v1": nil})
				out.latency = 1500 * time.Millisecond
				return out
			}(),
			want: []string{`warning  discovery     Pinnace takes 1\.5 s to serve discovery, which delays kubectl and controllers → `},
		},
		"discovery fails although the APIService is available": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil),
			want:    []string{`problem  discovery     apps\.pinnace\.dev/v1: 404 Not Found: null → check Pinnace's log: kubectl --namespace pinnace-system logs deployment/pinnace\n`},
		},

		"no front proxy": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil),
			want:    []string{`problem  front-proxy   kube-apiserver publishes no front-proxy CA, .* → start kube-apiserver with --requestheader-client-ca-file and `},
		},
		"no allowed front-proxy names": {
			cluster: newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "MissingEndpoints", "")}, nil, authenticationConfigMap("[]")),
			want:    []string{`problem  front-proxy   the cluster does not restrict front-proxy names, .*: Pinnace does not start → .* or Pinnace with --allow-any-proxy-name\n`},
		},
		"no allowed front-proxy names, with --allow-any-proxy-name": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, authenticationConfigMap("[]")),
			want:    []string{`warning  front-proxy   the cluster does not restrict front-proxy names, .* can assert any identity → .* and Pinnace without --allow-any-proxy-name\n`},
		},

		"just started, one APIService rechecked": {
			cluster: newFakeCluster([]any{
				since(20*time.Second, remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused")), since(5*time.Second, availableAPIService("certificates.pinnace.dev")),
			}, nil),
			want: []string{`warning  availability  Pinnace has just started, .* v1\.apps\.pinnace\.dev → try again in a minute\n` +
				`ok       availability  kube-apiserver reaches Pinnace for v1\.certificates\.pinnace\.dev\n`},
		},
		"just started, pod ready but no APIService rechecked": {
			cluster: newFakeCluster([]any{since(20*time.Second, remoteAPIService("apps.pinnace.dev", "False", "MissingEndpoints", ""))}, nil,
				service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(5*time.Second)),
			want: []string{`warning  availability  Pinnace has just started, .* v1\.apps\.pinnace\.dev → `},
		},
		"still unavailable long after startup": {
			cluster: newFakeCluster([]any{since(time.Hour, remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused"))}, nil,
				service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(10*time.Minute)),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: the connection is refused `},
		},
		"became unavailable after startup": {
			cluster: newFakeCluster([]any{
				since(5*time.Second, remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused")), since(20*time.Second, availableAPIService("certificates.pinnace.dev")),
			}, nil),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: the connection is refused `},
		},

		"custom service account": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(0)),
			want:    []string{`ok       permissions   service account pinnace-system:custom has the 36 permissions that Pinnace needs\n`},
		},
		"a server without the quota plugin needs no quota permissions": {
			cluster: newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}),
				serverPod(0, "--disable-admission-plugins=PodSecurity,ResourceQuota")),
			want: []string{`ok       permissions   service account pinnace-system:custom has the 33 permissions that Pinnace needs\n`},
		},
		"no permission to create the missing Secret": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}))
				out.forbidden = "secrets"
				return out
			}(),
			want: []string{`problem  permissions   service account pinnace-system:pinnace may not get, create, update, patch secrets/pinnace-serving: .*, and does not start → .*: ` +
				`kubectl apply -k artifacts/aggregated/rbac\n`},
		},
		"no permission to watch the Secret": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}))
				out.forbidden = "watch secrets"
				return out
			}(),
			want: []string{`warning  permissions   service account pinnace-system:pinnace may not watch secrets/pinnace-serving: it takes a minute to reconcile `},
		},
		"--tls-cert-file needs no Secret permissions": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), serverPod(0, "--tls-cert-file=/a"))
				out.forbidden = "secrets"
				return out
			}(),
			want: []string{`ok       permissions   service account pinnace-system:custom has the 28 permissions that Pinnace needs\n`},
		},

		"takeover of apps removes required kinds": {
			cluster: newFakeCluster([]any{availableAPIService("apps")}, map[string]any{"/apis/apps/v1": kinds("DaemonSet", "ControllerRevision")}),
			want:    []string{`problem  kinds         the cluster does not serve Deployment, ReplicaSet and StatefulSet of apps/v1 → return the group to kube-apiserver, `},
		},
		"trust bundles of an older version": {
			cluster: newFakeCluster([]any{availableAPIService("certificates.k8s.io")}, map[string]any{
				"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest"), "/apis/certificates.k8s.io/v1beta1": kinds("ClusterTrustBundle"),
			}),
			want: []string{`ok       kinds         certificates\.k8s\.io/v1 does not serve PodCertificateRequest, and no pod uses them\n`},
		},
		"trust bundles in both versions": {
			cluster: newFakeCluster([]any{availableAPIService("certificates.k8s.io")}, map[string]any{
				"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest", "ClusterTrustBundle"), "/apis/certificates.k8s.io/v1beta1": kinds("ClusterTrustBundle"),
			}),
			want: []string{`warning  kinds         kube-apiserver serves its own ClusterTrustBundles in v1beta1, .* → create the bundles in v1, `},
		},
		"no permission to list pods": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("certificates.k8s.io")}, map[string]any{"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest")})
				out.refuse = func(verb, resource string) error {
					if verb == "list" && resource == "pods" {
						return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", errors.New(`User "eve" cannot list pods`))
					}
					return nil
				}
				return out
			}(),
			want: []string{
				`warning  kinds         certificates\.k8s\.io/v1 does not serve ClusterTrustBundle and PodCertificateRequest → make sure that no pod uses them in a projected volume\n`,
				`skipped  kinds         you cannot list pods\n`,
			},
		},
		"requests time out": {
			cluster: func() *fakeCluster {
				out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil)
				out.refuse = func(string, string) error { return context.DeadlineExceeded }
				return out
			}(),
			want: []string{`skipped  front-proxy   no response within 3m0s: .* → try again with a longer --timeout\n`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := test.cluster.report(t)
			for _, pattern := range test.want {
				if !regexp.MustCompile(pattern).MatchString(got) {
					t.Errorf("the report is\n%s\nwant a match of\n%s", got, pattern)
				}
			}
		})
	}
}

// For a server in the cluster, the certificate is read from its Secret, or from a TLS handshake if the Secret has none.
func TestCertificateInTheCluster(t *testing.T) {
	t.Parallel()
	p := newFakeServer(t, "pinnace-system")
	p.serve(t)
	registered := availableAPIService("apps.pinnace.dev").(map[string]any)
	registered["spec"].(map[string]any)["caBundle"] = p.ca.CertPEM
	registered["spec"].(map[string]any)["service"].(map[string]any)["port"] = p.port
	other := p.template
	other.Names = []string{"pinnace.default.svc"}
	wrong, err := p.ca.IssueServing(other)
	require.NoError(t, err)
	secret := func(pair servercerts.KeyPair) *corev1.Secret {
		return &corev1.Secret{Namespace: "pinnace-system", Name: "pinnace-serving", Data: map[string][]byte{"tls.crt": pair.CertPEM}}
	}
	inside := service(corev1.ServiceSpec{Type: corev1.ServiceTypeClusterIP, ClusterIP: "127.0.0.1"})
	outside := service(corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "127.0.0.1"})
	selecting := service(corev1.ServiceSpec{ClusterIP: "127.0.0.1", Selector: map[string]string{"a": "b"}})
	unreachable := service(corev1.ServiceSpec{ClusterIP: "127.0.0.2", Selector: map[string]string{"a": "b"}})
	provided := secret(wrong)
	provided.Name = "provided"
	mounting := serverPod(0, "--tls-cert-file=/tls/tls.crt")
	mounting.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "tls", MountPath: "/tls"}}
	mounting.Spec.Volumes = []corev1.Volume{{Name: "tls",
		Secret: &corev1.SecretVolumeSource{SecretName: "provided"}}}
	for name, test := range map[string]struct {
		objects []runtime.Object
		want    string
	}{
		"--tls-cert-file from a Secret": {
			objects: []runtime.Object{unreachable, mounting, provided},
			want:    `problem  certificate   the serving certificate in Secret pinnace-system/provided is for pinnace\.default\.svc, `,
		},
		"in the Secret": {
			objects: []runtime.Object{inside, secret(wrong)},
			want:    `problem  certificate   the serving certificate in Secret pinnace-system/pinnace-serving is for pinnace\.default\.svc, but kube-apiserver expects pinnace\.pinnace-system\.svc → `,
		},
		"from the handshake": {objects: []runtime.Object{inside}, want: `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `},
		"an empty Secret":    {objects: []runtime.Object{inside, secret(servercerts.KeyPair{})}, want: `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `},
		"--tls-cert-file with a leftover Secret": {
			objects: []runtime.Object{selecting, serverPod(0, "--tls-cert-file=/a"), secret(wrong)},
			want:    `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `,
		},
		"--tls-cert-file with an unreachable Service": {
			objects: []runtime.Object{unreachable, serverPod(0, "--tls-cert-file", "/a"), secret(wrong)},
			want:    `skipped  certificate   check failed: its certificate is from --tls-cert-file, and the Service is unreachable from here: `,
		},
		"damaged Secret with a valid handshake": {
			objects: []runtime.Object{outside, secret(servercerts.KeyPair{CertPEM: []byte("x")})},
			want:    `problem  certificate   Pinnace cannot restart with its serving certificate: damaged: tls\.crt in Secret pinnace-system/pinnace-serving: .* → .*: kubectl patch `,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := newFakeCluster([]any{registered}, nil, test.objects...).report(t); !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("the report is\n%s\nwant a match of\n%s", got, test.want)
			}
		})
	}
}

func TestCAInjector(t *testing.T) {
	t.Parallel()
	injected := availableAPIService("apps.pinnace.dev").(map[string]any)
	injected["metadata"].(map[string]any)["annotations"] = map[string]string{"cert-manager.io/inject-ca-from": "pinnace-system/pinnace"}
	const conflict = "problem  certificate   a CA injector and Pinnace both write the caBundle of v1.apps.pinnace.dev → "
	for arg, want := range map[string]bool{"--v=2": true, "--tls-cert-file=/a": false} {
		pod := serverPod(time.Hour, arg)
		report := newFakeCluster([]any{injected}, nil, service(corev1.ServiceSpec{Selector: pod.Labels}), pod).report(t)
		if got := strings.Contains(report, conflict); got != want {
			t.Errorf("with %s, a conflict is reported: %t, want %t:\n%s", arg, got, want, report)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"context"
	"encoding/json"
	"errors"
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

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/doctor"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

// scene is what no test can make of a real kube-apiserver, or not in a moment.
type scene struct {
	objects []runtime.Object
	// paths are answers as JSON. Unknown paths are not found.
	paths map[string]any
	// took is how long each seems to have taken, and err what there is instead of an answer.
	took time.Duration
	err  error
	// refuse returns the error of a request of the typed client.
	refuse func(verb, resource string) error
	// forbidden is a resource, or a verb and a resource, that service accounts may not use. They may do everything else.
	forbidden string
	server    *doctor.Server
}

// Get implements doctor.Getter.
func (s *scene) Get(_ context.Context, path string) (*doctor.Answer, error) {
	if s.err != nil {
		return nil, s.err
	}
	now := time.Now()
	answer := &doctor.Answer{Code: http.StatusOK, Date: now.Truncate(time.Second), Asked: now.Add(-s.took), Answered: now}
	content, found := s.paths[path]
	if verbatim, ok := content.(*doctor.Answer); ok {
		return verbatim, nil
	}
	if !found {
		answer.Code = http.StatusNotFound
	}
	var err error
	answer.Body, err = json.Marshal(content)
	return answer, err
}

// report examines the scene.
func (s *scene) report(t *testing.T) string {
	t.Helper()
	client := fake.NewClientset(s.objects...)
	client.PrependReactor("*", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if s.refuse == nil {
			return false, nil, nil
		}
		err := s.refuse(action.GetVerb(), action.GetResource().Resource)
		return err != nil, nil, err
	})
	client.PrependReactor("create", "subjectaccessreviews", func(action clienttesting.Action) (bool, runtime.Object, error) {
		review := action.(clienttesting.CreateAction).GetObject().(*authorizationv1.SubjectAccessReview).DeepCopy()
		asked := review.Spec.ResourceAttributes
		review.Status.Allowed = asked.Resource != s.forbidden && asked.Verb+" "+asked.Resource != s.forbidden
		return true, review, nil
	})
	config := doctor.Config{Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: patience}
	config.Server = s.server
	var out strings.Builder
	doctor.Examine(t.Context(), doctor.Clients{Kube: client, Paths: s}, config).Print(&out, 0)
	return out.String()
}

// with returns a scene with a kube-apiserver that has APIServices and further answers.
func with(apiServices []any, paths map[string]any, objects ...runtime.Object) *scene {
	out := &scene{objects: objects, paths: map[string]any{
		"/version": map[string]any{"gitVersion": "v1.37.2"}, "/apis/apiregistration.k8s.io/v1/apiservices": map[string]any{"items": apiServices},
	}}
	for path, answer := range paths {
		out.paths[path] = answer
	}
	return out
}

// own is the APIService of a group that kube-apiserver serves itself.
func own(group string) any {
	return map[string]any{"metadata": map[string]any{"name": "v1." + group}, "spec": map[string]any{"group": group, "version": "v1"}}
}

// sent is the APIService of a group that is Pinnace's, with what the aggregator says of it.
func sent(group, available, reason, message string) any {
	return map[string]any{
		"metadata": map[string]any{"name": "v1." + group},
		"spec": map[string]any{
			"group": group, "version": "v1", "service": map[string]any{"namespace": "pinnace-system", "name": "pinnace", "port": 443},
		},
		"status": map[string]any{"conditions": []any{map[string]any{"type": "Available", "status": available, "reason": reason, "message": message}}},
	}
}

func works(group string) any { return sent(group, "True", "Passed", "all checks passed") }

// since is an APIService whose condition has been so for a while.
func since(ago time.Duration, apiService any) any {
	conditions := apiService.(map[string]any)["status"].(map[string]any)["conditions"].([]any)
	conditions[0].(map[string]any)["lastTransitionTime"] = metav1.NewTime(time.Now().Add(-ago))
	return apiService
}

// sailor is a pod of Pinnace that is started with arguments, and has been ready for a while; never if that is zero.
func sailor(ready time.Duration, args ...string) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "pinnace-system", Name: "pinnace-0", Labels: map[string]string{"a": "b"}},
		Spec:       corev1.PodSpec{ServiceAccountName: "sailor", Containers: []corev1.Container{{Args: append([]string{"aggregated"}, args...)}}},
	}
	if ready > 0 {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(time.Now().Add(-ready))}}
	}
	return pod
}

// labelled is an APIService that kube-apiserver takes for its own.
func labelled(apiService any, value string) any {
	apiService.(map[string]any)["metadata"].(map[string]any)["labels"] = map[string]any{"kube-aggregator.kubernetes.io/automanaged": value}
	return apiService
}

// trust is the ConfigMap that says whom extension servers trust.
func trust(names string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "extension-apiserver-authentication"},
		Data:       map[string]string{"requestheader-client-ca-file": "some", "requestheader-allowed-names": names},
	}
}

func service(spec corev1.ServiceSpec) *corev1.Service {
	return &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "pinnace-system", Name: "pinnace"}, Spec: spec}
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
		scene *scene
		// want are patterns for lines of the report.
		want []string
	}{
		"no kube-apiserver": {
			scene: &scene{err: errors.New("dial tcp: connection refused")},
			want:  []string{`^problem  cluster  cannot reach kube-apiserver: dial tcp: connection refused → check the kubeconfig and its current context\n$`},
		},
		"a standalone Pinnace": {
			scene: with(nil, map[string]any{"/version": map[string]any{"gitVersion": "v1.37.2+pinnace-v0.3.1"}}),
			want:  []string{`^problem  cluster  this is a standalone Pinnace \(v1\.37\.2\+pinnace-v0\.3\.1\), not a cluster .* → .*\n$`},
		},
		"a cluster as it comes, without Pinnace": {
			scene: with([]any{own("apps"), own("certificates.k8s.io")}, nil, trust(`["front"]`)),
			want: []string{`problem  registration  kube-apiserver serves apps/v1 and certificates\.k8s\.io/v1 itself, and no APIService points to Service pinnace-system/pinnace → ` +
				`.*: kubectl apply -k artifacts/overlays/renamed\n`},
		},

		"a takeover with the manifests of an earlier release": {
			scene: with([]any{own("apps"), works("certificates.k8s.io")}, nil),
			want:  []string{`warning  registration  there is no APIService v1alpha1\.pki\.pinnace\.dev, so clients cannot list or revoke .* → .*/takeover\n`},
		},
		"an APIService that was kube-apiserver's own": {
			scene: with([]any{labelled(works("certificates.k8s.io"), "onstart"), labelled(own("apps"), "onstart")}, nil),
			want: []string{`warning  registration  kube-apiserver treats v1\.certificates\.k8s\.io as its own, and deletes or rewrites it when it starts: .* → remove the label: ` +
				`kubectl label apiservice v1\.certificates\.k8s\.io kube-aggregator\.kubernetes\.io/automanaged-\n`},
		},

		"a port that the Service doesn't have": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "ServicePortError", `service/pinnace in "pinnace-system" is not listening on port 443`)}, nil),
			want:  []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: Service pinnace-system/pinnace has no port 443 → set one of its ports in spec\.service\.port `},
		},
		"no pod that is ready": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "MissingEndpoints", "odd"), sent("certificates.pinnace.dev", "False", "MissingEndpoints", "odd")}, nil),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev and v1\.certificates\.pinnace\.dev cannot be reached, .*: no pod behind Service pinnace-system/pinnace is ready ` +
				`→ check the pods: kubectl --namespace pinnace-system get pods,events\n`},
		},
		"no answer in time": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", `failing or missing response from https://10.0.0.7:443/apis/apps.pinnace.dev/v1: `+
				`Get "https://10.0.0.7:443/apis/apps.pinnace.dev/v1": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`)}, nil),
			want: []string{`: the request timed out \(context deadline exceeded \(Client\.Timeout exceeded while awaiting headers\)\) → allow traffic from kube-apiserver `},
		},
		"an answer that the aggregator has given up": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "timed out waiting for https://10.0.0.7:443/apis/apps.pinnace.dev/v1")}, nil),
			want:  []string{`: the request timed out \(timed out waiting\) → `},
		},
		"a failure without a name": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "failing or missing response from https://a/b: EOF")}, nil),
			want:  []string{`deletion: EOF → check that the server is running: kubectl `},
		},
		"another's outage": {
			scene: with([]any{map[string]any{
				"metadata": map[string]any{"name": "v1beta1.metrics.example"}, "spec": map[string]any{"service": map[string]any{"namespace": "a", "name": "b"}},
				"status": map[string]any{"conditions": []any{map[string]any{"type": "Available", "status": "False", "reason": "ServiceNotFound"}}},
			}}, nil),
			want: []string{`warning  namespaces    namespace deletion is blocked while v1beta1\.metrics\.example cannot be reached: there is no Service a/b → .*: kubectl delete apiservice v1beta1\.metrics\.example\n`},
		},

		"slow discovery": {
			scene: func() *scene {
				out := with([]any{works("apps.pinnace.dev")}, map[string]any{"/apis/apps.pinnace.dev/v1": nil})
				out.took = 1500 * time.Millisecond
				return out
			}(),
			want: []string{`warning  discovery     Pinnace takes 1\.5 s to serve discovery, which delays kubectl and controllers → `},
		},
		"no answer but the one of an old condition": {
			scene: with([]any{works("apps.pinnace.dev")}, nil),
			want:  []string{`problem  discovery     apps\.pinnace\.dev/v1: 404 Not Found: null → check Pinnace's log: kubectl --namespace pinnace-system logs deployment/pinnace\n`},
		},

		"no front proxy": {
			scene: with([]any{works("apps.pinnace.dev")}, nil),
			want:  []string{`problem  front-proxy   kube-apiserver publishes no front-proxy CA, .* → start kube-apiserver with --requestheader-client-ca-file and `},
		},
		"a front proxy without a name": {
			scene: with([]any{sent("apps.pinnace.dev", "False", "MissingEndpoints", "")}, nil, trust("[]")),
			want:  []string{`problem  front-proxy   the cluster does not restrict front-proxy names, .*: Pinnace does not start → .* or Pinnace with --allow-any-proxy-name\n`},
		},
		"a front proxy without a name, which Pinnace was told to accept": {
			scene: with([]any{works("apps.pinnace.dev")}, nil, trust("[]")),
			want:  []string{`warning  front-proxy   the cluster does not restrict front-proxy names, .* can assert any identity → .* and Pinnace without --allow-any-proxy-name\n`},
		},

		"a start that kube-apiserver has seen for one group": {
			scene: with([]any{
				since(20*time.Second, sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused")), since(5*time.Second, works("certificates.pinnace.dev")),
			}, nil),
			want: []string{`warning  availability  Pinnace has just started, .* v1\.apps\.pinnace\.dev → try again in a minute\n` +
				`ok       availability  kube-apiserver reaches Pinnace for v1\.certificates\.pinnace\.dev\n`},
		},
		"a start that only the kubelet has seen": {
			scene: with([]any{since(20*time.Second, sent("apps.pinnace.dev", "False", "MissingEndpoints", ""))}, nil,
				service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), sailor(5*time.Second)),
			want: []string{`warning  availability  Pinnace has just started, .* v1\.apps\.pinnace\.dev → `},
		},
		"an outage since the start": {
			scene: with([]any{since(time.Hour, sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused"))}, nil,
				service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), sailor(10*time.Minute)),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: the connection is refused `},
		},
		"an outage after the start": {
			scene: with([]any{
				since(5*time.Second, sent("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "connection refused")), since(20*time.Second, works("certificates.pinnace.dev")),
			}, nil),
			want: []string{`problem  availability  v1\.apps\.pinnace\.dev cannot be reached, .*: the connection is refused `},
		},

		"a service account of another name": {
			scene: with([]any{works("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), sailor(0)),
			want:  []string{`ok       permissions   service account pinnace-system:sailor has the 32 permissions that Pinnace needs\n`},
		},
		"no permission to make the Secret, which isn't there": {
			scene: func() *scene {
				out := with([]any{works("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}))
				out.forbidden = "secrets"
				return out
			}(),
			want: []string{`problem  permissions   service account pinnace-system:pinnace may not get, create, update, patch secrets/pinnace-serving: .*, and does not start → .*: ` +
				`kubectl apply -k artifacts/aggregated/rbac\n`},
		},
		"changes are noticed late": {
			scene: func() *scene {
				out := with([]any{works("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}))
				out.forbidden = "watch secrets"
				return out
			}(),
			want: []string{`warning  permissions   service account pinnace-system:pinnace may not watch secrets/pinnace-serving: it takes a minute to reconcile `},
		},
		"a certificate from elsewhere, for which no Secret is needed": {
			scene: func() *scene {
				out := with([]any{works("apps.pinnace.dev")}, nil, service(corev1.ServiceSpec{Selector: map[string]string{"a": "b"}}), sailor(0, "--tls-cert-file=/a"))
				out.forbidden = "secrets"
				return out
			}(),
			want: []string{`ok       permissions   service account pinnace-system:sailor has the 24 permissions that Pinnace needs\n`},
		},

		"a native group whose other kinds somebody uses for certain": {
			scene: with([]any{works("apps")}, map[string]any{"/apis/apps/v1": kinds("DaemonSet", "ControllerRevision")}),
			want:  []string{`problem  kinds         the cluster does not serve Deployment, ReplicaSet and StatefulSet of apps/v1 → return the group to kube-apiserver, `},
		},
		"trust bundles of an older version": {
			scene: with([]any{works("certificates.k8s.io")}, map[string]any{
				"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest"), "/apis/certificates.k8s.io/v1beta1": kinds("ClusterTrustBundle"),
			}),
			want: []string{`ok       kinds         certificates\.k8s\.io/v1 does not serve PodCertificateRequest, and no pod uses them\n`},
		},
		"trust bundles in both versions": {
			scene: with([]any{works("certificates.k8s.io")}, map[string]any{
				"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest", "ClusterTrustBundle"), "/apis/certificates.k8s.io/v1beta1": kinds("ClusterTrustBundle"),
			}),
			want: []string{`warning  kinds         kube-apiserver serves its own ClusterTrustBundles in v1beta1, .* → create the bundles in v1, `},
		},
		"pods that can't be looked at": {
			scene: func() *scene {
				out := with([]any{works("certificates.k8s.io")}, map[string]any{"/apis/certificates.k8s.io/v1": kinds("CertificateSigningRequest")})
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
		"everything too late": {
			scene: func() *scene {
				out := with([]any{works("apps.pinnace.dev")}, nil)
				out.refuse = func(string, string) error { return context.DeadlineExceeded }
				return out
			}(),
			want: []string{`skipped  front-proxy   no response within 3m0s: .* → try again with a longer --timeout\n`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := test.scene.report(t)
			for _, pattern := range test.want {
				if !regexp.MustCompile(pattern).MatchString(got) {
					t.Errorf("the report is\n%s\nwant a match of\n%s", got, pattern)
				}
			}
		})
	}
}

// The certificate of a Pinnace in the cluster is looked at in its Secret, and without one by whoever has a way to the Service.
func TestCertificateInTheCluster(t *testing.T) {
	t.Parallel()
	p := newPatient(t, "pinnace-system")
	p.serve(t)
	registered := works("apps.pinnace.dev").(map[string]any)
	registered["spec"].(map[string]any)["caBundle"] = p.ca.CertPEM
	registered["spec"].(map[string]any)["service"].(map[string]any)["port"] = p.port
	other := p.terms
	other.Names = []string{"pinnace.default.svc"}
	wrong, err := p.ca.IssueServing(other)
	require.NoError(t, err)
	secret := func(pair pki.KeyPair) *corev1.Secret {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "pinnace-system", Name: "pinnace-serving"}, Data: map[string][]byte{"tls.crt": pair.CertPEM}}
	}
	inside := service(corev1.ServiceSpec{Type: corev1.ServiceTypeClusterIP, ClusterIP: "127.0.0.1"})
	outside := service(corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "127.0.0.1"})
	selecting := service(corev1.ServiceSpec{ClusterIP: "127.0.0.1", Selector: map[string]string{"a": "b"}})
	unreachable := service(corev1.ServiceSpec{ClusterIP: "127.0.0.2", Selector: map[string]string{"a": "b"}})
	for name, test := range map[string]struct {
		objects []runtime.Object
		want    string
	}{
		"in the Secret": {
			objects: []runtime.Object{inside, secret(wrong)},
			want:    `problem  certificate   the serving certificate in Secret pinnace-system/pinnace-serving is for pinnace\.default\.svc, but kube-apiserver expects pinnace\.pinnace-system\.svc → `,
		},
		"in the connection": {objects: []runtime.Object{inside}, want: `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `},
		"an empty Secret":   {objects: []runtime.Object{inside, secret(pki.KeyPair{})}, want: `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `},
		"of --tls-cert-file, with the Secret from before": {
			objects: []runtime.Object{selecting, sailor(0, "--tls-cert-file=/a"), secret(wrong)},
			want:    `ok       certificate   trusted for pinnace\.pinnace-system\.svc, `,
		},
		"of --tls-cert-file, without a way there": {
			objects: []runtime.Object{unreachable, sailor(0, "--tls-cert-file", "/a"), secret(wrong)},
			want:    `skipped  certificate   check failed: its certificate is from --tls-cert-file, and the Service is unreachable from here: `,
		},
		"a damaged Secret, and a connection that is good": {
			objects: []runtime.Object{outside, secret(pki.KeyPair{CertPEM: []byte("x")})},
			want:    `problem  certificate   Pinnace cannot restart with its serving certificate: damaged: tls\.crt in Secret pinnace-system/pinnace-serving: .* → .*: kubectl patch `,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := with([]any{registered}, nil, test.objects...).report(t); !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("the report is\n%s\nwant a match of\n%s", got, test.want)
			}
		})
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const authoritiesPath = "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities"

// signingCluster returns a cluster in which Pinnace serves CSRs in the given group, and has four signers.
func signingCluster(group string, objects ...runtime.Object) *fakeCluster {
	pod, pki := serverPod(time.Hour), availableAPIService("pki.pinnace.dev")
	pki.(map[string]any)["spec"].(map[string]any)["version"] = "v1alpha1"
	authorities := pkiv1alpha1.CertificateAuthorityList{Items: []pkiv1alpha1.CertificateAuthority{{
		Name: "ca",
		Status: pkiv1alpha1.CertificateAuthorityStatus{
			SignerNames:       []string{"example.com/*", "example.com/private", "example.org/*", "kubernetes.io/kube-apiserver-client"},
			NativeSignerNames: []string{"example.com/*"},
		},
	}}}
	return newFakeCluster([]any{availableAPIService(group), pki}, map[string]any{authoritiesPath: authorities},
		append(objects, pod, service(corev1.ServiceSpec{Selector: pod.Labels}))...)
}

func TestNativeCSRs(t *testing.T) {
	t.Parallel()
	// A time in the future stays recent however slowly the test runs.
	old, recent := metav1.NewTime(time.Now().Add(-time.Hour)), metav1.NewTime(time.Now().Add(time.Hour))
	approvedAt := func(at metav1.Time) gen.CSROption {
		return gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateApproved, LastUpdateTime: at})
	}
	approved, issued := approvedAt(old), gen.WithCertificate(gen.RobotCertificate())
	csr := func(name, signer string, created metav1.Time, options ...gen.CSROption) runtime.Object {
		out := gen.CSR(name, append(options, gen.WithSigner(signer))...)
		out.CreationTimestamp = created
		return out
	}
	const (
		nothing = `ok native-csrs no native CSR waits for "example.com/*"`
		optIn   = " does not have nativeRequests → unless another signer serves that name, set nativeRequests: true for it in the signer configuration, " +
			"and grant its permissions"
		review   = " waits for approval → review the request, and then run kubectl certificate approve or deny: kubectl describe csr"
		unsigned = `warning native-csrs native CSR "a" for "example.com/web" waits for a certificate after approval`
		readLog  = " → check the log of Pinnace's leader: kubectl --namespace pinnace-system logs --tail=100 --selector=a=b"
	)
	forbidden := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("user cannot read it"))
	for name, test := range map[string]struct {
		objects []runtime.Object
		// Requests of the user for the resource refused fail with err. Pinnace lacks the permission denied.
		refused, denied  string
		err              error
		want, permission string
	}{
		"nothing waits": {
			objects: []runtime.Object{
				csr("new", "example.com/private", recent), csr("just-approved", "example.com/private", old, approvedAt(recent)),
				csr("failed", "example.com/web", old, approved, gen.Failed()), csr("issued", "example.com/web", old, approved, issued),
				csr("foreign", "example.net/web", old, approved), csr("user", "kubernetes.io/kube-apiserver-client", old, approved),
			},
			want: nothing,
		},
		"an entry excludes its name from a wildcard": {
			objects: []runtime.Object{csr("a", "example.com/private", old, approved), csr("b", "example.com/private", old)},
			want:    `warning native-csrs native CSRs "a" and "b" for "example.com/private" wait for a certificate: Pinnace's signer "example.com/private"` + optIn,
		},
		"a wildcard without nativeRequests": {
			objects: []runtime.Object{csr("a", "example.org/web", old, approved)},
			want:    `warning native-csrs native CSR "a" for "example.org/web" waits for a certificate: Pinnace's signer "example.org/*"` + optIn,
		},
		"another signer serves the name": {
			objects: []runtime.Object{csr("a", "example.org/web", old), csr("b", "example.org/web", old, approved, issued)},
			want:    nothing,
		},
		"pending": {
			objects: []runtime.Object{csr("a", "example.com/web", old)},
			want:    `warning native-csrs native CSR "a" for "example.com/web"` + review + " a",
		},
		"pending, and Pinnace may not approve": {
			objects: []runtime.Object{csr("a", "example.com/web", old)}, denied: "approve signers", permission: "ok",
			want: `warning native-csrs native CSR "a" for "example.com/web"` +
				strings.Replace(review, " →", "; approval rules cannot apply, because Pinnace may not approve signers/example.com/* →", 1) + " a",
		},
		"a name that a shell or terminal would interpret": {
			objects: []runtime.Object{csr("$(id)\x1b[2J", "example.com/web", old)},
			want:    `warning native-csrs native CSR "$(id)\x1b[2J" for "example.com/web"` + review,
		},
		"approved": {objects: []runtime.Object{csr("a", "example.com/web", old, approved)}, want: unsigned + readLog},
		"approved, with an Event": {
			objects: []runtime.Object{csr("a", "example.com/web", old, approved), &corev1.Event{
				Namespace: "default", Name: "a", Type: corev1.EventTypeWarning, Reason: "SigningFailed", Message: "the CA\nhas expired",
			}},
			want: unsigned + `; the last warning is "SigningFailed: the CA\nhas expired"` + readLog,
		},
		"Pinnace may not sign": {
			objects: []runtime.Object{csr("a", "example.com/web", old, approved)}, denied: "sign signers",
			want:       unsigned + " → grant Pinnace the permissions that the permissions check names",
			permission: "problem permissions service account pinnace-system:custom may not sign signers/example.com/*: its signers with nativeRequests cannot",
		},
		"Pinnace may not publish": {
			denied: "clustertrustbundles", want: nothing,
			permission: "problem permissions service account pinnace-system:custom may not create, patch clustertrustbundles/example.com:pinnace-wildcard:ca:",
		},
		"the user may not list CSRs": {refused: "certificatesigningrequests", err: forbidden, want: "skipped native-csrs you cannot read it"},
		"the control plane still has the takeover flags": {
			refused: "certificatesigningrequests", err: apierrors.NewNotFound(schema.GroupResource{}, ""),
			want: `problem native-csrs the cluster does not serve certificates.k8s.io/v1, so there are no native CSRs for "example.com/*" ` +
				"→ restart every kube-apiserver without the takeover flags; see docs/operations/takeover.md#move-to-renamed-groups",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := signingCluster("certificates.pinnace.dev", test.objects...)
			cluster.forbidden = test.denied
			cluster.refuse = func(_, resource string) error {
				if resource == test.refused {
					return test.err
				}
				return nil
			}
			report := cluster.report(t)
			if diff := cmp.Diff(test.want, findingOf(report, "native-csrs")); diff != "" {
				t.Errorf("finding (-want +got):\n%s", diff)
			}
			if got := findingOf(report, "permissions"); !strings.HasPrefix(got, test.permission) {
				t.Errorf("got %q, want the prefix %q", got, test.permission)
			}
		})
	}

	t.Run("takeover", func(t *testing.T) {
		t.Parallel()
		if got := findingOf(signingCluster("certificates.k8s.io", csr("a", "example.org/web", old, approved)).report(t), "native-csrs"); got != "" {
			t.Errorf("got %q, want no finding", got)
		}
	})
	t.Run("the user may not list CAs", func(t *testing.T) {
		t.Parallel()
		cluster := signingCluster("certificates.pinnace.dev")
		cluster.paths[authoritiesPath] = &doctor.Response{Code: http.StatusForbidden, Body: []byte("user cannot list them")}
		if got, want := findingOf(cluster.report(t), "native-csrs"), "skipped native-csrs you cannot list them"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

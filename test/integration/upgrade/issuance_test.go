// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"flag"
	"path/filepath"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

var releasedServer = flag.String("released-server", "", "run the current commands against this released pinnace binary")

// addRequester returns a user who may request certificates, and whom the fixture's approval rule matches.
func addRequester(t *testing.T, env *envtest.Environment) *rest.Config {
	t.Helper()
	_, err := kubernetes.NewForConfigOrDie(env.Config).RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     "devices",
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: "pinnace:certificate-requester"},
		Subjects: []rbacv1.Subject{{Kind: "Group", Name: "devices"}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	config, err := env.AddUser("sensor", "devices")
	require.NoError(t, err)
	return config
}

// checkIssuance checks that a release's stored role, CA, rules and approval all apply to a CertificateIssuance.
func checkIssuance(t *testing.T, env *envtest.Environment, ca []byte) {
	t.Helper()
	user, admin := addRequester(t, env), rest.CopyConfig(env.Config)
	user.ContentType, admin.ContentType = "", ""
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	issue := func(dnsName string) (*pkiv1alpha1.CertificateIssuance, error) {
		request, err := cert.MakeCSR(key, &pkix.Name{CommonName: dnsName}, []string{dnsName}, nil)
		require.NoError(t, err)
		return typed.NewForConfigOrDie(user).CertificateIssuances().Create(t.Context(), &pkiv1alpha1.CertificateIssuance{
			Spec: pkiv1alpha1.CertificateIssuanceSpec{
				SignerName: "example.com/device", Request: request,
				Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
			},
		}, metav1.CreateOptions{})
	}

	const dnsName = "direct.devices.example.com"
	var issued *pkiv1alpha1.CertificateIssuance
	require.Eventually(t, func() (err error) { // the authorizer may not have seen the binding yet
		issued, err = issue(dnsName)
		return err
	})
	verifyCertificate(t, issued.Status.Certificate, ca, dnsName, time.Now())
	record, err := typed.NewForConfigOrDie(admin).IssuedCertificates().Get(t.Context(), issued.Status.SerialNumber, metav1.GetOptions{})
	require.NoError(t, err)
	if record.Spec.Requester != "sensor" || !record.Spec.Request.Direct {
		t.Errorf("the record has requester %q and request %+v, want a direct request by sensor", record.Spec.Requester, record.Spec.Request)
	}
	if issued.Status.SelfRenewal || record.Spec.SelfRenewal != nil {
		t.Error("the certificate renews itself, although the released configuration does not allow that")
	}
	if _, err := issue("www.example.com"); !apierrors.HasStatusCause(err, pkiv1alpha1.CauseRefusedBySigner) {
		t.Errorf("a name that the signer's rule forbids got %v, want the cause %s", err, pkiv1alpha1.CauseRefusedBySigner)
	}
}

// TestCommandsWithReleasedServer requests and renews certificates from a server that may not serve CertificateIssuances. It is
// opt-in, because building a release takes minutes.
func TestCommandsWithReleasedServer(t *testing.T) {
	if *releasedServer == "" {
		t.Skip("not applicable: -released-server is not set")
	}
	r := newRecorder(t, ts.Binary(t))
	env := startStandalone(t, r.dir, *releasedServer)
	// Such a server responds to the administrator's CertificateIssuance with 404, and to the requester's with 403.
	requester := filepath.Join(r.dir, "requester.kubeconfig")
	require.NoError(t, kube.WriteKubeconfig(requester, addRequester(t, env)))

	for name, flags := range map[string][]string{"admin": {"--kubeconfig=" + env.KubeconfigPath, "--approve"}, "requester": {"--kubeconfig=" + requester}} {
		dnsName, serials := name+".devices.example.com", map[string]bool{}
		for _, args := range [][]string{
			{"certificate", "request", name, "--signer=example.com/device", "--dns=" + dnsName, "--usage=digital-signature,server-auth"},
			{"certificate", "renew", name, "--force"},
		} {
			r.run(t, append(args, flags...)...)
			certificate := readFile(t, r.dir, name+".crt")
			verifyCertificate(t, certificate, readFile(t, r.dir, devicesPKI, "ca.crt"), dnsName, time.Now())
			serials[parseCertificate(t, certificate).SerialNumber.String()] = true
		}
		if len(serials) != 2 {
			t.Errorf("the certificate of %s was not renewed", name)
		}
	}
}

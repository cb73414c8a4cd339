// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/pkg/pki"
)

// TestServers goes through what a cluster has besides kube-apiserver itself, in one cluster: the last part takes the server away.
func TestServers(t *testing.T) {
	binaries(t)
	cluster := &Cluster{Dir: t.TempDir()}
	if err := cluster.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	client, err := cluster.admin()
	if err != nil {
		t.Fatal(err)
	}
	t.Run("an APIService reaches a server on this machine", func(t *testing.T) { reachesExtension(t, cluster, client) })
	t.Run("a service account's token is of that service account", func(t *testing.T) { tokenIsOf(t, cluster, client) })
	t.Run("kube-controller-manager signs certificates", func(t *testing.T) { signsCertificates(t, cluster, client) })
	t.Run("kube-apiserver goes away and comes back", func(t *testing.T) { comesBack(t, cluster, client) })
}

// soon waits until there is no error.
func soon(t *testing.T, ask func(context.Context) error) {
	t.Helper()
	var last error
	err := wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, startTimeout, true, func(ctx context.Context) (bool, error) {
		last = ask(ctx)
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("%v; the last answer: %v", err, last)
	}
}

func reachesExtension(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	identity, err := pki.Ensure(pki.Config{Dir: t.TempDir(), Names: []string{"echo.elsewhere.svc"}})
	if err != nil {
		t.Fatal(err)
	}
	serving, err := tls.X509KeyPair(identity.Serving.CertPEM, identity.Serving.KeyPEM)
	if err != nil {
		t.Fatal(err)
	}
	proxies := x509.NewCertPool()
	proxies.AddCert(cluster.FrontProxyCA().Certificate)
	extension := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, "%s is told of %s", r.TLS.PeerCertificates[0].Subject.CommonName, r.Header.Get("X-Remote-User"))
	}))
	extension.TLS = &tls.Config{
		Certificates: []tls.Certificate{serving}, ClientCAs: proxies, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}
	extension.StartTLS()
	t.Cleanup(extension.Close)
	address, _ := extension.Listener.Addr().(*net.TCPAddr)

	// The second time the service is there, with another port.
	for _, port := range []int{1, address.Port} {
		if err := cluster.Route(t.Context(), "elsewhere", "echo", port); err != nil {
			t.Fatal(err)
		}
	}
	registration := fmt.Sprintf(`{"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.tests.pinnace.dev"}, "spec": {
		"group": "tests.pinnace.dev", "version": "v1", "groupPriorityMinimum": 1000, "versionPriority": 15,
		"service": {"namespace": "elsewhere", "name": "echo", "port": %d}, "caBundle": %q}}`, address.Port, base64.StdEncoding.EncodeToString(identity.CA.CertPEM))
	rest := client.Discovery().RESTClient()
	if err := rest.Post().AbsPath("/apis/apiregistration.k8s.io/v1/apiservices").Body([]byte(registration)).Do(t.Context()).Error(); err != nil {
		t.Fatal(err)
	}
	soon(t, func(ctx context.Context) error {
		answer, err := rest.Get().AbsPath("/apis/tests.pinnace.dev/v1/echoes").DoRaw(ctx)
		if want := "front-proxy-client is told of admin"; err == nil && string(answer) != want {
			return fmt.Errorf("the extension answers %q, want %q", answer, want)
		}
		return err
	})
}

func tokenIsOf(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	if _, err := cluster.ServiceAccountToken(t.Context(), "default", "robot"); !apierrors.IsNotFound(err) {
		t.Errorf("there is a token of nobody: %v", err)
	}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "robot"}}
	if _, err := client.CoreV1().ServiceAccounts("default").Create(t.Context(), account, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	config, err := cluster.ServiceAccountToken(t.Context(), "default", "robot")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := WriteKubeconfig(path, config); err != nil {
		t.Fatal(err)
	}
	if config, err = clientcmd.BuildConfigFromFlags("", path); err != nil {
		t.Fatal(err)
	}
	robot, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	review, err := robot.AuthenticationV1().SelfSubjectReviews().Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := review.Status.UserInfo.Username, "system:serviceaccount:default:robot"; got != want {
		t.Errorf("the token is of %q, want %q", got, want)
	}
	if _, err := robot.CoreV1().Namespaces().List(t.Context(), metav1.ListOptions{}); !apierrors.IsForbidden(err) {
		t.Errorf("a service account without roles lists namespaces: %v", err)
	}
}

func signsCertificates(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	if err := cluster.StartControllerManager(t.Context(), "--controllers=certificatesigningrequest-signing-controller"); err != nil {
		t.Fatal(err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "somebody"}}, key)
	if err != nil {
		t.Fatal(err)
	}
	requests := client.CertificatesV1().CertificateSigningRequests()
	request, err := requests.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		ObjectMeta: metav1.ObjectMeta{Name: "somebody"},
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: certificatesv1.KubeAPIServerClientSignerName, Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	request.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{
		{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Test"},
	}
	if _, err := requests.UpdateApproval(t.Context(), request.Name, request, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	soon(t, func(ctx context.Context) error {
		if request, err = requests.Get(ctx, request.Name, metav1.GetOptions{}); err == nil && len(request.Status.Certificate) == 0 {
			return fmt.Errorf("there is no certificate: %v", request.Status.Conditions)
		}
		return err
	})
	block, _ := pem.Decode(request.Status.Certificate)
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	if err := certificate.CheckSignatureFrom(cluster.bundle.CA.Certificate); err != nil {
		t.Errorf("the cluster's CA has not signed it: %v", err)
	}
}

func comesBack(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	before, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if err := cluster.StartServer(t.Context()); err == nil {
		t.Error("it can be started while it runs")
	}
	if err := cluster.StopServer(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{}); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("the address doesn't refuse connections: %v", err)
	}
	if err := cluster.StopServer(t.Context()); err == nil {
		t.Error("it can be stopped twice")
	}
	if err := cluster.StartServer(t.Context()); err != nil {
		t.Fatal(err)
	}
	after, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("the namespace is another one (-before +after):\n%s", diff)
	}
}

func TestWithArgs(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ args, want []string }{
		"no further flags":              {nil, []string{"--names=a", "--names-more=b"}},
		"another flag":                  {[]string{"--other"}, []string{"--names=a", "--names-more=b", "--other"}},
		"one flag with another value":   {[]string{"--names=c"}, []string{"--names-more=b", "--names=c"}},
		"one flag with an empty value":  {[]string{"--names="}, []string{"--names-more=b", "--names="}},
		"one flag with several entries": {[]string{"--names=c", "--names=d"}, []string{"--names-more=b", "--names=c", "--names=d"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(test.want, withArgs(test.args, "--names=a", "--names-more=b")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

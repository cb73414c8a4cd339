// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllerconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	pinnace "github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

const (
	signerName = "example.com/workload"
	// testTimeout is long because the machine may be busy.
	testTimeout = 2 * time.Minute
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(klog.Background())
	os.Exit(m.Run())
}

func TestIssuerStandalone(t *testing.T) {
	t.Parallel()
	config := startPinnace(t, &pinnace.Environment{})
	testIssuer(t, "certificates.k8s.io", config, config)
}

func TestIssuerAggregated(t *testing.T) {
	t.Parallel()
	config := startPinnace(t, &pinnace.Environment{Kinds: allkinds.Kinds{Aggregated: true}})
	testIssuer(t, "certificates.pinnace.dev", config, config)
	testAllGroups(t, config)
}

func TestIssuerBehindKubeAPIServer(t *testing.T) {
	t.Parallel()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS must be set to a directory containing etcd, kube-apiserver and kubectl")
	}
	cluster := startCluster(t)
	issuer := addIssuer(t, cluster)
	t.Run("renamed group", func(t *testing.T) {
		startPinnace(t, &pinnace.Environment{Cluster: cluster.Config, Args: []string{"--signers-config=testdata/signers.yaml"}})
		testIssuer(t, "certificates.pinnace.dev", cluster.Config, issuer)
		testAllGroups(t, cluster.Config)
	})
	t.Run("takeover", func(t *testing.T) {
		startPinnace(t, &pinnace.Environment{Cluster: cluster.Config, Args: []string{"--api-group-suffix="}})
		testIssuer(t, "certificates.k8s.io", cluster.Config, issuer)
	})
}

func startCluster(t *testing.T) *envtest.Environment {
	t.Helper()
	cluster := &envtest.Environment{ControlPlaneStartTimeout: testTimeout, ControlPlaneStopTimeout: testTimeout}
	arguments := cluster.ControlPlane.GetAPIServer().Configure()
	// Enable the aggregation layer.
	flags, err := pinnace.FrontProxy(t.TempDir())
	must(t, err)
	for name, value := range flags {
		arguments.Set(name, value)
	}
	// Disable kube-apiserver's own certificates.k8s.io API, so that Pinnace can serve that group in the "takeover" subtest.
	arguments.Set("runtime-config", "certificates.k8s.io/v1=false")
	_, err = cluster.Start()
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Stop()) })
	return cluster
}

// startPinnace starts a server for the duration of the test and returns an admin client config.
func startPinnace(t *testing.T, environment *pinnace.Environment) *rest.Config {
	t.Helper()
	environment.StartTimeout = testTimeout
	config, err := environment.Start(t.Context())
	must(t, err)
	// t.Context() is canceled before cleanup functions run.
	t.Cleanup(func() { must(t, environment.Stop(context.WithoutCancel(t.Context()))) })
	return config
}

// addIssuer returns the client config of a user that has only the permissions in rbac.yaml.
func addIssuer(t *testing.T, cluster *envtest.Environment) *rest.Config {
	t.Helper()
	admin, err := cluster.AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	must(t, err)
	kubectl, err := admin.Kubectl()
	must(t, err)
	if _, stderr, err := kubectl.Run("apply", "--filename=rbac.yaml"); err != nil {
		message, _ := io.ReadAll(stderr)
		t.Fatalf("%v: %s", err, message)
	}
	issuer, err := cluster.AddUser(envtest.User{Name: "system:serviceaccount:default:certificate-issuer"}, nil)
	must(t, err)
	return issuer.Config()
}

// testIssuer runs an issuer and requests certificates from it.
func testIssuer(t *testing.T, group string, admin, issuer *rest.Config) {
	t.Helper()
	roots := startIssuer(t, group, issuer)
	scheme, err := newScheme(group)
	must(t, err)
	requests, err := client.New(admin, client.Options{Scheme: scheme})
	must(t, err)

	good := requestCertificate(t, requests, group, "good", certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth)
	chain, err := cert.ParseCertsPEM(good.Status.Certificate)
	must(t, err)
	certificate, clients := chain[0], []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if _, err := certificate.Verify(x509.VerifyOptions{Roots: roots, DNSName: "robot.example.com", KeyUsages: clients}); err != nil {
		t.Error(err)
	}
	if certificate.Subject.CommonName != "robot" || certificate.IsCA {
		t.Errorf("got subject %s and IsCA=%t, want CN=robot and IsCA=false", certificate.Subject, certificate.IsCA)
	}
	if lifetime := certificate.NotAfter.Sub(certificate.NotBefore); lifetime > 2*time.Hour {
		t.Errorf("got lifetime %s, want about one hour", lifetime)
	}

	bad := requestCertificate(t, requests, group, "bad", certificatesv1.UsageCodeSigning)
	last := bad.Status.Conditions[len(bad.Status.Conditions)-1]
	if want := `example.com/workload does not allow usage "code signing"`; last.Type != certificatesv1.CertificateFailed || last.Message != want {
		t.Errorf("got condition %s: %s, want Failed: %s", last.Type, last.Message, want)
	}

	unrestricted := requestCertificate(t, requests, group, "unrestricted", certificatesv1.UsageKeyEncipherment)
	if !has(unrestricted, certificatesv1.CertificateFailed) || len(unrestricted.Status.Certificate) > 0 {
		t.Errorf("a CSR without an extended key usage was not refused: %+v", unrestricted.Status)
	}
}

// startIssuer runs an issuer for the duration of the test, and returns a pool with its CA certificate.
func startIssuer(t *testing.T, group string, config *rest.Config) *x509.CertPool {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	ca, err := cert.NewSelfSignedCACert(cert.Config{CommonName: "tests"}, key)
	must(t, err)
	issuer := &Issuer{SignerName: signerName, Group: group, CA: tls.Certificate{Leaf: ca, PrivateKey: key}, Lifetime: 24 * time.Hour}
	manager, err := issuer.NewManager(config, ctrl.Options{
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: controllerconfig.Controller{SkipNameValidation: new(true)}, // the tests run several controllers with the same name
	})
	must(t, err)
	startManager(t, manager)
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	return roots
}

// requestCertificate creates and approves a CSR for one hour, and returns it once it is signed or has failed.
func requestCertificate(t *testing.T, requests client.Client, group, name string, usages ...certificatesv1.KeyUsage) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	content, err := cert.MakeCSR(key, &pkix.Name{CommonName: "robot"}, []string{"robot.example.com"}, nil)
	must(t, err)
	request := &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: signerName, Request: content, Usages: usages, ExpirationSeconds: ptr.To[int32](3600)},
	}
	must(t, requests.Create(t.Context(), inGroup(group, request)))
	request.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{
		{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Tested"},
	}
	must(t, requests.SubResource("approval").Update(t.Context(), inGroup(group, request)))
	err = wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, testTimeout, true, func(ctx context.Context) (bool, error) {
		err := requests.Get(ctx, client.ObjectKeyFromObject(request), inGroup(group, request))
		return len(request.Status.Certificate) > 0 || has(request, certificatesv1.CertificateFailed), err
	})
	if err != nil {
		t.Fatal(fmt.Errorf("waiting for the issuer to process %s: %w", name, err))
	}
	return request
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startManager(t *testing.T, manager ctrl.Manager) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	ended := make(chan error, 1)
	go func() { ended <- manager.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		must(t, <-ended)
	})
}

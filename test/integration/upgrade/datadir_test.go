// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	// Directories in the fixture.
	serverPKI  = "data/pki"
	devicesPKI = "data/pki/authorities/devices"
)

func TestReleasedDataDir(t *testing.T) { eachRelease(t, allReleases, testDataDir) }

func testDataDir(t *testing.T, release string) {
	for name, age := range map[string]time.Duration{
		"valid certificates":                     24 * time.Hour,
		"expired serving and admin certificates": 2 * 365 * 24 * time.Hour,
	} {
		t.Run(name, func(t *testing.T) {
			dir := unpack(t, dataDirFixture(release))
			setCertificateAge(t, filepath.Join(dir, serverPKI), age)
			setCertificateAge(t, filepath.Join(dir, devicesPKI), age)
			serverCA, devicesCA := readFile(t, dir, serverPKI, "ca.crt"), readFile(t, dir, devicesPKI, "ca.crt")

			env := startStandalone(t, dir, "")
			if !bytes.Equal(env.Config.CAData, serverCA) {
				t.Error("the server CA was replaced")
			}
			checkSigner(t, env.Config, devicesCA)
			checkObjects(t, env.Config, readFile(t, dir, "objects.json"))
			checkBindings(t, env)
			checkBootstrapRoles(t, env.Config)
			checkIssuance(t, env, devicesCA)
		})
	}
}

// TestReleasedPKIFiles loads each release's certificate files unmodified. This needs a fake clock, so it starts no server.
func TestReleasedPKIFiles(t *testing.T) { eachRelease(t, allReleases, testPKIFiles) }

func testPKIFiles(t *testing.T, release string) {
	dir := unpack(t, dataDirFixture(release))
	want := [][]byte{readFile(t, dir, serverPKI, "ca.crt"), readFile(t, dir, serverPKI, "admin.crt"), readFile(t, dir, devicesPKI, "ca.crt")}
	clock := clocktesting.NewFakePassiveClock(parseCertificate(t, want[0]).NotBefore.Add(48 * time.Hour))
	bundle, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(dir, serverPKI), Clock: clock})
	require.NoError(t, err)
	devices, err := servercerts.EnsureAuthority(t.Context(), servercerts.AuthorityConfig{Dir: filepath.Join(dir, devicesPKI), Name: "devices", Clock: clock})
	require.NoError(t, err)
	if diff := cmp.Diff(want, [][]byte{bundle.CA.CertPEM, bundle.Admin.CertPEM, devices.CertPEM}); diff != "" {
		t.Errorf("server CA, admin certificate and signer CA (-released +got):\n%s", diff)
	}
	// Verify the serving certificate instead of comparing it, because it is reissued on a machine with another host name.
	verifyCertificate(t, bundle.Serving.CertPEM, want[0], "localhost", clock.Now())
}

// startStandalone starts a server on the fixture in dir. It runs the given program, or the current code if the program is "".
func startStandalone(t *testing.T, dir, program string, args ...string) *envtest.Environment {
	t.Helper()
	env := &envtest.Environment{
		Program: program,
		DataDir: filepath.Join(dir, "data"),
		// A long retention keeps the fixture's IssuedCertificates and CertificateRevocations after the certificates expire.
		Args: append(args, "--signers-config="+filepath.Join(dir, "signers.yaml"), "--certificate-record-retention=1752000h"),
	}
	if program == "" { // no released data may look like a loss
		env.Options = func(o *options.Options) { o.Test.IgnoreLosses = false }
	}
	_, err := env.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, env.Stop(context.WithoutCancel(t.Context()))) })
	return env
}

func listAll(t *testing.T, config *rest.Config) map[string][]unstructured.Unstructured {
	t.Helper()
	served, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerPreferredResources()
	require.NoError(t, err)
	resources, err := discovery.GroupVersionResources(discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list"}}, served))
	require.NoError(t, err)
	objects := map[string][]unstructured.Unstructured{}
	for resource := range resources {
		list, err := dynamic.NewForConfigOrDie(config).Resource(resource).List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		objects[resource.GroupResource().String()] = list.Items
	}
	return objects
}

func isFixture(object unstructured.Unstructured) bool {
	return strings.HasPrefix(object.GetName(), "fixture") || object.GetKind() == "IssuedCertificate" || object.GetKind() == "CertificateRevocation"
}

// checkObjects checks that every recorded object still exists, and that the objects created for the fixture are unchanged. The
// server may update the objects that it manages, such as the bootstrap roles.
func checkObjects(t *testing.T, config *rest.Config, recorded []byte) {
	t.Helper()
	var released map[string][]unstructured.Unstructured
	require.NoError(t, json.Unmarshal(recorded, &released))
	if len(released) == 0 {
		t.Fatal("the fixture lists no objects")
	}
	current := listAll(t, config)
	for resource, objects := range released {
		for _, want := range objects {
			i := slices.IndexFunc(current[resource], func(got unstructured.Unstructured) bool { return got.GetUID() == want.GetUID() })
			if i < 0 {
				t.Errorf("%s %q is missing", resource, want.GetName())
			} else if diff := cmp.Diff(want, current[resource][i]); diff != "" && isFixture(want) {
				t.Errorf("%s %q (-released +got):\n%s", resource, want.GetName(), diff)
			}
		}
	}
}

func checkBindings(t *testing.T, env *envtest.Environment) {
	t.Helper()
	config, err := env.AddUser("operator", "auditors")
	require.NoError(t, err)
	client := kubernetes.NewForConfigOrDie(config)
	_, err = client.CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	daemonSet, err := client.AppsV1().DaemonSets("fixture").Get(t.Context(), "fixture", metav1.GetOptions{})
	require.NoError(t, err)
	daemonSet.Spec.MinReadySeconds++
	updated, err := client.AppsV1().DaemonSets("fixture").Update(t.Context(), daemonSet, metav1.UpdateOptions{})
	require.NoError(t, err)
	if updated.Generation != 2 {
		t.Errorf("DaemonSet generation = %d, want 2", updated.Generation)
	}
}

// checkSigner verifies that the custom signer still uses the same CA and enforces the same policy.
func checkSigner(t *testing.T, config *rest.Config, ca []byte) {
	t.Helper()
	const dnsName = "sensor.devices.example.com"
	status := requestCertificate(t, config, "allowed", dnsName)
	if len(status.Certificate) == 0 {
		t.Fatalf("no certificate was issued: %v", status.Conditions)
	}
	verifyCertificate(t, status.Certificate, ca, dnsName, time.Now())
	if status := requestCertificate(t, config, "forbidden", "www.example.com"); len(status.Certificate) > 0 {
		t.Error("a certificate was issued for a name that the signer's rule forbids")
	}
}

// requestCertificate creates and approves a CSR for the custom signer, and waits until it is issued or has failed.
func requestCertificate(t *testing.T, config *rest.Config, name, dnsName string) certificatesv1.CertificateSigningRequestStatus {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: dnsName}, []string{dnsName}, nil)
	require.NoError(t, err)
	client := kubernetes.NewForConfigOrDie(config).CertificatesV1().CertificateSigningRequests()
	csr, err := client.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: "example.com/device", Request: request,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: "True"}}
	_, err = client.UpdateApproval(t.Context(), name, csr, metav1.UpdateOptions{})
	require.NoError(t, err)
	failed := func(c certificatesv1.CertificateSigningRequestCondition) bool {
		return c.Type == certificatesv1.CertificateFailed
	}
	require.Until(t, "CSR "+name+" to be issued or to fail", func() bool {
		csr, err = client.Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		return len(csr.Status.Certificate) > 0 || slices.ContainsFunc(csr.Status.Conditions, failed)
	})
	return csr.Status
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/certificate"
	csrutil "k8s.io/client-go/util/certificate/csr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	hostBundles = "/apis/certificates.k8s.io/v1/clustertrustbundles/"
	// nativeSigners has an exact name and a wildcard that opt in. The entry mesh.test/late opts in if %t is true.
	nativeSigners = `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: devices}], signers: [
  {signerName: native.test/manual, authority: devices, nativeRequests: true, rules: [{name: no-group, expression: "csr.subject.organizations == []"}]},
  {signerName: "mesh.test/*", authority: devices, nativeRequests: true, approval: [{name: mesh, expression: "request.username.startsWith('mesh-')"}]},
  {signerName: mesh.test/late, authority: devices, nativeRequests: %t, approval: [{name: all, expression: "true"}]}]}`
	wildcardBundle = "mesh.test:pinnace-wildcard:devices"
)

// nativeServer is a server whose signers serve the CSRs of the shared kube-apiserver.
type nativeServer struct {
	// renamed sends CSRs to Pinnace, and native sends them to kube-apiserver.
	renamed, native signingServer
	configFile      string
}

func TestNativeCSRs(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	s := nativeServer{configFile: writeSignersFile(t, fmt.Sprintf(nativeSigners, false))}
	service := "--service=" + ns + "/pinnace"
	kubeconfig, err := shippedKubeconfig(t.Context(), shared.cluster, service, signersFlag(t, "authorities: [{name: devices}]"))
	require.NoError(t, err)
	server, err := startServer(t, kubeconfig, service, "--signers-config="+s.configFile)
	require.NoError(t, err)
	s.renamed = signingServer{server: server, host: admin(t), group: renamedCertificates, namespace: ns}.as(admin(t))
	s.native = signingServer{server: admin(t), host: admin(t), group: certificatesv1.GroupName, namespace: ns}

	// Without permissions in the host, renamed CSRs are signed, but native CSRs and a rotation wait.
	waiting := s.native.approve(t, s.native.request(t, "native.test/manual"))
	s.renamed.wantIssued(t, s.renamed.approve(t, s.renamed.request(t, "native.test/manual")))
	const ca = renamedPKI + "/certificateauthorities/devices"
	key := awaitText(t, s.renamed.server, ca, "status.nativeSignerNames.1", "mesh.test/*").text("status.keys.0.id")
	mustSend(t, s.renamed.server, merge(ca, `{spec: {rotateKeyID: "`+key+`"}}`))
	if a := awaitText(t, s.renamed.server, ca, "status.message", "publishing ClusterTrustBundle "+wildcardBundle); a.text("status.keys.1.nextPhaseTime") != "" {
		t.Errorf("the switch is scheduled although the host lacks the new root: %s", a.raw)
	}
	installed(t, shared.cluster, service, "--signers-config="+writeSignersFile(t, fmt.Sprintf(nativeSigners, true)))
	s.leaf(t, waiting, "native.test:manual:devices")
	awaitText(t, s.renamed.server, ca, "status.keys.1.nextPhaseTime", "")
	if roots := strings.Count(s.roots(t, wildcardBundle), "BEGIN CERTIFICATE"); roots != 2 {
		t.Errorf("the host's bundle has %d roots during the rotation, want 2", roots)
	}

	grant(t, `{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get, list, watch, delete]}`, "mesh-istiod", "mesh-web")
	grant(t, `{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update]},
		{apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: ["mesh.test/*"], verbs: [approve]}`, "mesh-istiod")
	ignored := []string{
		s.native.request(t, "mesh.test/late"), s.native.approve(t, s.native.request(t, "mesh.test/late")),
		s.native.request(t, "native.test/other"), s.native.approve(t, s.native.request(t, "native.test/other")),
	}
	t.Run("kubectl approves one of two CSRs with the same name", s.testSameName)
	t.Run("applies the rules", func(t *testing.T) {
		path := s.native.approve(t, s.native.request(t, "native.test/manual", "admins"))
		awaitText(t, s.native.server, path, "status.conditions.1.message", `rule "no-group"`)
	})
	t.Run("certificate.Manager renews", s.testManager)
	t.Run("a client that approves its own CSR gets no conflict", s.testSelfApproval)
	t.Run("stores no certificate without a record", s.testRecordRefused)
	t.Run("ignores signers that have not opted in", func(t *testing.T) {
		for _, path := range ignored {
			if a := mustSend(t, s.native.server, call{path: path}); strings.Contains(string(a.raw), "AutoApproved") || a.text("status.certificate") != "" {
				t.Errorf("the CSR was changed: %s", a.raw)
			}
			if a := mustSend(t, s.native.host, call{path: s.native.events(path)}); a.field("items.0") != nil {
				t.Errorf("the CSR has Events: %s", a.raw)
			}
		}
	})
	t.Run("a reload opts in, and restores a bundle", func(t *testing.T) {
		want := s.roots(t, wildcardBundle)
		mustSend(t, s.native.host, merge(hostBundles+wildcardBundle, fmt.Sprintf("{spec: {trustBundle: %q}}", newCA(t).CertPEM)))
		ts.WriteFile(t, s.configFile, fmt.Sprintf(nativeSigners, true))
		s.leaf(t, ignored[1], "mesh.test:late:devices")
		awaitText(t, s.native.host, hostBundles+wildcardBundle, "spec.trustBundle", want)
	})
	t.Run("follows a replaced CA", func(t *testing.T) {
		old := s.roots(t, "native.test:manual:devices")
		mustSend(t, s.renamed.server, merge(ca, `{spec: {replaceKeyIDs: ["`+key+`"]}}`))
		require.Eventually(t, func() error {
			if roots := s.roots(t, "native.test:manual:devices"); strings.Count(roots, "BEGIN CERTIFICATE") != 1 || strings.Contains(old, roots) {
				return fmt.Errorf("the host's bundle still has an old root:\n%s", roots)
			}
			return nil
		})
		s.leaf(t, s.native.approve(t, s.native.request(t, "native.test/manual")), "native.test:manual:devices")
	})
}

func (s nativeServer) roots(t *testing.T, bundle string) string {
	t.Helper()
	return mustSend(t, s.native.host, call{path: hostBundles + bundle}).text("spec.trustBundle")
}

// leaf waits for the certificate of a native CSR. Its roots must then be in the host, and its record in Pinnace.
func (s nativeServer) leaf(t *testing.T, path, bundle string) *x509.Certificate {
	t.Helper()
	csr := awaitText(t, s.native.server, path, "status.certificate", "")
	leaf := verifyClientCertificate(t, decodeBase64(t, csr.text("status.certificate")), []byte(s.roots(t, bundle)))
	record := s.record(t, leaf)
	if record.field("spec.request.native") != true || record.text("spec.request.uid") != csr.text("metadata.uid") || record.text("spec.requester") != csr.text("spec.username") {
		t.Errorf("the record does not describe the native CSR %s: %s", path, record.raw)
	}
	return leaf
}

func (s nativeServer) record(t *testing.T, leaf *x509.Certificate) reply {
	t.Helper()
	return mustSend(t, s.renamed.server, call{path: renamedPKI + "/issuedcertificates/" + certs.Serial(leaf.SerialNumber)})
}

func (s nativeServer) testSameName(t *testing.T) {
	name := randomName(t)
	create := func(in signingServer) string {
		c := in.creation(t, "native.test/manual")
		c.body = strings.Replace(c.body, "generateName: signers-", "name: "+name, 1)
		mustSend(t, in.server, c)
		return c.path + "/" + name
	}
	native, renamed := create(s.native), create(s.renamed)
	kubectl(t, t.TempDir(), "", "certificate", "approve", name)
	leaf := s.leaf(t, native, "native.test:manual:devices")
	awaitText(t, s.native.host, s.native.events(native)+",reason=Issued", "items.0.message", fmt.Sprintf("%x", leaf.SerialNumber))
	if a := mustSend(t, s.renamed.server, call{path: renamed}); a.field("status.conditions") != nil {
		t.Errorf("the renamed CSR was changed: %s", a.raw)
	}
	issued := awaitText(t, s.renamed.server, s.renamed.approve(t, renamed), "status.certificate", "").text("status.certificate")
	other := verifyClientCertificate(t, decodeBase64(t, issued), []byte(s.roots(t, "native.test:manual:devices")))
	awaitText(t, s.native.host, s.renamed.events(renamed)+",reason=Issued", "items.0.message", fmt.Sprintf("%x", other.SerialNumber))
	if record := s.record(t, other); record.field("spec.request.native") != nil {
		t.Errorf("the record of the renamed CSR is native: %s", record.raw)
	}

	mustSend(t, s.renamed.server, creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "`+certs.Serial(leaf.SerialNumber)+`"}}`))
	block, _ := pem.Decode(mustSend(t, s.renamed.server, call{path: renamedPKI + "/certificateauthorities/devices/crl", accept: "*/*"}).raw)
	if block == nil {
		t.Fatal("the response is not a PEM CRL")
	}
	crl, err := x509.ParseRevocationList(block.Bytes)
	if err != nil || len(crl.RevokedCertificateEntries) != 1 || crl.RevokedCertificateEntries[0].SerialNumber.Cmp(leaf.SerialNumber) != 0 {
		t.Errorf("got %+v, %v; want a CRL with only the native certificate", crl, err)
	}
}

// testManager changes the requested name, which makes the manager renew at once instead of after several minutes.
func (s nativeServer) testManager(t *testing.T) {
	client, dir := kubernetes.NewForConfigOrDie(user(t, "mesh-web")), t.TempDir()
	store, err := certificate.NewFileStore("web", dir, dir, "", "")
	require.NoError(t, err)
	var name atomic.Value
	name.Store("first.test")
	manager, err := certificate.NewManager(&certificate.Config{
		ClientsetFn: func(*tls.Certificate) (kubernetes.Interface, error) { return client, nil },
		GetTemplate: func() *x509.CertificateRequest {
			return &x509.CertificateRequest{DNSNames: []string{name.Load().(string)}}
		},
		SignerName: "mesh.test/web", GetUsages: certificate.DefaultKubeletServingGetUsages, CertificateStore: store,
	})
	require.NoError(t, err)
	manager.Start()
	defer manager.Stop()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.roots(t, wildcardBundle)))
	for _, want := range []string{"first.test", "second.test"} {
		name.Store(want)
		require.Eventually(t, func() error {
			if manager.Current() == nil {
				return errors.New("the manager has no certificate")
			}
			_, err := manager.Current().Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: want})
			return err
		})
		csr := s.record(t, manager.Current().Leaf).text("spec.request.name")
		// A worker emits its Events in order, so an Event about a grace period would exist by now.
		awaitText(t, s.native.host, s.native.events(csr)+",reason=AutoApproved", "items.0.message", `rule "mesh"`)
		if a := mustSend(t, s.native.host, call{path: s.native.events(csr) + ",reason=WaitingForApproval"}); a.field("items.0") != nil {
			t.Errorf("the CSR was not approved at once: %s", a.raw)
		}
	}
}

// testSelfApproval sends what Istio sends for a workload: an empty O, and a SPIFFE ID in a critical extension.
func (s nativeServer) testSelfApproval(t *testing.T) {
	const id = "spiffe://cluster.local/ns/shop/sa/web"
	names, err := asn1.Marshal([]asn1.RawValue{{Class: asn1.ClassContextSpecific, Tag: 6, Bytes: []byte(id)}})
	require.NoError(t, err)
	template := &x509.CertificateRequest{
		Subject:         pkix.Name{Organization: []string{""}},
		ExtraExtensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Critical: true, Value: names}},
	}
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	ecdsaKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	client, roots := kubernetes.NewForConfigOrDie(user(t, "mesh-istiod")), s.roots(t, wildcardBundle)
	limited, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	csrs := client.CertificatesV1().CertificateSigningRequests()
	for i := range 20 {
		der, err := x509.CreateCertificateRequest(rand.Reader, template, rsaKey)
		if i%2 == 1 {
			der, err = x509.CreateCertificateRequest(rand.Reader, template, ecdsaKey)
		}
		require.NoError(t, err)
		csr, err := csrs.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
			GenerateName: "csr-workload-",
			Spec: certificatesv1.CertificateSigningRequestSpec{
				Request: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}), SignerName: "mesh.test/shop", ExpirationSeconds: new(int32(86400)),
				Usages: []certificatesv1.KeyUsage{"digital signature", "key encipherment", "server auth", "client auth"},
			},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		if i == 0 {
			// Let Pinnace win the race once, by waiting until it has handled the CSR.
			awaitText(t, s.native.host, s.native.events(csr.Name), "items.0.message", `unless it does, rule "mesh" approves it`)
		}
		csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue}}
		_, err = csrs.UpdateApproval(t.Context(), csr.Name, csr, metav1.UpdateOptions{})
		require.NoError(t, err)
		chain, err := csrutil.WaitForCertificate(limited, client, csr.Name, csr.UID)
		require.NoError(t, err)
		if leaf := verifyClientCertificate(t, chain, []byte(roots)); fmt.Sprint(leaf.URIs) != "["+id+"]" {
			t.Errorf("got URIs %v, want %s", leaf.URIs, id)
		}
		require.NoError(t, csrs.Delete(t.Context(), csr.Name, metav1.DeleteOptions{}))
	}
	records := mustSend(t, s.renamed.server, call{path: renamedPKI + "/issuedcertificates?fieldSelector=spec.requester=mesh-istiod"})
	if got := len(records.field("items").([]any)); got != 20 {
		t.Errorf("got %d records, want 20", got)
	}
}

// testRecordRefused makes the write of a record fail with an admission policy.
func (s nativeServer) testRecordRefused(t *testing.T) {
	name := randomName(t)
	post(t, admissionAPI+"validatingadmissionpolicies", `{metadata: {name: `+name+`}, spec: {
		matchConstraints: {resourceRules: [{apiGroups: [pki.pinnace.dev], apiVersions: ["*"], operations: [CREATE], resources: [issuedcertificates]}]},
		validations: [{expression: "object.spec.signerName != 'mesh.test/refused'", message: no space}]}}`)
	defer mustSend(t, s.native.host, call{method: http.MethodDelete, path: admissionAPI + "validatingadmissionpolicies/" + name})
	post(t, admissionAPI+"validatingadmissionpolicybindings", fmt.Sprintf("{metadata: {name: %[1]s}, spec: {policyName: %[1]s, validationActions: [Deny]}}", name))
	require.Eventually(t, func() error {
		a := send(t, s.renamed.server, creation(renamedPKI+"/issuedcertificates?dryRun=All", `{metadata: {name: a}, spec: {serialNumber: "01", signerName: mesh.test/refused}}`))
		if !strings.Contains(a.text("message"), "no space") {
			return fmt.Errorf("the policy is not in effect: %s", a.raw)
		}
		return nil
	})
	path := s.native.approve(t, s.native.request(t, "mesh.test/refused"))
	awaitText(t, s.native.host, s.native.events(path)+",reason=SigningFailed", "items.0.message", "could not be recorded")
	if a := mustSend(t, s.native.server, call{path: path}); a.text("status.certificate") != "" {
		t.Errorf("the CSR has a certificate without a record: %s", a.raw)
	}
	mustSend(t, s.native.host, call{method: http.MethodDelete, path: admissionAPI + "validatingadmissionpolicybindings/" + name})
	s.leaf(t, path, wildcardBundle)
}

// testNativeCSRsWithoutBundles signs a CSR and starts a rotation on a host that lacks v1 ClusterTrustBundles.
func testNativeCSRsWithoutBundles(t *testing.T, host *rest.Config, cluster *kube.Cluster) {
	t.Helper()
	server, err := startServer(t, installed(t, cluster, "--service=default/pinnace",
		signersFlag(t, "authorities: [{name: devices}]\nsigners: [{signerName: native.test/older, authority: devices, nativeRequests: true}]"))...)
	require.NoError(t, err)
	native := signingServer{server: host, host: host, group: certificatesv1.GroupName, namespace: "default"}
	native.wantIssued(t, native.approve(t, native.request(t, "native.test/older")))
	server = signingServer{server: server}.as(host).server
	const ca = renamedPKI + "/certificateauthorities/devices"
	mustSend(t, server, merge(ca, `{spec: {rotateKeyID: "`+awaitText(t, server, ca, "status.keys.0.id", "").text("status.keys.0.id")+`"}}`))
	awaitText(t, server, ca, "status.keys.1.nextPhaseTime", "")
}

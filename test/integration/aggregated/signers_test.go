// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func writeSignersFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func signersFlag(t *testing.T, body string) string {
	t.Helper()
	return "--signers-config=" + writeSignersFile(t, "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"+body)
}

func awaitText(t *testing.T, config *rest.Config, path, field, want string) (a reply) {
	t.Helper()
	require.Eventually(t, func() error {
		if a = send(t, config, call{path: path}); a.text(field) == "" || !strings.Contains(a.text(field), want) {
			return fmt.Errorf("%s is empty or lacks %q: %s", field, want, a.raw)
		}
		return nil
	})
	return a
}

func verifyClientCertificate(t *testing.T, chain, ca []byte) *x509.Certificate {
	t.Helper()
	certificates, err := cert.ParseCertsPEM(chain)
	require.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	if _, err := certificates[0].Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}); err != nil {
		t.Fatal(err)
	}
	return certificates[0]
}

// signingServer is a server with --signers-config that no APIService points to.
type signingServer struct {
	server, host     *rest.Config
	group, namespace string
}

// as returns a copy of s that authenticates to Pinnace with the client certificate of the given host cluster user.
func (s signingServer) as(user *rest.Config) signingServer {
	s.server = rest.CopyConfig(s.server)
	s.server.CertData, s.server.KeyData = user.CertData, user.KeyData
	return s
}

func (s signingServer) creation(t *testing.T, signer string, groups ...string) call {
	t.Helper()
	request, _ := pemRequest(t, "system:node:a", groups...)
	return creation("/apis/"+s.group+"/v1/certificatesigningrequests", fmt.Sprintf(
		"{metadata: {generateName: signers-}, spec: {signerName: %s, usages: [digital signature, client auth], request: %s}}",
		signer, base64.StdEncoding.EncodeToString(request)))
}

func (s signingServer) request(t *testing.T, signer string, groups ...string) string {
	t.Helper()
	c := s.creation(t, signer, groups...)
	return c.path + "/" + mustSend(t, s.server, c).text("metadata.name")
}

func (s signingServer) approve(t *testing.T, path string) string {
	t.Helper()
	mustSend(t, s.server, merge(path+"/approval", `{status: {conditions: [{type: Approved, status: "True"}]}}`))
	return path
}

func (s signingServer) wantIssued(t *testing.T, path string) {
	t.Helper()
	issued := awaitText(t, s.server, path, "status.certificate", "").text("status.certificate")
	secret := mustSend(t, s.host, call{path: "/api/v1/namespaces/" + s.namespace + "/secrets/pinnace-ca-devices"})
	verifyClientCertificate(t, decodeBase64(t, issued), decodeBase64(t, secret.field("data").(map[string]any)["tls.crt"].(string)))
}

// events returns the host cluster path that lists the Events of the CSR at path.
func (s signingServer) events(path string) string {
	return "/api/v1/namespaces/default/events?fieldSelector=involvedObject.apiVersion=" + s.group + "/v1,involvedObject.name=" + filepath.Base(path)
}

// TestSigners runs two replicas with renamed groups and least privilege.
func TestSigners(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	serving, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	proxy := shared.cluster.FrontProxyCA()
	proxyFiles := fmt.Sprintf("certificateFile: %q, keyFile: %q", writeSignersFile(t, string(proxy.CertPEM)), writeSignersFile(t, string(proxy.KeyPEM)))
	args := installed(t, shared.cluster, "--service="+ns+"/pinnace",
		"--api-group-suffix=pinnace.dev", "--etcd-servers="+shared.cluster.EtcdEndpoint(), "--etcd-prefix=/"+ns, "--shutdown-delay-duration=0",
		"--tls-cert-file="+serving.ServingCertFile, "--tls-private-key-file="+serving.ServingKeyFile, signersFlag(t, `
authorities: [{name: devices}, {name: pods}, {name: proxy, `+proxyFiles+`}]
signers:
- {signerName: example.com/device, authority: devices, approval: [{name: all, expression: "true"}]}
- {signerName: example.com/proxy, authority: proxy}
- {signerName: kubernetes.io/kube-apiserver-client-kubelet, authority: devices, approval: [{name: nodes, subresource: nodeclient}]}
podSigners:
- signerName: example.com/pods
  authority: pods
  trustDomain: example.com
  dnsNames: "[pod.serviceAccountName + '.' + pod.namespace + '.svc']"
  rules: [{name: web, expression: "pod.serviceAccountName.startsWith('web')", message: only for web}]
`))
	identity := []string{"--kubeconfig=" + flagValue(args, "kubeconfig", ""), "--service=" + ns + "/pinnace"}
	service, err := newEndpoints(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { _ = service.listener.Close() })
	lease := "/apis/coordination.k8s.io/v1/namespaces/" + ns + "/leases/pinnace-certificates"
	var replicas []*replica
	for range 2 {
		r, err := startReplica(t.Context(), service, args...)
		require.NoError(t, err)
		t.Cleanup(func() {
			if err := r.stop(); err != nil {
				t.Error(err)
			}
		})
		replicas = append(replicas, r)
		awaitText(t, admin(t), lease, "spec.holderIdentity", "") // wait until the first replica is the leader
	}
	s := signingServer{host: admin(t), group: renamedCertificates, namespace: ns, server: &rest.Config{
		Host: "https://" + replicas[1].address, CAData: serving.CA.CertPEM,
	}}.as(admin(t))

	t.Run("approves and signs", func(t *testing.T) { s.wantIssued(t, s.request(t, "example.com/device")) })
	t.Run("reports an unknown signer in Events", func(t *testing.T) {
		path := s.request(t, "example.com/typo")
		awaitText(t, s.host, s.events(path)+",reason=WaitingForApproval", "items.0.message", "example.com/typo is not configured")
		awaitText(t, s.host, s.events(s.approve(t, path))+",reason=WaitingForSigner", "items.0.message", "example.com/typo is not configured")
	})
	t.Run("deletes a CSR whose certificate has expired", func(t *testing.T) {
		path := s.approve(t, s.request(t, "example.com/external"))
		mustSend(t, s.server, merge(path+"/status", "{status: {certificate: "+base64.StdEncoding.EncodeToString(expired(t))+"}}"))
		awaitText(t, s.server, path, "reason", "NotFound")
	})
	t.Run("authorizes nodeclient in the renamed group", func(t *testing.T) {
		request := func(group string) string {
			grant(t, `{apiGroups: [certificates.pinnace.dev], resources: [certificatesigningrequests], verbs: [create]},
				{apiGroups: [`+group+`], resources: [certificatesigningrequests/nodeclient], verbs: [create]}`, ns+group)
			return s.as(user(t, ns+group)).request(t, certificatesv1.KubeAPIServerClientKubeletSignerName, "system:nodes")
		}
		s.wantIssued(t, request(renamedCertificates))
		awaitText(t, s.host, s.events(request(certificatesv1.GroupName)), "items.0.message", "may not create certificatesigningrequests/nodeclient")
	})
	t.Run("restricts signing with a CA that the host trusts", func(t *testing.T) {
		path := s.approve(t, s.request(t, "example.com/proxy", "system:masters"))
		awaitText(t, s.server, path, "status.conditions.1.message", `trusts CA "proxy" for client authentication`)
		if a := send(t, s.server, s.creation(t, certificatesv1.KubeAPIServerClientSignerName, "system:masters")); a.code != http.StatusForbidden {
			t.Errorf("got %d, want 403: %s", a.code, a.raw)
		}
		_, err := startServer(t, append(identity, signersFlag(t,
			"authorities: [{name: proxy, "+proxyFiles+"}]\npodSigners: [{signerName: example.com/pods, authority: proxy, trustDomain: example.com}]"))...)
		if want := `the cluster trusts CA "proxy"`; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	})
	t.Run("issues directly", s.testIssuance)
	t.Run("revokes a certificate", s.testRevocation)
	t.Run("denies a PodCertificateRequest", func(t *testing.T) {
		a := awaitText(t, s.host, requestPodCertificate(t, ns, "other"), "status.conditions.0.type", "Denied")
		if a.text("status.conditions.0.message") != `rule "web": only for web` || a.text("status.certificateChain") != "" {
			t.Errorf("unexpected status: %s", a.raw)
		}
	})
	t.Run("denies a DNS name that a service account spells with dots", func(t *testing.T) {
		a := awaitText(t, s.host, requestPodCertificate(t, ns, "web.other"), "status.conditions.0.type", "Denied")
		if !strings.Contains(a.text("status.conditions.0.message"), `service account name "web.other" has a dot`) || a.text("status.certificateChain") != "" {
			t.Errorf("unexpected status: %s", a.raw)
		}
	})
	t.Run("the next leader signs CSRs and pods with the same CAs", func(t *testing.T) {
		bundle := mustSend(t, s.host, call{path: "/apis/certificates.k8s.io/v1/clustertrustbundles/example.com:pods:pods"}).text("spec.trustBundle")
		require.NoError(t, replicas[0].stop())
		s.wantIssued(t, s.request(t, "example.com/device"))
		a := awaitText(t, s.host, requestPodCertificate(t, ns, "web"), "status.conditions.0.type", "Issued")
		leaf := verifyClientCertificate(t, []byte(a.text("status.certificateChain")), []byte(bundle))
		if got, want := fmt.Sprint(leaf.URIs), "[spiffe://example.com/ns/"+ns+"/sa/web]"; got != want {
			t.Errorf("got URIs %s, want %s", got, want)
		}
		if want := "web." + ns + ".svc"; strings.Join(leaf.DNSNames, " ") != want || !strings.HasSuffix(a.text("status.conditions.0.message"), ", "+want) {
			t.Errorf("got DNS names %q, want %s, also in the condition: %s", leaf.DNSNames, want, a.raw)
		}
	})
	t.Run("rotates its CAs", s.testCARotation)
	t.Run("shows the certificates of a replaced CA as Retired", s.testRetiredState)
}

// requestPodCertificate creates a node and a pod, requests a minimum-lifetime certificate as the kubelet, and returns its path.
func requestPodCertificate(t *testing.T, ns, account string) string {
	t.Helper()
	node, core := ns+"-"+account, "/api/v1/namespaces/"+ns
	nodeUID := post(t, "/api/v1/nodes", "{metadata: {name: "+node+"}}").text("metadata.uid")
	defer mustSend(t, admin(t), call{method: http.MethodDelete, path: "/api/v1/nodes/" + node})
	accountUID := post(t, core+"/serviceaccounts", "{metadata: {name: "+account+"}}").text("metadata.uid")
	podUID := post(t, core+"/pods", fmt.Sprintf(`{metadata: {name: %[1]s}, spec: {serviceAccountName: %[1]s, nodeName: %s, containers: [{name: main, image: app}],
		volumes: [{name: tls, projected: {sources: [{podCertificate: {signerName: example.com/pods, keyType: ECDSAP256, credentialBundlePath: tls.pem}}]}}]}}`,
		account, node)).text("metadata.uid")
	request, _ := pemRequest(t, "")
	stub, _ := pem.Decode(request)
	c := creation("/apis/certificates.k8s.io/v1/namespaces/"+ns+"/podcertificaterequests", fmt.Sprintf(`{metadata: {name: %[1]s}, spec: {
		signerName: example.com/pods, maxExpirationSeconds: 3600, podName: %[1]s, serviceAccountName: %[1]s,
		nodeName: %s, podUID: %q, serviceAccountUID: %q, nodeUID: %q, stubPKCS10Request: %s}}`,
		account, node, podUID, accountUID, nodeUID, base64.StdEncoding.EncodeToString(stub.Bytes)))
	kubelet := user(t, "system:node:"+node, "system:nodes")
	require.Eventually(t, func() error { // retry, because admission reads from informer caches that may lag
		if a := send(t, kubelet, c); a.code != http.StatusCreated {
			return fmt.Errorf("got %d, want 201: %s", a.code, a.raw)
		}
		return nil
	})
	return c.path + "/" + account
}

// TestSignersInTakeover tests signers when Pinnace serves certificates.k8s.io itself, and the host has no PodCertificateRequests.
func TestSignersInTakeover(t *testing.T) {
	needTakeover(t)
	h := needHost(t)
	s := signingServer{host: h.config, group: certificatesv1.GroupName, namespace: h.newNamespace(t)}
	start := func(signer string) (*rest.Config, error) {
		return startServer(t, installed(t, h.cluster, "--api-group-suffix=", "--service="+s.namespace+"/pinnace", signersFlag(t, `
authorities: [{name: devices}, {name: pods}]
signers: [{signerName: `+signer+`, authority: devices}]
podSigners: [{signerName: example.com/pods, authority: pods, trustDomain: example.com}]`))...)
	}
	_, err := start(certificatesv1.KubeletServingSignerName)
	if want := "kube-controller-manager serves this signer"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	if s.server, err = start("example.com/device"); err != nil {
		t.Fatal(err)
	}
	s = s.as(h.config)
	native := s.approve(t, s.request(t, certificatesv1.KubeAPIServerClientSignerName))
	s.wantIssued(t, s.approve(t, s.request(t, "example.com/device")))
	s.wantDirectCertificate(t, s.issuance(t, "example.com/device", ""))
	if a := send(t, s.server, s.issuance(t, certificatesv1.KubeAPIServerClientSignerName, "")); a.text("details.causes.0.reason") != "SignerNotServed" {
		t.Errorf("a CertificateIssuance for a signer of kube-controller-manager: %s", a.raw)
	}
	awaitText(t, s.host, s.events(s.approve(t, s.request(t, "example.com/typo"))), "items.0.reason", "WaitingForSigner")
	if a := mustSend(t, s.host, call{path: s.events(native)}); a.field("items.0") != nil {
		t.Errorf("a CSR of kube-controller-manager has Events: %s", a.raw)
	}
}

// TestCASecretRace covers the race in which one replica creates the CA Secret between another replica's read and write.
func TestCASecretRace(t *testing.T) {
	t.Parallel()
	ns, client := namespace(t), kubernetes.NewForConfigOrDie(admin(t)).CoreV1()
	fast := newCA(t)
	load := func(replica string, generated servercerts.KeyPair, meanwhile func()) {
		err := casecrets.New(client, ns, "pinnace").Load(t.Context(), "devices", func() (signing.StoredCA, error) {
			meanwhile()
			return signing.StoredCA{Certificate: generated.CertPEM, Key: generated.KeyPEM}, nil
		}, func(ca signing.StoredCA) error {
			if !bytes.Equal(ca.Certificate, fast.CertPEM) || !bytes.Equal(ca.Key, fast.KeyPEM) {
				t.Errorf("the %s replica uses %s, want the CA of the replica that created the Secret first", replica, ca)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
	load("slow", newCA(t), func() { load("fast", fast, func() {}) })
	load("later", newCA(t), func() {})
}

func TestDamagedCASecretIsKept(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	secrets := "/api/v1/namespaces/" + ns + "/secrets"
	ca := newCA(t)
	damaged := map[string]string{
		"empty":     "",
		"no-key":    fmt.Sprintf("tls.crt: %q", ca.CertPEM),
		"truncated": fmt.Sprintf("tls.crt: %q, tls.key: %q", ca.CertPEM[:100], ca.KeyPEM),
		"mismatch":  fmt.Sprintf("tls.crt: %q, tls.key: %q", ca.CertPEM, newCA(t).KeyPEM),
	}
	store := casecrets.New(kubernetes.NewForConfigOrDie(admin(t)).CoreV1(), ns, "pinnace")
	for name, data := range damaged {
		before := post(t, secrets, "{metadata: {name: pinnace-ca-"+name+"}, stringData: {"+data+"}}")
		config := &signers.Configuration{TypeMeta: signers.Default().TypeMeta, Authorities: []signers.Authority{{Name: name}}}
		_, err := signing.New(t.Context(), config, signing.Options{Store: store})
		if want := "cannot use Secret " + ns + "/pinnace-ca-" + name; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if after := mustSend(t, admin(t), call{path: secrets + "/pinnace-ca-" + name}); after.text("metadata.resourceVersion") != before.text("metadata.resourceVersion") {
			t.Errorf("the %s Secret was modified", name)
		}
	}
}

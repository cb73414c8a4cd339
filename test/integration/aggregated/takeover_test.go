// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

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
	"math/big"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/certificate"
	"k8s.io/client-go/util/keyutil"
	"k8s.io/kubernetes/pkg/controller/certificates/cleaner"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	requests  = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	bootstrap = "system:bootstrappers"
	strangers = "strangers"
)

// TestTakeover checks that CSR clients, approvers and signers work with Pinnace as they do with kube-apiserver, both before and
// after kube-apiserver restarts.
func TestTakeover(t *testing.T) {
	t.Parallel() // this test restarts disruptibleHost, so the other tests that use disruptibleHost must not be parallel
	h := needHost(t)
	// These bindings enable kubelet TLS bootstrapping.
	const (
		createRole      = "system:node-bootstrapper"
		autoApproveRole = "system:certificates.k8s.io:certificatesigningrequests:nodeclient"
	)
	for name, grant := range map[string]struct{ group, role string }{
		"nodes-ask": {bootstrap, createRole}, "nodes-are-approved": {bootstrap, autoApproveRole}, "strangers-ask": {strangers, createRole},
	} {
		mustSend(t, h.config, call{method: http.MethodPost, path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", body: fmt.Sprintf(
			"{metadata: {name: %s}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %q}, "+
				"subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: %q}]}", name, grant.role, grant.group)})
	}
	t.Run("before a restart", h.certificates)
	t.Run("kube-apiserver is unavailable", h.testHostOutage)
	t.Run("after a restart", h.certificates)
}

func (h *host) certificates(t *testing.T) {
	needTakeover(t)
	t.Run("approved by kubectl", h.approvedByKubectl)
	t.Run("denied by kubectl", h.deniedByKubectl)
	t.Run("certificate manager of a node", h.certificateManager)
	t.Run("approval requires the nodeclient permission", h.testNodeApprovalNeedsPermission)
	t.Run("cleaned", h.testCleaner)
}

func pemRequest(t *testing.T, name string, groups ...string) (request, key []byte) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: name, Organization: groups}}, private)
	require.NoError(t, err)
	if key, err = keyutil.MarshalPrivateKeyToPEM(private); err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}), key
}

func createClientCSR(t *testing.T, config *rest.Config, signer string, request []byte) string {
	t.Helper()
	a := mustSend(t, config, call{method: http.MethodPost, path: requests, body: fmt.Sprintf(
		"{metadata: {generateName: takeover-}, spec: {signerName: %q, usages: [digital signature, client auth], request: %s}}",
		signer, base64.StdEncoding.EncodeToString(request))})
	return requests + "/" + a.text("metadata.name")
}

// whoami returns the user name that kube-apiserver authenticates a certificate as.
func (h *host) whoami(t *testing.T, cert, key []byte) string {
	t.Helper()
	config := rest.AnonymousClientConfig(h.config)
	config.CertData, config.KeyData = cert, key
	a := mustSend(t, config, call{method: http.MethodPost, path: "/apis/authentication.k8s.io/v1/selfsubjectreviews", body: "{}"})
	return a.text("status.userInfo.username")
}

func (h *host) kubectl(t *testing.T, arguments ...string) string {
	t.Helper()
	return kubectl(t, t.TempDir(), "", append([]string{"--kubeconfig=" + h.cluster.Kubeconfig()}, arguments...)...)
}

func (h *host) approvedByKubectl(t *testing.T) {
	t.Parallel()
	request, key := pemRequest(t, "alice")
	path := createClientCSR(t, h.config, certificatesv1.KubeAPIServerClientSignerName, request)
	name := strings.TrimPrefix(path, requests+"/")
	if out := h.kubectl(t, "certificate", "approve", name); !strings.Contains(out, name+" approved") {
		t.Errorf("kubectl printed %q, want a confirmation", out)
	}
	var issued string
	require.Eventually(t, func() error {
		a := mustSend(t, h.config, call{path: path})
		if issued = a.text("status.certificate"); issued == "" {
			return fmt.Errorf("no certificate: %s", a.raw)
		}
		return nil
	})
	if name := h.whoami(t, decodeBase64(t, issued), key); name != "alice" {
		t.Errorf("the certificate authenticates as %s, want alice", name)
	}
}

func (h *host) deniedByKubectl(t *testing.T) {
	t.Parallel()
	request, _ := pemRequest(t, "mallory")
	path := createClientCSR(t, h.config, certificatesv1.KubeAPIServerClientSignerName, request)
	name := strings.TrimPrefix(path, requests+"/")
	if out := h.kubectl(t, "certificate", "deny", name); !strings.Contains(out, name+" denied") {
		t.Errorf("kubectl printed %q, want a confirmation", out)
	}
	if a := mustSend(t, h.config, call{path: path}); a.text("status.conditions.0.type") != "Denied" || a.field("status.certificate") != nil {
		t.Errorf("unexpected status after denial: %s", a.raw)
	}
}

// certificateManager obtains a certificate as the kubelet does. kube-controller-manager approves and signs it automatically.
func (h *host) certificateManager(t *testing.T) {
	t.Parallel()
	joining, err := h.cluster.User("joining", bootstrap)
	require.NoError(t, err)
	client, err := kubernetes.NewForConfig(joining)
	require.NoError(t, err)
	store, err := certificate.NewFileStore("node", t.TempDir(), t.TempDir(), "", "")
	require.NoError(t, err)
	ctx := t.Context()
	manager, err := certificate.NewManager(&certificate.Config{
		ClientsetFn: func(*tls.Certificate) (kubernetes.Interface, error) { return client, nil },
		Template:    &x509.CertificateRequest{Subject: pkix.Name{CommonName: "system:node:one", Organization: []string{"system:nodes"}}},
		SignerName:  certificatesv1.KubeAPIServerClientKubeletSignerName,
		GetUsages:   certificate.DefaultKubeletClientGetUsages, CertificateStore: store, Ctx: &ctx,
	})
	require.NoError(t, err)
	manager.Start()
	defer manager.Stop()
	require.Eventually(t, func() error {
		if manager.Current() == nil {
			return errors.New("no certificate")
		}
		return nil
	})
	key, err := keyutil.MarshalPrivateKeyToPEM(manager.Current().PrivateKey)
	require.NoError(t, err)
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: manager.Current().Certificate[0]})
	if name := h.whoami(t, cert, key); name != "system:node:one" {
		t.Errorf("the certificate authenticates as %s, want system:node:one", name)
	}
}

// testNodeApprovalNeedsPermission creates CSRs as two users. One may only create CSRs. The other also has the permission that is
// needed for automatic approval.
func (h *host) testNodeApprovalNeedsPermission(t *testing.T) {
	t.Parallel()
	request, _ := pemRequest(t, "system:node:two", "system:nodes")
	sendAs := func(group string) string {
		t.Helper()
		config, err := h.cluster.User("somebody", group)
		require.NoError(t, err)
		return createClientCSR(t, config, certificatesv1.KubeAPIServerClientKubeletSignerName, request)
	}
	refused, approved := sendAs(strangers), sendAs(bootstrap)
	require.Eventually(t, func() error {
		if a := mustSend(t, h.config, call{path: approved}); a.text("status.conditions.0.reason") != "AutoApproved" {
			return fmt.Errorf("not approved: %s", a.raw)
		}
		return nil
	})
	if a := mustSend(t, h.config, call{path: refused}); a.field("status.conditions") != nil {
		t.Errorf("approved for an unauthorized user: %s", a.raw)
	}
}

// testCleaner runs the upstream CSR cleaner in the test process, with the permissions of its service account. The cleaner inside
// kube-controller-manager cannot be tested, because it runs only once an hour.
func (h *host) testCleaner(t *testing.T) {
	t.Parallel()
	request, _ := pemRequest(t, "old")
	path := createClientCSR(t, h.config, "example.com/old", request)
	status := func(subresource, body string) {
		t.Helper()
		mustSend(t, h.config, call{method: http.MethodPatch, path: path + "/" + subresource, contentType: mergePatch, body: body})
	}
	status("approval", "{status: {conditions: [{type: Approved, status: 'True', reason: a, message: b}]}}")
	status("status", "{status: {certificate: "+base64.StdEncoding.EncodeToString(expired(t))+"}}")
	var config *rest.Config
	require.Eventually(t, func() (err error) {
		config, err = h.cluster.ServiceAccountToken(t.Context(), metav1.NamespaceSystem, "certificate-controller") // kube-controller-manager creates the service account
		return err
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Certificates().V1().CertificateSigningRequests()
	controller := cleaner.NewCSRCleanerController(client.CertificatesV1().CertificateSigningRequests(), informer)
	ctx, stop := context.WithTimeout(t.Context(), require.Timeout)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	synced := informer.Informer().HasSynced
	factory.StartWithContext(ctx)
	if !cache.WaitForCacheSync(ctx.Done(), synced) {
		t.Fatal("the cleaner cannot list CSRs")
	}
	running.Go(func() { controller.Run(ctx, 1) })
	h.awaitCode(t, http.StatusNotFound, call{path: path})
}

func expired(t *testing.T) []byte {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(0, 0), NotAfter: time.Unix(3600, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// testHostOutage stops kube-apiserver temporarily. Pinnace keeps running and rejects every request that needs delegated
// authentication or authorization.
func (h *host) testHostOutage(t *testing.T) {
	one := h.replicas[0]
	master := h.directTo(t, one)
	outsider, err := h.cluster.User("stranger", strangers)
	require.NoError(t, err)
	outsider.Host, outsider.ServerName, outsider.CAData = master.Host, master.ServerName, master.CAData
	const path = "/apis/" + renamedCertificates + "/v1/certificatesigningrequests"
	require.NoError(t, h.cluster.StopServer(t.Context()))
	if a := send(t, outsider, call{path: path}); a.code != http.StatusInternalServerError {
		t.Errorf("without delegated authorization: got %d, want 500: %s", a.code, a.raw)
	}
	// Members of system:masters need no delegated authorization.
	mustSend(t, master, call{path: path})
	require.NoError(t, h.cluster.StartServer(t.Context()))
	require.Eventually(t, func() error {
		if a := send(t, outsider, call{path: path}); a.code != http.StatusForbidden {
			return fmt.Errorf("unauthorized user: got %d, want 403: %s", a.code, a.raw)
		}
		return nil
	})
	h.awaitCode(t, http.StatusOK, call{path: path})
	h.awaitCode(t, http.StatusOK, call{path: requests})
	select {
	case <-one.ended:
		t.Errorf("the server exited: %v", one.err)
	default:
	}
}

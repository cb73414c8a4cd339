// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestMoveFromTakeover checks what the move to renamed groups keeps in etcd. The takeover stores its objects in the etcd of the
// shared cluster, whose kube-apiserver therefore acts as the restored control plane. The test is not parallel, because the
// takeover sees that cluster's CSRs.
func TestMoveFromTakeover(t *testing.T) {
	require.FullRun(t)
	needTakeover(t)
	const (
		signer     = "move.example/device"
		bundlePath = "/apis/certificates.k8s.io/v1/clustertrustbundles/move.example:device:devices"
	)
	h := needHost(t)
	ns := h.newNamespace(t)
	serving, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	service, err := newEndpoints(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { _ = service.listener.Close() })
	start := func(suffix string) (*replica, error) {
		return startReplica(t.Context(), service, installed(t, h.cluster, "--api-group-suffix="+suffix, "--service="+ns+"/pinnace",
			"--etcd-servers="+shared.cluster.EtcdEndpoint(), "--etcd-compaction-interval=0", "--shutdown-delay-duration=0",
			"--tls-cert-file="+serving.ServingCertFile, "--tls-private-key-file="+serving.ServingKeyFile,
			signersFlag(t, "authorities: [{name: devices}]\nsigners: [{signerName: "+signer+", authority: devices}]"))...)
	}
	run := func(suffix, group string) (*replica, signingServer) {
		r, err := start(suffix)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, r.stop()) })
		return r, signingServer{host: h.config, group: group, namespace: ns, server: &rest.Config{
			Host: "https://" + r.address, CAData: serving.CA.CertPEM,
		}}.as(h.config)
	}
	crl := func(s signingServer) *x509.RevocationList {
		block, _ := pem.Decode(mustSend(t, s.server, call{path: renamedPKI + "/certificateauthorities/devices/crl", accept: "*/*"}).raw)
		if block == nil {
			t.Fatal("the CRL is not PEM")
		}
		list, err := x509.ParseRevocationList(block.Bytes)
		require.NoError(t, err)
		return list
	}
	issue := func(s signingServer, roots string) *x509.Certificate {
		issued := awaitText(t, s.server, s.approve(t, s.request(t, signer)), "status.certificate", "")
		return verifyClientCertificate(t, decodeBase64(t, issued.text("status.certificate")), []byte(roots))
	}

	takeover, before := run("", certificatesv1.GroupName)
	roots := awaitText(t, before.server, bundlePath, "spec.trustBundle", "").text("spec.trustBundle")
	awaitText(t, before.server, renamedPKI+"/certificateauthorities/devices", "status.keys.0.id", "")
	leaf, pending := issue(before, roots), before.request(t, signer)
	serial := fmt.Sprintf("%x", leaf.SerialNumber.Bytes())
	mustSend(t, before.server, creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "`+serial+`"}}`))
	awaitText(t, before.server, renamedPKI+"/issuedcertificates/"+serial, "status.revocationReason", "unspecified")
	oldCRL := crl(before)
	require.NoError(t, takeover.stop())

	r, err := start("example.test")
	if err == nil {
		require.NoError(t, r.stop())
	}
	if want := `the records and revocations of CA "devices" are stored in pki.pinnace.dev`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("with another suffix: got %v, want %q", err, want)
	}

	_, after := run("pinnace.dev", renamedCertificates)
	awaitText(t, after.server, renamedPKI+"/issuedcertificates/"+serial, "status.revocationReason", "unspecified")
	newCRL := crl(after)
	if entries := newCRL.RevokedCertificateEntries; len(entries) != 1 || entries[0].SerialNumber.Cmp(leaf.SerialNumber) != 0 {
		t.Errorf("the CRL lists %+v, want serial number %s", entries, serial)
	}
	if newCRL.Number.Cmp(oldCRL.Number) <= 0 {
		t.Errorf("the CRL number went from %s to %s", oldCRL.Number, newCRL.Number)
	}
	issue(after, roots)
	awaitText(t, admin(t), pending, "spec.signerName", signer)
	awaitText(t, admin(t), bundlePath, "spec.trustBundle", roots)
	mustSend(t, admin(t), call{method: http.MethodDelete, path: bundlePath})
	mustSend(t, admin(t), call{method: http.MethodDelete, path: requests + "?fieldSelector=spec.signerName=" + signer})
}

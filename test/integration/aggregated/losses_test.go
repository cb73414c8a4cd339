// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/aggregated/recovery"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	devicesCA     = renamedPKI + "/certificateauthorities/devices"
	devicesBundle = "/apis/" + renamedCertificates + "/v1/clustertrustbundles/example.com:device:devices"
	devicesSecret = "/api/v1/namespaces/pinnace-system/secrets/pinnace-ca-devices"
)

func (r *recoverable) signingServer() signingServer {
	return signingServer{server: r.Config, host: r.Config, group: renamedCertificates, namespace: r.Service.Namespace}
}

func (r *recoverable) command(t *testing.T, args ...string) (code int, output string) {
	t.Helper()
	var buffer bytes.Buffer
	code = app.Execute(t.Context(), append(args, "--kubeconfig="+r.cluster.Kubeconfig()), &buffer, &buffer)
	return code, buffer.String()
}

func (r *recoverable) acceptLoss(t *testing.T, flag, want string) {
	t.Helper()
	if code, output := r.command(t, append(strings.Fields("accept-loss "+flag), "--service="+r.Service.String())...); code != 0 || !strings.Contains(output, want) {
		t.Fatalf("accept-loss %s exited with %d, want %q: %s", flag, code, want, output)
	}
}

// restartAfter returns once the server is ready again.
func (r *recoverable) restartAfter(t *testing.T, change func()) {
	t.Helper()
	r.stopServer(t)
	change()
	r.startServer(t)
}

func (r *recoverable) deleteKeys(t *testing.T, prefix string) {
	t.Helper()
	_, err := r.cluster.Etcd().Delete(t.Context(), prefix, clientv3.WithPrefix())
	require.NoError(t, err)
}

func (r *recoverable) loseDatabase(t *testing.T) {
	t.Helper()
	for _, group := range []string{renamedCertificates, "pki.pinnace.dev", "backup.pinnace.dev"} {
		r.deleteKeys(t, "/registry/"+group+"/")
	}
}

func (r *recoverable) wantSuspended(t *testing.T, flag string) {
	t.Helper()
	remedy := "accept-loss " + flag + " --service=pinnace-system/pinnace"
	for _, c := range []call{{path: devicesCA + "/crl", accept: "*/*"}, r.signingServer().issuance(t, "example.com/device", "")} {
		if a := send(t, r.Config, c); a.code != http.StatusServiceUnavailable || !strings.Contains(a.text("message"), remedy) {
			t.Fatalf("%s: got %d, want 503 with %q: %s", c.path, a.code, remedy, a.raw)
		}
	}
	awaitText(t, r.Config, devicesCA, "status.message", remedy)
}

// crlHas reports whether the CA's CRL lists a serial number.
func (r *recoverable) crlHas(t *testing.T, serial []byte) bool {
	t.Helper()
	block, _ := pem.Decode(mustSend(t, r.Config, call{path: devicesCA + "/crl", accept: "*/*"}).raw)
	return block != nil && bytes.Contains(block.Bytes, serial)
}

func TestLossesSuspendCAs(t *testing.T) {
	t.Parallel()
	r := startRecoverable(t)
	r.startServer(t)
	defer r.stopServer(t)
	s := r.signingServer()
	roots := awaitText(t, r.Config, devicesBundle, "spec.trustBundle", "").text("spec.trustBundle")
	chain := decodeBase64(t, awaitText(t, r.Config, s.approve(t, s.request(t, "example.com/device")), "status.certificate", "").text("status.certificate"))
	serial := verifyClientCertificate(t, chain, []byte(roots)).SerialNumber.Bytes()
	revocation := creation(renamedPKI+"/certificaterevocations", fmt.Sprintf("{spec: {certificate: %q}}", chain))
	mustSend(t, r.Config, revocation)

	t.Log("The database is lost")
	r.restartAfter(t, func() { r.loseDatabase(t) })
	r.wantSuspended(t, "--database")
	waiting := s.approve(t, s.request(t, "example.com/device"))
	awaitText(t, r.Config, s.events(waiting), "items.0.message", "is suspended")
	if code, output := r.command(t, "doctor"); code == 0 || !hasLine(output, "problem", "CA devices: suspended", "accept-loss --database") {
		t.Errorf("doctor exited with %d, want a problem with the CA:\n%s", code, output)
	}

	t.Log("Revocations can be repeated before the first CRL, and a running replica applies the command")
	mustSend(t, r.Config, revocation)
	mustSend(t, r.Config, merge("/apis/apps/v1/namespaces/pinnace-system/deployments/pinnace/status", "{status: {replicas: 1, updatedReplicas: 1, readyReplicas: 1}}"))
	r.acceptLoss(t, "--database", "has accepted the loss")
	s.wantIssued(t, waiting)
	if !r.crlHas(t, serial) {
		t.Error("the CRL lacks the revoked certificate")
	}

	t.Log("The key is lost")
	oldKey, err := json.Marshal(mustSend(t, r.Config, call{path: devicesSecret}).field("data"))
	require.NoError(t, err)
	r.restartAfter(t, func() { mustSend(t, r.Config, call{method: http.MethodDelete, path: devicesSecret}) })
	r.wantSuspended(t, "--keys")
	bySerial := creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "0abc", authority: devices}}`)
	if a := send(t, r.Config, bySerial); a.code != http.StatusServiceUnavailable {
		t.Errorf("got %d for a revocation without an issuer, want 503: %s", a.code, a.raw)
	}
	if a := send(t, r.Config, call{path: devicesSecret}); a.code != http.StatusNotFound {
		t.Errorf("got %d for the Secret, want no new CA", a.code)
	}
	if got := mustSend(t, r.Config, call{path: devicesBundle}).text("spec.trustBundle"); got != roots {
		t.Errorf("the trust bundle has changed to %q", got)
	}
	r.restartAfter(t, func() {
		mustSend(t, r.Config, merge("/apis/apps/v1/namespaces/pinnace-system/deployments/pinnace/status", "{status: {readyReplicas: 0}}"))
		r.acceptLoss(t, "--keys", "The next one that starts")
	})
	s.wantIssued(t, s.approve(t, s.request(t, "example.com/device")))

	t.Log("Another key needs both flags")
	r.restartAfter(t, func() {
		mustSend(t, r.Config, merge(devicesSecret, "{data: "+string(oldKey)+"}"))
		r.acceptLoss(t, "--keys", "The next one that starts")
	})
	r.wantSuspended(t, "--keys --database")
	r.acceptLoss(t, "--keys --database", "The next one that starts")
	s.wantIssued(t, s.approve(t, s.request(t, "example.com/device")))
}

func TestLossesAndRestores(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	r := startRecoverable(t)
	r.startServer(t)
	defer r.stopServer(t)
	s := r.signingServer()
	roots := awaitText(t, r.Config, devicesBundle, "spec.trustBundle", "").text("spec.trustBundle")
	chain := decodeBase64(t, awaitText(t, r.Config, s.approve(t, s.request(t, "example.com/device")), "status.certificate", "").text("status.certificate"))
	serial := verifyClientCertificate(t, chain, []byte(roots)).SerialNumber.Bytes()
	mustSend(t, r.Config, creation(renamedPKI+"/certificaterevocations", fmt.Sprintf("{spec: {certificate: %q}}", chain)))
	wantRevoked := func() {
		t.Helper()
		if !r.crlHas(t, serial) {
			t.Fatal("the CRL lacks the revoked certificate")
		}
	}
	backUp := func() (restore func()) {
		var archive bytes.Buffer
		_, err := r.BackUp(t.Context(), &archive)
		require.NoError(t, err)
		return func() {
			t.Helper()
			_, err := r.Restore(t.Context(), io.NewSectionReader(bytes.NewReader(archive.Bytes()), 0, int64(archive.Len())), recovery.RestoreOptions{})
			require.NoError(t, err)
			r.awaitServer()
			wantRevoked()
		}
	}
	deleteClaim := func() {
		mustSend(t, r.Config, call{method: http.MethodDelete, path: "/api/v1/namespaces/pinnace-system/secrets/pinnace-database"})
	}
	restoreCurrent := backUp()

	t.Log("An installation of an earlier release has neither a record nor a claim")
	var restoreEarlier func()
	r.restartAfter(t, func() {
		r.deleteKeys(t, "/registry/pki.pinnace.dev/database/")
		deleteClaim()
		restoreEarlier = backUp()
	})
	wantRevoked()

	t.Log("Its keys on an empty database stay suspended, although that gets objects")
	r.restartAfter(t, func() {
		r.loseDatabase(t)
		deleteClaim()
	})
	r.wantSuspended(t, "--database")
	r.restartAfter(t, func() {})
	r.wantSuspended(t, "--database")
	restoreCurrent()

	t.Log("An archive without a record ends the loss of a key")
	r.restartAfter(t, func() { mustSend(t, r.Config, call{method: http.MethodDelete, path: devicesSecret}) })
	r.wantSuspended(t, "--keys")
	restoreEarlier()
}

func TestExchangedSecretKeepsTheClustersBundles(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	const (
		podBundle    = "/apis/certificates.k8s.io/v1/clustertrustbundles/exchanged.test:pods:pods"
		nativeBundle = "/apis/certificates.k8s.io/v1/clustertrustbundles/exchanged.test:native:native"
	)
	ns := namespace(t)
	server, err := startServer(t, installed(t, shared.cluster, "--service="+ns+"/pinnace", signersFlag(t, `
authorities: [{name: pods}, {name: native}, {name: devices}]
signers: [{signerName: exchanged.test/native, authority: native, nativeRequests: true}, {signerName: example.com/device, authority: devices}]
podSigners: [{signerName: exchanged.test/pods, authority: pods, trustDomain: exchanged.test}]`))...)
	require.NoError(t, err)
	s := signingServer{server: server, host: admin(t), group: renamedCertificates, namespace: ns}.as(admin(t))
	bundles := map[string]string{"pods": podBundle, "native": nativeBundle}
	roots, data := map[string]string{}, map[string][]byte{}
	secret := func(name string) string { return "/api/v1/namespaces/" + ns + "/secrets/pinnace-ca-" + name }
	for name, bundle := range bundles {
		roots[name] = awaitText(t, s.host, bundle, "spec.trustBundle", "").text("spec.trustBundle")
		data[name], err = json.Marshal(mustSend(t, s.host, call{path: secret(name)}).field("data"))
		require.NoError(t, err)
		other := newCA(t)
		mustSend(t, s.host, merge(secret(name), fmt.Sprintf("{data: {rotation.json: null}, stringData: {tls.crt: %q, tls.key: %q}}", other.CertPEM, other.KeyPEM)))
	}
	for name := range bundles {
		awaitText(t, s.server, renamedPKI+"/certificateauthorities/"+name, "status.message", "has another or an earlier key")
	}
	waiting := signingServer{server: s.host, host: s.host, group: "certificates.k8s.io"}
	csr := waiting.approve(t, waiting.request(t, "exchanged.test/native"))
	awaitText(t, s.host, waiting.events(csr), "items.0.message", "is suspended")
	s.wantIssued(t, s.approve(t, s.request(t, "example.com/device")))
	for name, bundle := range bundles {
		if got := mustSend(t, s.host, call{path: bundle}).text("spec.trustBundle"); got != roots[name] {
			t.Errorf("the bundle of %s has changed to %q", name, got)
		}
		mustSend(t, s.host, merge(secret(name), "{data: "+string(data[name])+"}"))
	}
	verifyClientCertificate(t, decodeBase64(t, awaitText(t, s.host, csr, "status.certificate", "").text("status.certificate")), []byte(roots["native"]))
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const renamedPKI = "/apis/pki.pinnace.dev/v1alpha1"

// testRevocation revokes a certificate of the CA "devices" by serial number, and checks that the CRL lists it.
func (s signingServer) testRevocation(t *testing.T) {
	t.Helper()
	path := s.request(t, "example.com/device")
	issued := decodeBase64(t, awaitText(t, s.server, path, "status.certificate", "").text("status.certificate"))
	bundle := awaitText(t, s.server, "/apis/"+s.group+"/v1/clustertrustbundles/example.com:device:devices", "spec.trustBundle", "")
	leaf := verifyClientCertificate(t, issued, []byte(bundle.text("spec.trustBundle")))
	serial := fmt.Sprintf("%x", leaf.SerialNumber.Bytes())
	mustSend(t, s.server, creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "`+serial+`"}}`))
	awaitText(t, s.server, renamedPKI+"/issuedcertificates/"+serial, "status.revocationReason", "unspecified")

	client, err := rest.HTTPClientFor(s.server)
	require.NoError(t, err)
	response, err := client.Get(s.server.Host + renamedPKI + "/certificateauthorities/devices/crl")
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	block, _ := pem.Decode(body)
	if err != nil || block == nil {
		t.Fatalf("got %s, %v; want a CRL", body, err)
	}
	crl, err := x509.ParseRevocationList(block.Bytes)
	if err != nil || len(crl.RevokedCertificateEntries) != 1 || crl.RevokedCertificateEntries[0].SerialNumber.Cmp(leaf.SerialNumber) != 0 {
		t.Errorf("got %+v, %v; want a CRL with serial number %s", crl, err, serial)
	}
}

// testCARotation rotates the CAs "devices" and "pods", whose keys are in Secrets.
func (s signingServer) testCARotation(t *testing.T) {
	t.Helper()
	for _, authority := range []string{"devices", "pods"} {
		path := renamedPKI + "/certificateauthorities/" + authority
		key := awaitText(t, s.server, path, "status.keys.0.id", "").text("status.keys.0.id")
		mustSend(t, s.server, merge(path, `{spec: {publishFor: 0s, rotateKeyID: "`+key+`"}}`))
	}
	// Read the trust bundles as soon as the status lists the new keys. Each new root certificate must be published before its key
	// signs any certificate.
	for _, authority := range []string{"devices", "pods"} {
		awaitText(t, s.server, renamedPKI+"/certificateauthorities/"+authority, "status.keys.1.id", "")
	}
	bundles := map[string]string{
		"devices": mustSend(t, s.server, call{path: "/apis/" + s.group + "/v1/clustertrustbundles/example.com:device:devices"}).text("spec.trustBundle"),
		"pods":    mustSend(t, s.host, call{path: "/apis/certificates.k8s.io/v1/clustertrustbundles/example.com:pods:pods"}).text("spec.trustBundle"),
	}
	for authority, bundle := range bundles {
		if roots := strings.Count(bundle, "BEGIN CERTIFICATE"); roots != 2 {
			t.Errorf("the bundle of %s has %d roots, want 2", authority, roots)
		}
		awaitText(t, s.server, renamedPKI+"/certificateauthorities/"+authority, "status.keys.0.phase", "Retiring")
	}
	issued := awaitText(t, s.server, s.request(t, "example.com/device"), "status.certificate", "").text("status.certificate")
	if issuer := verifyClientCertificate(t, decodeBase64(t, issued), []byte(bundles["devices"])).Issuer.CommonName; issuer != "devices-ca-2" {
		t.Errorf("issuer = %s, want devices-ca-2", issuer)
	}
}

// testRetiredState replaces the CA "devices", and reads the State of a certificate as kubectl does.
func (s signingServer) testRetiredState(t *testing.T) {
	t.Helper()
	const authority = renamedPKI + "/certificateauthorities/devices"
	block, _ := pem.Decode(decodeBase64(t, awaitText(t, s.server, s.request(t, "example.com/device"), "status.certificate", "").text("status.certificate")))
	leaf, err := x509.ParseCertificate(block.Bytes)
	require.NoError(t, err)
	table := call{path: fmt.Sprintf("%s/issuedcertificates/%x", renamedPKI, leaf.SerialNumber.Bytes()), accept: "application/json;as=Table;v=v1;g=meta.k8s.io"}
	state := func() string { return mustSend(t, s.server, table).text("rows.0.cells.6") }
	if got := state(); got != "Valid" {
		t.Errorf("state = %s, want Valid", got)
	}
	key := mustSend(t, s.server, call{path: authority}).text("status.keys.0.id")
	mustSend(t, s.server, merge(authority, `{spec: {replaceKeyIDs: ["`+key+`"]}}`))
	require.Until(t, "the state Retired", func() bool { return state() == "Retired" })
}

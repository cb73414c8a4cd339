// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"bytes"
	"crypto/elliptic"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"net/http"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCSRCertificate(t *testing.T) {
	t.Parallel()
	leaf, authority := gen.RobotCertificate(), gen.RobotAuthority()
	der, err := x509.MarshalECPrivateKey(ts.ECDSAKey(t, elliptic.P256()))
	require.NoError(t, err)
	block, _ := pem.Decode(leaf)
	issuer, _ := pem.Decode(authority)
	encode := func(kind string, der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}) }
	const none = "must contain at least one CERTIFICATE PEM block"
	only := func(kind string) string { return `only CERTIFICATE PEM blocks are allowed, found "` + kind + `"` }

	tests := map[string]struct {
		certificate []byte
		// want is the error detail, or empty if the certificate is accepted.
		want string
	}{
		"one":            {certificate: leaf},
		"a chain":        {certificate: slices.Concat(leaf, authority)},
		"the same twice": {certificate: slices.Concat(leaf, leaf)},
		"a certificate with another key and subject": {certificate: authority},
		"text around the blocks":                     {certificate: slices.Concat([]byte("first\n"), leaf, []byte("between\n"), authority, []byte("last\n"))},
		"two certificates in one block":              {certificate: encode("CERTIFICATE", slices.Concat(block.Bytes, issuer.Bytes))},
		"no newline at the end":                      {certificate: bytes.TrimSuffix(leaf, []byte("\n"))},
		"a private key after it":                     {certificate: slices.Concat(leaf, encode("EC PRIVATE KEY", der)), want: only("EC PRIVATE KEY")},
		"a private key before it":                    {certificate: slices.Concat(encode("EC PRIVATE KEY", der), leaf), want: only("EC PRIVATE KEY")},
		"a request":                                  {certificate: gen.RobotRequest(), want: only("CERTIFICATE REQUEST")},
		"X509 CERTIFICATE":                           {certificate: encode("X509 CERTIFICATE", block.Bytes), want: only("X509 CERTIFICATE")},
		"TRUSTED CERTIFICATE":                        {certificate: encode("TRUSTED CERTIFICATE", block.Bytes), want: only("TRUSTED CERTIFICATE")},
		"a PEM header":                               {certificate: bytes.Replace(leaf, []byte("-\n"), []byte("-\nComment: x\n\n"), 1), want: "no PEM block headers are permitted"},
		"a PEM header in the second block":           {certificate: slices.Concat(leaf, bytes.Replace(authority, []byte("-\n"), []byte("-\nComment: x\n\n"), 1)), want: "no PEM block headers are permitted"},
		"text":                                       {certificate: []byte("text"), want: none},
		"bare DER":                                   {certificate: block.Bytes, want: none},
		"a newline":                                  {certificate: []byte("\n"), want: none},
		"three zero bytes in a block":                {certificate: encode("CERTIFICATE", []byte{0, 0, 0}), want: "x509: malformed certificate"},
		"an empty block":                             {certificate: encode("CERTIFICATE", nil), want: "found CERTIFICATE PEM block containing 0 certificates"},
		"truncated DER":                              {certificate: encode("CERTIFICATE", block.Bytes[:len(block.Bytes)-1]), want: "x509: malformed certificate"},
		"a byte after the DER":                       {certificate: encode("CERTIFICATE", append(bytes.Clone(block.Bytes), 0)), want: "x509: malformed certificate"},
		"a valid and an invalid certificate":         {certificate: slices.Concat(leaf, encode("CERTIFICATE", []byte("x"))), want: "x509: malformed certificate"},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			a := ts.Send(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(test.certificate)})
			if test.want != "" {
				ts.WantCSRInvalid(t, a, name, `status.certificate: Invalid value: "<certificate data>": `+test.want)
				ts.WantCSRUnchanged(t, name, before)
				return
			}
			if a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			want := map[string]any{"certificate": base64.StdEncoding.EncodeToString(test.certificate)}
			checkField(t, ts.GetCSR(t, name), "status", want)
		})
	}
}

func TestCSRCertificateIsImmutable(t *testing.T) {
	t.Parallel()
	const modified = "status.certificate: Forbidden: updates may not modify existing certificate content"
	leaf := base64.StdEncoding.EncodeToString(gen.RobotCertificate())
	for _, w := range updateMethods() {
		t.Run(w.about+": other bytes", func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			before := ts.Issue(t, name)
			ts.WantCSRInvalid(t, ts.Send(t, w.call(t, name, ts.CSRPath(name, "status"), ts.WithCertificate(gen.RobotAuthority()))), name, modified)
			ts.WantCSRInvalid(t, ts.Send(t, w.call(t, name, ts.CSRPath(name, "status"), ts.WithCertificate([]byte("text")))), name,
				`status.certificate: Invalid value: "<certificate data>": must contain at least one CERTIFICATE PEM block`, modified)
			ts.WantCSRUnchanged(t, name, before)
		})
		t.Run(w.about+": an empty string", func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			before := ts.Issue(t, name)
			ts.WantCSRInvalid(t, ts.Send(t, w.call(t, name, ts.CSRPath(name, "status"), ts.WithCertificate(nil))), name, modified)
			ts.WantCSRUnchanged(t, name, before)
		})
		t.Run(w.about+": the same bytes and another label", func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			ts.Issue(t, name)
			ts.MustSend(t, w.call(t, name, ts.CSRPath(name, "status"), merged(ts.WithCertificate(gen.RobotCertificate()), withLabel("written", "yes"))), http.StatusOK)
			after := ts.GetCSR(t, name)
			checkField(t, after, "status.certificate", leaf)
			checkField(t, after, "metadata.labels.written", "yes")
		})
	}
	for about, c := range map[string]ts.Request{
		"null by merge patch":           {ContentType: ts.MergePatch, Body: `{"status":{"certificate":null}}`},
		"null by strategic merge patch": {ContentType: ts.StrategicPatch, Body: `{"status":{"certificate":null}}`},
		"removed by JSON patch":         {ContentType: ts.JSONPatch, Body: `[{"op":"remove","path":"/status/certificate"}]`},
		"status removed by JSON patch":  {ContentType: ts.JSONPatch, Body: `[{"op":"remove","path":"/status"}]`},
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			before := ts.Issue(t, name)
			c.Method, c.Path = http.MethodPatch, ts.CSRPath(name, "status")
			ts.WantCSRInvalid(t, ts.Send(t, c), name, modified)
			ts.WantCSRUnchanged(t, name, before)
		})
	}
	t.Run("an empty string when there is no certificate", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		a := ts.MustSend(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, "status"), ContentType: ts.MergePatch, Body: ts.WithCertificate(nil)}, http.StatusOK)
		// Storage distinguishes an empty certificate from a missing one, so the patch changes only the resourceVersion.
		if a.Text("metadata.resourceVersion") == before.Text("metadata.resourceVersion") {
			t.Error("the resourceVersion did not change")
		}
		before.Object["metadata"].(map[string]any)["resourceVersion"] = a.Text("metadata.resourceVersion")
		ts.WantCSRUnchanged(t, name, before)
	})
}

// The API does not require an approval before a certificate is set. The signer is responsible for that.
func TestCSRCertificateNeedsNoApproval(t *testing.T) {
	t.Parallel()
	for about, stored := range map[string][]string{
		"pending": {}, "denied": {"Denied"}, "failed": {"Failed"}, "denied and failed": {"Denied", "Failed"}, "approved": {"Approved"},
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			want := []string{}
			list := []map[string]any{}
			for _, form := range stored {
				list, want = append(list, ts.Condition(form)), append(want, form+"=True")
			}
			ts.SetConditions(t, name, list...)
			a := ts.Issue(t, name)
			if diff := cmp.Diff(want, ts.Conditions(a)); diff != "" {
				t.Errorf("conditions (-want +got):\n%s", diff)
			}
			checkField(t, a, "status.certificate", base64.StdEncoding.EncodeToString(gen.RobotCertificate()))
		})
	}
}

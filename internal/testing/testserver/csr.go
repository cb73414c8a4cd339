// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Paths of the CertificateSigningRequest collection and of its deprecated watch endpoint.
const (
	CSRsPath      = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	CSRsWatchPath = "/apis/certificates.k8s.io/v1/watch/certificatesigningrequests"
)

// CSRPath returns the path of a CSR or of its subresource.
func CSRPath(name string, subresource ...string) string {
	return strings.Join(append([]string{CSRsPath, url.PathEscape(name)}, subresource...), "/")
}

// CSR returns the result of gen.CSR as a request body.
func CSR(t *testing.T, name string, options ...gen.CSROption) map[string]any {
	t.Helper()
	csr := gen.CSR(name, options...)
	csr.APIVersion, csr.Kind = "certificates.k8s.io/v1", "CertificateSigningRequest"
	body := ToObject(t, csr)
	delete(body, "status")
	return body
}

// CertificateRequest returns a new PEM-encoded PKCS#10 request.
func CertificateRequest(t *testing.T) []byte {
	t.Helper()
	return gen.RequestFor(t, pkix.Name{Organization: []string{"dev-team"}, CommonName: "robot-17"})
}

// ECDSAKey generates a private key.
func ECDSAKey(t *testing.T, curve elliptic.Curve) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(curve, rand.Reader)
	require.NoError(t, err)
	return key
}

// CreateCSR creates a CSR with a unique name, and returns the name and the response.
func CreateCSR(t *testing.T, options ...gen.CSROption) (string, Response) {
	t.Helper()
	name := UniqueName("csr")
	return name, MustSend(t, Request{Method: http.MethodPost, Path: CSRsPath, Body: CSR(t, name, options...)}, http.StatusCreated)
}

// GetCSR reads a CSR, which must exist.
func GetCSR(t *testing.T, name string) Response {
	t.Helper()
	return MustSend(t, Request{Method: http.MethodGet, Path: CSRPath(name)}, http.StatusOK)
}

// Approve sets the Approved condition.
func Approve(t *testing.T, name string) Response {
	t.Helper()
	return SetConditions(t, name, Condition("Approved"))
}

// SetConditions replaces a CSR's conditions through the approval subresource, which accepts conditions of any type.
func SetConditions(t *testing.T, name string, list ...map[string]any) Response {
	t.Helper()
	return MustSend(t, Request{
		Method: http.MethodPatch, Path: CSRPath(name, "approval"), ContentType: MergePatch, Body: WithConditions(list...),
	}, http.StatusOK)
}

// Issue sets status.certificate to gen.RobotCertificate.
func Issue(t *testing.T, name string) Response {
	t.Helper()
	return MustSend(t, Request{
		Method: http.MethodPatch, Path: CSRPath(name, "status"), ContentType: MergePatch, Body: WithCertificate(gen.RobotCertificate()),
	}, http.StatusOK)
}

// Condition returns a CSR condition. spec is either "Type=Status", or just "Type" for the status True. extraFields holds
// alternating keys and values.
func Condition(spec string, extraFields ...string) map[string]any {
	kind, status, found := strings.Cut(spec, "=")
	if !found {
		status = "True"
	}
	out := map[string]any{"type": kind, "status": status}
	for i := 0; i+1 < len(extraFields); i += 2 {
		out[extraFields[i]] = extraFields[i+1]
	}
	return out
}

// WithConditions returns a body that sets status.conditions.
func WithConditions(list ...map[string]any) map[string]any {
	return map[string]any{"status": map[string]any{"conditions": list}}
}

// WithCertificate returns a body that sets status.certificate.
func WithCertificate(pem []byte) map[string]any {
	return map[string]any{"status": map[string]any{"certificate": base64.StdEncoding.EncodeToString(pem)}}
}

// Conditions returns a CSR's conditions as "Type=Status" or "Type=Status/Reason".
func Conditions(resp Response) []string {
	list, _ := resp.Field("status.conditions").([]any)
	out := []string{}
	for i := range list {
		at := fmt.Sprintf("status.conditions.%d.", i)
		text := resp.Text(at+"type") + "=" + resp.Text(at+"status")
		if reason := resp.Text(at + "reason"); reason != "" {
			text += "/" + reason
		}
		out = append(out, text)
	}
	return out
}

// WantCSRInvalid checks for a 422 response with exactly these causes, in order. Each is "field: message".
func WantCSRInvalid(t *testing.T, resp Response, name string, causes ...string) {
	t.Helper()
	all := strings.Join(causes, ", ")
	if len(causes) > 1 {
		all = "[" + all + "]"
	}
	WantStatus(t, resp, name, StatusSummary{
		Code: http.StatusUnprocessableEntity, Reason: "Invalid",
		Message: fmt.Sprintf("CertificateSigningRequest.certificates.k8s.io %q is invalid: %s", name, all),
	})
	list, _ := resp.Field("details.causes").([]any)
	got := []string{}
	for i := range list {
		at := fmt.Sprintf("details.causes.%d.", i)
		got = append(got, resp.Text(at+"field")+": "+resp.Text(at+"message"))
	}
	if diff := cmp.Diff(causes, got); diff != "" {
		t.Errorf("causes (-want +got):\n%s", diff)
	}
	want := map[string]any{"name": name, "group": "certificates.k8s.io", "kind": "CertificateSigningRequest"}
	details, _ := Clone(resp.Field("details")).(map[string]any)
	delete(details, "causes")
	if name == "" {
		delete(want, "name")
	}
	if diff := cmp.Diff(want, details); diff != "" {
		t.Errorf("details (-want +got):\n%s", diff)
	}
}

// WantCSRUnchanged checks that the stored CSR is the same as in an earlier response, including its resourceVersion.
func WantCSRUnchanged(t *testing.T, name string, before Response) {
	t.Helper()
	if diff := cmp.Diff(before.Object, GetCSR(t, name).Object); diff != "" {
		t.Errorf("%s was changed (-before +after):\n%s", name, diff)
	}
}

// WantCSRNotFound checks that a CSR does not exist.
func WantCSRNotFound(t *testing.T, name string) {
	t.Helper()
	WantStatus(t, Send(t, Request{Method: http.MethodGet, Path: CSRPath(name)}), name, CSRNotFound())
}

// CSRNotFound returns the error for a missing CSR, for use with WantStatus.
func CSRNotFound() StatusSummary {
	return StatusSummary{
		Code: http.StatusNotFound, Reason: "NotFound", Message: `certificatesigningrequests.certificates.k8s.io "$NAME" not found`,
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	upstreamvalidation "k8s.io/kubernetes/pkg/apis/certificates/validation"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// seed adds the matching fixtures of the parity corpus as seed inputs.
func seed(f *testing.F, pattern string) {
	f.Helper()
	files, err := filepath.Glob("../../../internal/testing/parity/testdata/corpus/fixtures/" + pattern)
	if err != nil || len(files) == 0 {
		f.Fatalf("no files %s: %v", pattern, err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(content)
	}
}

func FuzzRequest(f *testing.F) {
	seed(f, "*.csr.pem")
	f.Fuzz(func(t *testing.T, request []byte) {
		csr := &certificatesv1.CertificateSigningRequest{
			Name: "x",
			Spec: certificatesv1.CertificateSigningRequestSpec{
				Request: request, SignerName: "example.com/robot", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
			},
		}
		want := describe(upstreamvalidation.ValidateCertificateSigningRequestCreate(internal(t, csr)))
		if diff := cmp.Diff(want, describe(certificates.Validation{}.Create(csr))); diff != "" {
			t.Errorf("(-kube-apiserver +ours):\n%s", diff)
		}
	})
}

func FuzzCertificate(f *testing.F) {
	seed(f, "*.cert.pem")
	f.Fuzz(func(t *testing.T, certificate []byte) {
		before := &certificatesv1.CertificateSigningRequest{
			Name: "x", ResourceVersion: "1",
			Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: "example.com/robot", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth}},
		}
		after := before.DeepCopy()
		after.Status.Certificate = certificate
		want := describe(upstreamvalidation.ValidateCertificateSigningRequestStatusUpdate(internal(t, after), internal(t, before)))
		if diff := cmp.Diff(want, describe(certificates.Validation{}.StatusUpdate(after, before))); diff != "" {
			t.Errorf("(-kube-apiserver +ours):\n%s", diff)
		}
	})
}

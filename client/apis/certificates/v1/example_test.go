// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1_test

import (
	"fmt"

	certificatesv1 "k8s.io/api/certificates/v1"

	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
)

// A pointer converts to the native type without a copy, so functions for native CSRs also work with these.
func ExampleCertificateSigningRequest() {
	signerOf := func(csr *certificatesv1.CertificateSigningRequest) string { return csr.Spec.SignerName }

	csr := &pinnacecertificatesv1.CertificateSigningRequest{
		Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: "pinnace.dev/serving"},
	}
	fmt.Println(signerOf((*certificatesv1.CertificateSigningRequest)(csr)))
	// Output: pinnace.dev/serving
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"context"
	"encoding/binary"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// summaryLabel marks a summary. It is not a valid label key, so no stored CSR has it, and the server refuses to store a summary.
const summaryLabel = "(summary)"

// Summarize returns an informer transform that saves most of a CSR's memory. It keeps a whole CSR, without managedFields, only
// while one of the signers has to approve or sign it. Of any other CSR it keeps a summary, which is enough for [StateOf], [SizeOf],
// [ValidityOf], Events, metrics and the cleaner. Only the built-in controllers should share such an informer.
func Summarize(signers func() *signing.Signers) cache.TransformFunc {
	labels := map[string]string{summaryLabel: ""}
	return func(object any) (any, error) {
		csr, ok := object.(*certificatesv1.CertificateSigningRequest)
		if !ok || isSummary(csr) {
			return object, nil
		}
		csr.ManagedFields = nil
		if needsWhole(csr, signers()) {
			return csr, nil
		}
		summary := summarize(csr)
		summary.Labels = labels
		return summary, nil
	}
}

// needsWhole reports whether the approver or the signer would read the CSR's request.
func needsWhole(csr *certificatesv1.CertificateSigningRequest, signers *signing.Signers) bool {
	state, _ := StateOf(csr)
	signer := signers.Find(csr.Spec.SignerName)
	return signer != nil && (state == Unissued || (state == Pending && len(signer.Approvals()) > 0))
}

func isSummary(csr *certificatesv1.CertificateSigningRequest) bool {
	_, found := csr.Labels[summaryLabel]
	return found
}

// summarize stores the CSR's size in spec.request, and the certificate's validity in status.certificate. The latter is a
// single byte if the certificate cannot be parsed.
func summarize(csr *certificatesv1.CertificateSigningRequest) *certificatesv1.CertificateSigningRequest {
	summary := &certificatesv1.CertificateSigningRequest{
		Name: csr.Name, UID: csr.UID, ResourceVersion: csr.ResourceVersion,
		CreationTimestamp: csr.CreationTimestamp, DeletionTimestamp: csr.DeletionTimestamp,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: csr.Spec.SignerName, Username: csr.Spec.Username, Request: binary.BigEndian.AppendUint64(nil, uint64(csr.Size())),
		},
	}
	if csr.Annotations[AwaitedAnnotation] == "true" {
		summary.Annotations = map[string]string{AwaitedAnnotation: "true"}
	}
	for _, c := range csr.Status.Conditions {
		c.Message = ""
		summary.Status.Conditions = append(summary.Status.Conditions, c)
	}
	if len(csr.Status.Certificate) == 0 {
		return summary
	}
	summary.Status.Certificate = []byte{0}
	if notBefore, notAfter, ok := ValidityOf(csr); ok {
		start := binary.BigEndian.AppendUint64(make([]byte, 0, validityBytes), uint64(notBefore.Unix()))
		summary.Status.Certificate = binary.BigEndian.AppendUint64(start, uint64(notAfter.Unix()))
	}
	return summary
}

const validityBytes = 16

// SizeOf returns the size of a CSR in protobuf. For a summary, that is the size of the whole CSR; see [Summarize].
func SizeOf(csr *certificatesv1.CertificateSigningRequest) int {
	if isSummary(csr) {
		return int(binary.BigEndian.Uint64(csr.Spec.Request))
	}
	return csr.Size()
}

// ValidityOf returns the validity period of the certificate of a CSR or its summary. It returns false if there is no certificate,
// or if the certificate cannot be parsed.
func ValidityOf(csr *certificatesv1.CertificateSigningRequest) (notBefore, notAfter time.Time, ok bool) {
	data := csr.Status.Certificate
	if isSummary(csr) && len(data) == validityBytes {
		return time.Unix(int64(binary.BigEndian.Uint64(data)), 0), time.Unix(int64(binary.BigEndian.Uint64(data[8:])), 0), true
	}
	chain, err := cert.ParseCertsPEM(data)
	if err != nil {
		return time.Time{}, time.Time{}, false
	}
	return chain[0].NotBefore, chain[0].NotAfter, true
}

// restore reads the whole CSR from the server if a summary is no longer enough, because the signers have changed.
func (c Config) restore(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (*certificatesv1.CertificateSigningRequest, error) {
	if !isSummary(csr) || !needsWhole(csr, c.Signers()) {
		return csr, nil
	}
	return c.Requests.Get(ctx, csr.Name, metav1.GetOptions{})
}

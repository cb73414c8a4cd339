// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// +genclient
// +genclient:nonNamespaced
// +genclient:onlyVerbs=create
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// CertificateIssuance requests a certificate, which the server returns in its response. It is not stored; the certificate's
// IssuedCertificate is. The request must match an approval rule of the signer, or come from a user who may approve for that
// signer, from an enrollment token, or from the holder of a certificate that renews itself.
type CertificateIssuance struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata. The name is optional, and is copied to the record.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the requested certificate.
	Spec CertificateIssuanceSpec `json:"spec"`
	// status holds the certificate. The server sets it.
	// +optional
	Status CertificateIssuanceStatus `json:"status,omitzero"`
}

// CertificateIssuanceSpec describes a requested certificate. Its fields mean what those of a CertificateSigningRequest do.
type CertificateIssuanceSpec struct {
	// request is a PKCS #10 certificate request in a PEM block of type "CERTIFICATE REQUEST".
	Request []byte `json:"request"`
	// signerName is the signer, which must be one that this server runs.
	SignerName string `json:"signerName"`
	// usages are the key usages of the certificate.
	// +listType=atomic
	Usages []certificatesv1.KeyUsage `json:"usages"`
	// expirationSeconds is the requested lifetime, at least 600. The signer's limits apply.
	// +optional
	ExpirationSeconds *int32 `json:"expirationSeconds,omitempty"`
	// requireApprovalRule makes the server ignore the requester's permission to approve.
	// +optional
	RequireApprovalRule bool `json:"requireApprovalRule,omitempty"`
}

// CertificateIssuanceStatus holds an issued certificate. It is empty after a dry run.
type CertificateIssuanceStatus struct {
	// certificate is the certificate and its intermediate CAs, in PEM form.
	// +optional
	Certificate []byte `json:"certificate,omitempty"`
	// serialNumber is the serial number in lowercase hexadecimal, with an even number of digits.
	// +optional
	SerialNumber string `json:"serialNumber,omitempty"`
	// selfRenewal is true if the certificate's key is sufficient to renew it.
	// +optional
	SelfRenewal bool `json:"selfRenewal,omitempty"`
}

// The types of the cause in a Status that refuses a CertificateIssuance.
const (
	// CauseApprovalRequired means that nothing approves the request. A CertificateSigningRequest can wait for a person's approval.
	CauseApprovalRequired metav1.CauseType = "ApprovalRequired"
	// CauseSignerNotServed means that this server does not run the signer. An external signer may sign a CertificateSigningRequest.
	CauseSignerNotServed metav1.CauseType = "SignerNotServed"
	// CauseRefusedBySigner means that the signer's policy refuses the request, as it would a CertificateSigningRequest.
	CauseRefusedBySigner metav1.CauseType = "RefusedBySigner"
)

// The types of the cause in a Status that rejects a credential or a serial number. A credential that is withdrawn for another reason
// has that GrantStatus.Reason as its cause.
const (
	// CauseRevoked means that the credential is revoked, or its key, or another certificate of its series.
	CauseRevoked metav1.CauseType = "Revoked"
	// CauseExpired means that the credential has expired, and that any grace period is over.
	CauseExpired metav1.CauseType = "Expired"
	// CauseNoRecord means that the server has no IssuedCertificate for the certificate or the serial number.
	CauseNoRecord metav1.CauseType = "NoRecord"
)

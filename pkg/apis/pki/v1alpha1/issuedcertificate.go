// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// IssuedCertificate records a certificate that a signer issued for a CertificateSigningRequest or a CertificateIssuance.
// The server creates it before it releases the certificate, and deletes it some time after the certificate expires.
//
// Its name is the serial number. If that has fewer than 16 digits or is taken, a dot and a hash of the certificate follow.
type IssuedCertificate struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata. The creation timestamp is the time of issuance.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the certificate and its request. It is immutable.
	Spec IssuedCertificateSpec `json:"spec"`
	// status reports whether the certificate is revoked.
	// +optional
	Status IssuedCertificateStatus `json:"status,omitzero"`
}

// IssuedCertificateSpec describes a certificate and its request.
type IssuedCertificateSpec struct {
	// serialNumber is the serial number in lowercase hexadecimal, with an even number of digits.
	SerialNumber string `json:"serialNumber"`
	// subject is the subject in RFC 4514 form, truncated to 1024 bytes.
	// +optional
	Subject string `json:"subject,omitempty"`
	// subjectAltNames are the first 100 subject alternative names, such as "DNS:web.example.com", each truncated to 1024 bytes.
	// +optional
	// +listType=atomic
	SubjectAltNames []string `json:"subjectAltNames,omitempty"`
	// issuer is the issuer's name in RFC 4514 form, truncated to 1024 bytes.
	// +optional
	Issuer string `json:"issuer,omitempty"`
	// notBefore is the start of the certificate's validity.
	// +optional
	NotBefore metav1.Time `json:"notBefore,omitzero"`
	// notAfter is when the certificate expires.
	// +optional
	NotAfter metav1.Time `json:"notAfter,omitzero"`
	// certificate is the certificate in DER form, without its chain. It is omitted if it exceeds 256 KiB, the limit of TLS.
	// +optional
	Certificate []byte `json:"certificate,omitempty"`

	// signerName is the signer that the CSR named.
	SignerName string `json:"signerName"`
	// requester is the user who created the CSR, truncated to 1024 bytes.
	// +optional
	Requester string `json:"requester,omitempty"`
	// issuedBy is the user who stored the certificate in the CSR: "system:apiserver" for the server's own signers.
	// +optional
	IssuedBy string `json:"issuedBy,omitempty"`
	// request identifies the CSR, which may no longer exist.
	Request RequestReference `json:"request"`
	// selfRenewal is set if the certificate's key is sufficient to renew it.
	// +optional
	SelfRenewal *SelfRenewal `json:"selfRenewal,omitempty"`
}

// SelfRenewal holds what a certificate's renewals inherit from the request for the first certificate.
type SelfRenewal struct {
	// origin is the serial number of the first certificate. All of its renewals have the same origin.
	Origin string `json:"origin"`
	// renews is the serial number of the certificate that this one renewed. It is empty in the first certificate.
	// +optional
	Renews string `json:"renews,omitempty"`
	// token is the name of the EnrollmentToken that yielded the first certificate. If it is empty, the signer must allow self-renewal.
	// +optional
	Token string `json:"token,omitempty"`
	// requester is the user whom the signer's rules see in a renewal.
	Requester Requester `json:"requester"`
	// expirationSeconds is the lifetime that was granted to the first certificate, and the limit for each renewal. If it is unset,
	// this certificate's lifetime is the limit.
	// +optional
	ExpirationSeconds int32 `json:"expirationSeconds,omitempty"`
}

// RequestReference identifies a CertificateSigningRequest.
type RequestReference struct {
	// name is the name of the CSR, truncated to 1024 bytes.
	Name string `json:"name"`
	// uid is the UID of the CSR.
	// +optional
	UID types.UID `json:"uid,omitempty"`
	// native is true if the CSR is in the host cluster's certificates.k8s.io API, and not in this server.
	// +optional
	Native bool `json:"native,omitempty"`
	// direct is true if the request was a CertificateIssuance, and not a CSR.
	// +optional
	Direct bool `json:"direct,omitempty"`
	// acmeAccount is the name of the ACMEAccount that ordered the certificate, if any.
	// +optional
	ACMEAccount string `json:"acmeAccount,omitempty"`
	// acmeCredential is the name of that account's ACMECredential.
	// +optional
	ACMECredential string `json:"acmeCredential,omitempty"`
}

// IssuedCertificateStatus mirrors the certificate's CertificateRevocation. Changing it has no effect on the revocation.
type IssuedCertificateStatus struct {
	// revocationTime is when the certificate was revoked. It is unset if the certificate is not revoked.
	// +optional
	RevocationTime *metav1.Time `json:"revocationTime,omitempty"`
	// revocationReason is why the certificate was revoked.
	// +optional
	RevocationReason RevocationReason `json:"revocationReason,omitempty"`
}

// CertificateState summarizes whether a certificate is still good.
type CertificateState string

// The states of a certificate.
const (
	StateValid   CertificateState = "Valid"
	StateExpired CertificateState = "Expired"
	StateRevoked CertificateState = "Revoked"
)

// State returns the certificate's state at a given time. A revoked certificate stays Revoked after it expires.
func (c *IssuedCertificate) State(now time.Time) CertificateState {
	switch {
	case c.Status.RevocationTime != nil:
		return StateRevoked
	case now.After(c.Spec.NotAfter.Time):
		return StateExpired
	}
	return StateValid
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// IssuedCertificateList is a list of IssuedCertificates.
type IssuedCertificateList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items is the list of IssuedCertificates.
	Items []IssuedCertificate `json:"items"`
}

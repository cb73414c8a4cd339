// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection,updateStatus,applyStatus
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// CertificateRevocation revokes a certificate. Its spec and status are immutable, and it cannot be deleted until the
// certificate has expired.
//
// Creating one also requires the verb "revoke" on the certificate's signer: the resource "signers" in the API group of
// the CertificateSigningRequests. Leave the name empty. The server sets it to "<serial number>.<key ID of the CA>", or
// to "<serial number>.<authority>" without a certificate, so repeating a revocation fails with AlreadyExists.
type CertificateRevocation struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata. The creation timestamp is the time of revocation.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec identifies the certificate.
	Spec CertificateRevocationSpec `json:"spec"`
	// status is set by the server on creation.
	// +optional
	Status CertificateRevocationStatus `json:"status,omitzero"`
}

// CertificateRevocationSpec identifies the certificate to revoke. Set either certificate or serialNumber.
type CertificateRevocationSpec struct {
	// certificate is the certificate in PEM form, optionally followed by its chain. It needs no IssuedCertificate, but its issuer must
	// be one of the server's CAs or, in standalone mode, chain to a client CA.
	// +optional
	Certificate string `json:"certificate,omitempty"`
	// serialNumber is the serial number in lowercase hexadecimal, with an even number of digits. Unless authority is set,
	// exactly one IssuedCertificate must have it. If one does, the server stores its certificate in place of this field.
	// +optional
	SerialNumber string `json:"serialNumber,omitempty"`
	// authority is the CertificateAuthority that issued serialNumber. It is needed only if there is no IssuedCertificate.
	// The server then cannot check that the certificate exists, and keeps the revocation until the CA expires.
	// +optional
	Authority string `json:"authority,omitempty"`
	// reason is the reason code for the CRL. It defaults to "unspecified".
	// +optional
	Reason RevocationReason `json:"reason,omitempty"`
}

// RevocationReason is a reason code of RFC 5280, section 5.3.1.
// +enum
type RevocationReason string

// The supported reasons. There is no certificateHold, because revocation is irreversible.
const (
	ReasonUnspecified          RevocationReason = "unspecified"
	ReasonKeyCompromise        RevocationReason = "keyCompromise"
	ReasonAffiliationChanged   RevocationReason = "affiliationChanged"
	ReasonSuperseded           RevocationReason = "superseded"
	ReasonCessationOfOperation RevocationReason = "cessationOfOperation"
	ReasonPrivilegeWithdrawn   RevocationReason = "privilegeWithdrawn"
)

// RevocationReasons returns the supported reasons.
func RevocationReasons() []RevocationReason {
	return []RevocationReason{
		ReasonUnspecified, ReasonKeyCompromise, ReasonAffiliationChanged, ReasonSuperseded, ReasonCessationOfOperation, ReasonPrivilegeWithdrawn,
	}
}

// CertificateRevocationStatus describes the revoked certificate.
type CertificateRevocationStatus struct {
	// serialNumber is the serial number in lowercase hexadecimal, with an even number of digits.
	// +optional
	SerialNumber string `json:"serialNumber,omitempty"`
	// subject is the subject in RFC 4514 form, if it is known.
	// +optional
	Subject string `json:"subject,omitempty"`
	// authority is the CertificateAuthority whose CRL lists the certificate. It is empty for a certificate from a client CA
	// whose key the server does not have.
	// +optional
	Authority string `json:"authority,omitempty"`
	// issuers are the DER-encoded names of the CA keys under which the serial number is revoked. There are several if
	// the certificate is unknown and its authority was being rotated.
	// +optional
	// +listType=atomic
	Issuers [][]byte `json:"issuers,omitempty"`
	// adminKeyID identifies the public key of a certificate for the group system:masters. The server also rejects all other
	// certificates for this key, because renewing the administrator's certificate keeps its key.
	// +optional
	AdminKeyID string `json:"adminKeyID,omitempty"`
	// origin is spec.selfRenewal.origin of the certificate's record. No certificate with that origin can renew itself, and the
	// server revokes them all. It is empty if the reason is "superseded".
	// +optional
	Origin string `json:"origin,omitempty"`
	// notAfter is when the certificate expires or, if that is unknown, when its CA does. With adminKeyID, it is when the
	// last certificate for that key can expire. For a login, it also covers a renewal that a restore may have lost.
	// +optional
	NotAfter metav1.Time `json:"notAfter,omitzero"`
	// revokedBy is the user who revoked the certificate.
	// +optional
	RevokedBy string `json:"revokedBy,omitempty"`
	// login is true if the certificate could log in. Unless the reason is "superseded", the revocation then also stops
	// the tokens and ACME credentials that its user had created, and cannot be deleted while it stops any.
	// +optional
	Login bool `json:"login,omitempty"`
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// CertificateRevocationList is a list of CertificateRevocations. For an X.509 CRL, see CertificateAuthority.
type CertificateRevocationList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items are the revocations.
	Items []CertificateRevocation `json:"items"`
}

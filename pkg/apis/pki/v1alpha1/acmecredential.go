// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection,updateStatus,applyStatus
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMECredential lets an ACME client create an account, which gets certificates for certain names without a challenge.
// It is the key of an external account binding, and its name is the key ID. Creating it approves those certificates, and
// so needs the permissions to approve CSRs for the signer. Deleting it ends its accounts.
//
// No object or response has the secret. The creator and the server each derive it from spec.creatorKey and
// status.serverKey, and one of their private keys.
type ACMECredential struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the credential and its certificates. Only names can be changed, which needs the permissions of a creator.
	Spec ACMECredentialSpec `json:"spec"`
	// status is set by the server.
	// +optional
	Status ACMECredentialStatus `json:"status,omitzero"`
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMECredentialList is a list of ACMECredentials.
type ACMECredentialList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items is the list of ACMECredentials.
	Items []ACMECredential `json:"items"`
}

// ACMECredentialSpec describes a credential and the certificates that it yields.
type ACMECredentialSpec struct {
	// signerName is the certificates' signer. Its CA must not grant logins.
	SignerName string `json:"signerName"`
	// names are what the certificates may have: a DNS name, "*.example.com" for one more label or that wildcard,
	// ".example.com" for any name in the domain, an IP address, or a network such as "10.0.0.0/8".
	// +listType=atomic
	Names []string `json:"names"`
	// expirationSeconds is the lifetime of the certificates. The default is the signer's limit.
	// +optional
	ExpirationSeconds *int32 `json:"expirationSeconds,omitempty"`
	// expirationTime is when the credential stops creating accounts. Existing accounts keep working.
	ExpirationTime metav1.Time `json:"expirationTime"`
	// reusable allows any number of accounts instead of one.
	// +optional
	Reusable bool `json:"reusable,omitempty"`
	// creatorKey is an X25519 public key that the creator has generated for this credential.
	CreatorKey []byte `json:"creatorKey"`
}

// ACMECredentialStatus reports the origin and the use of a credential.
type ACMECredentialStatus struct {
	// creator is the user who created the credential, or who last took it over or changed its names. Each certificate is
	// requested and approved as this user.
	// +optional
	Creator Requester `json:"creator,omitzero"`
	// serverKey is the X25519 public key of the signer's CA. It changes when that CA is replaced, which ends the credential.
	// +optional
	ServerKey []byte `json:"serverKey,omitempty"`
	// directoryURL is the URL that clients needed when the credential was created. It is empty if ACME was off.
	// +optional
	DirectoryURL string `json:"directoryURL,omitempty"`
	// servingSignerName is the signer whose roots verify that URL.
	// +optional
	ServingSignerName string `json:"servingSignerName,omitempty"`
	// account is the name of the one account of a credential that is not reusable.
	// +optional
	Account string `json:"account,omitempty"`
	// certificateSeconds is the lifetime of its certificates under the signer's limits when the credential was created.
	// +optional
	CertificateSeconds int64 `json:"certificateSeconds,omitempty"`
	// grant says whether the credential's accounts can get certificates.
	// +optional
	Grant GrantStatus `json:"grant,omitzero"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection,updateStatus,applyStatus
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMEAccount is the account of an ACME client. Only the server and the group system:masters can create one or change its
// key. It works only while its ACMECredential exists.
type ACMEAccount struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the account.
	Spec ACMEAccountSpec `json:"spec"`
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// ACMEAccountList is a list of ACMEAccounts.
type ACMEAccountList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items is the list of ACMEAccounts.
	Items []ACMEAccount `json:"items"`
}

// ACMEAccountSpec describes an account.
type ACMEAccountSpec struct {
	// credentialName is the name of the ACMECredential that created the account. It is immutable.
	CredentialName string `json:"credentialName"`
	// credentialUID is the UID of that ACMECredential. It is immutable.
	CredentialUID types.UID `json:"credentialUID"`
	// publicKey is the account's key, as a DER-encoded SubjectPublicKeyInfo.
	PublicKey []byte `json:"publicKey"`
	// thumbprint is the SHA-256 thumbprint (RFC 7638) of the key, in lowercase hexadecimal.
	Thumbprint string `json:"thumbprint"`
	// contact holds the URLs that the client has given. The server does not use them.
	// +optional
	// +listType=atomic
	Contact []string `json:"contact,omitempty"`
	// deactivated ends the account. It cannot be undone.
	// +optional
	Deactivated bool `json:"deactivated,omitempty"`
	// externalAccountBinding is the JWS with which the client created the account. It holds no secret.
	// +optional
	ExternalAccountBinding []byte `json:"externalAccountBinding,omitempty"`
}

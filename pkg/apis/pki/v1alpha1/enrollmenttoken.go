// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection,updateStatus,applyStatus
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// EnrollmentToken lets a machine without credentials get one certificate from a standalone server. The machine presents the
// token's name and a secret, of which the server stores only a hash. Creating a token approves its certificate, and so needs
// the permissions to approve CSRs for the signer. The server deletes a token an hour after it expires.
type EnrollmentToken struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec describes the token and its certificate. It is immutable.
	Spec EnrollmentTokenSpec `json:"spec"`
	// status reports who created the token and whether it has been used. The server sets it.
	// +optional
	Status EnrollmentTokenStatus `json:"status,omitzero"`
}

// EnrollmentTokenSpec describes a token and the certificate that it yields.
type EnrollmentTokenSpec struct {
	// secretHash is the SHA-256 hash of the token's secret, in lowercase hexadecimal.
	SecretHash string `json:"secretHash"`
	// expirationTime is when the token expires, at most 30 days after its creation.
	ExpirationTime metav1.Time `json:"expirationTime"`

	// signerName is the certificate's signer.
	SignerName string `json:"signerName"`
	// subject is the certificate's subject in RFC 4514 form.
	// +optional
	Subject string `json:"subject,omitempty"`
	// subjectAltNames are the certificate's subject alternative names, such as "DNS:web.example.com".
	// +optional
	// +listType=atomic
	SubjectAltNames []string `json:"subjectAltNames,omitempty"`
	// usages are the key usages that the certificate may have.
	// +listType=atomic
	Usages []certificatesv1.KeyUsage `json:"usages"`
	// expirationSeconds is the longest lifetime of the certificate. The default is the signer's limit.
	// +optional
	ExpirationSeconds *int32 `json:"expirationSeconds,omitempty"`
	// selfRenewal lets the certificate renew itself until it is revoked or expires.
	// +optional
	SelfRenewal bool `json:"selfRenewal,omitempty"`
}

// EnrollmentTokenStatus reports the origin and the use of a token.
type EnrollmentTokenStatus struct {
	// creator is the user who created the token. The signer's rules see this user as the requester.
	// +optional
	Creator Requester `json:"creator,omitzero"`
	// useTime is when the token was used. It is unset if the token has not been used.
	// +optional
	UseTime *metav1.Time `json:"useTime,omitempty"`
	// serialNumber is the serial number of the certificate that the token yielded.
	// +optional
	SerialNumber string `json:"serialNumber,omitempty"`
	// grant says whether the server accepts the token. A used token only returns its certificate again.
	// +optional
	Grant GrantStatus `json:"grant,omitzero"`
}

// Requester is an authenticated user, as a signer's rules see it.
type Requester struct {
	// username is the user's name.
	Username string `json:"username"`
	// uid is the user's UID.
	// +optional
	UID string `json:"uid,omitempty"`
	// groups are the user's groups.
	// +optional
	// +listType=atomic
	Groups []string `json:"groups,omitempty"`
	// extra holds the user's other attributes.
	// +optional
	Extra map[string]certificatesv1.ExtraValue `json:"extra,omitempty"`
}

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// EnrollmentTokenList is a list of EnrollmentTokens.
type EnrollmentTokenList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items is the list of EnrollmentTokens.
	Items []EnrollmentToken `json:"items"`
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// +genclient
// +genclient:nonNamespaced
// +genclient:skipVerbs=deleteCollection
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// CertificateAuthority represents one of the server's CAs. The server creates one for each entry of "authorities" in its
// signers configuration and, in standalone mode, for its own CA, "pinnace". Deleting the object does not affect the CA.
//
// A GET of the subresource "crl" returns a PEM-encoded CRL for each of the CA's keys. A POST to "csr" returns a CSR for its
// next key, and a POST to "import" adds the PEM certificate chain that another CA has issued for that.
type CertificateAuthority struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec requests a rotation.
	// +optional
	Spec CertificateAuthoritySpec `json:"spec,omitzero"`
	// status describes the CA.
	// +optional
	Status CertificateAuthorityStatus `json:"status,omitzero"`
}

// CertificateAuthoritySpec controls the rotation of a generated CA. It refers to keys by ID, so it has no further effect
// once the rotation is done.
type CertificateAuthoritySpec struct {
	// rotateKeyID starts a rotation if it is the ID of the Active key: the server generates and publishes a new root.
	// +optional
	RotateKeyID string `json:"rotateKeyID,omitempty"`
	// publishFor is how long that root is published before it starts signing. It defaults to 24h, and can be changed
	// during the wait.
	// +optional
	PublishFor *metav1.Duration `json:"publishFor,omitempty"`
	// retireKeyIDs are Retiring keys to distrust at once, although certificates that they signed are still valid.
	// +optional
	// +listType=set
	RetireKeyIDs []string `json:"retireKeyIDs,omitempty"`
	// replaceKeyIDs are leaked keys. A CA that has one of them, in any phase, discards all its keys for a new one at once.
	// If that is not the Active key, a CA that the server did not generate keeps the Active key.
	// The list of the server's own CA applies to the other CAs too, once its own keys are replaced.
	// +optional
	// +listType=set
	ReplaceKeyIDs []string `json:"replaceKeyIDs,omitempty"`
}

// CertificateAuthorityStatus describes a CA.
type CertificateAuthorityStatus struct {
	// observedGeneration is the metadata.generation that the server has acted on.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// generated is true if the server generated the CA's root. Only such a CA can be rotated with rotateKeyID.
	// +optional
	Generated bool `json:"generated,omitempty"`
	// fromFiles is true if the signers configuration names the CA's certificate file.
	// +optional
	FromFiles bool `json:"fromFiles,omitempty"`
	// requestedKeyID is the key whose CSR waits for a certificate.
	// +optional
	RequestedKeyID string `json:"requestedKeyID,omitempty"`
	// signerNames are the signers that use the CA, as configured. A name such as "example.com/*" covers a domain.
	// +optional
	// +listType=set
	SignerNames []string `json:"signerNames,omitempty"`
	// nativeSignerNames are the entries of signerNames that have nativeRequests, and so serve the CSRs in certificates.k8s.io.
	// +optional
	// +listType=set
	NativeSignerNames []string `json:"nativeSignerNames,omitempty"`
	// renewalGracePeriods has the renewalGracePeriod of each entry of signerNames that sets one.
	// +optional
	RenewalGracePeriods map[string]metav1.Duration `json:"renewalGracePeriods,omitempty"`
	// keys are the CA's keys, oldest first. Their roots are in the trust bundles of all its signers.
	// +optional
	// +listType=map
	// +listMapKey=id
	Keys []AuthorityKey `json:"keys,omitempty"`
	// message explains why the server cannot act on the spec or publish the CA, or what the CA needs soon.
	// +optional
	Message string `json:"message,omitempty"`
	// listenerFailing is true while the ACME listener cannot get its certificate. The message has the cause.
	// +optional
	ListenerFailing bool `json:"listenerFailing,omitempty"`
	// progressing is true while the keys may not be in effect in every trust bundle and on every replica.
	// +optional
	Progressing bool `json:"progressing,omitempty"`
	// missingKeys are keys of an intermediate CA that a user has replaced. Until nextPhaseTime, certificates that they
	// signed may be valid although the server can no longer revoke them.
	// +optional
	// +listType=map
	// +listMapKey=id
	MissingKeys []AuthorityKey `json:"missingKeys,omitempty"`
	// unusedAuthorities have keys in the data directory, but are not in the signers configuration. Only the server's own
	// CA lists them.
	// +optional
	// +listType=set
	UnusedAuthorities []string `json:"unusedAuthorities,omitempty"`
}

// AuthorityKey is one key of a CA.
type AuthorityKey struct {
	// id identifies the key: the first 8 bytes of the SHA-256 hash of its SubjectPublicKeyInfo, in hexadecimal.
	ID string `json:"id"`
	// phase is the key's role in a rotation.
	Phase KeyPhase `json:"phase"`
	// subject is the subject of the key's certificate in RFC 4514 form.
	Subject string `json:"subject"`
	// notAfter is the earliest expiry in the key's chain.
	NotAfter metav1.Time `json:"notAfter"`
	// root is the certificate that clients must trust, in PEM form: the top of the key's chain.
	Root string `json:"root"`
	// intermediates are the certificates of the key's chain below the root, in PEM form, starting with its own.
	// +optional
	Intermediates string `json:"intermediates,omitempty"`
	// imported is true if the key's certificate came from the subresource "import", or from files that are no longer configured.
	// +optional
	Imported bool `json:"imported,omitempty"`
	// program is the key program, if the key is in a device.
	// +optional
	Program string `json:"program,omitempty"`
	// unavailable is true while the leader cannot sign with that program, or the CA is suspended after a loss of its key or database.
	// +optional
	Unavailable bool `json:"unavailable,omitempty"`
	// nextPhaseTime is when a Pending key starts signing, or when a Retiring key is removed.
	// +optional
	NextPhaseTime *metav1.Time `json:"nextPhaseTime,omitempty"`
	// podCertificatesUntil is when the last pod certificate of a Retiring key may expire. Such certificates have no records.
	// +optional
	PodCertificatesUntil *metav1.Time `json:"podCertificatesUntil,omitempty"`
}

// KeyPhase is the role of a CA key.
// +enum
type KeyPhase string

// The phases of a key, in order.
const (
	// KeyPending is trusted, but does not sign yet.
	KeyPending KeyPhase = "Pending"
	// KeyActive signs certificates. A CA has exactly one such key.
	KeyActive KeyPhase = "Active"
	// KeyRetiring no longer signs certificates, and is trusted until the last one has expired and is past its grace period.
	KeyRetiring KeyPhase = "Retiring"
)

// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object

// CertificateAuthorityList is a list of CertificateAuthorities.
type CertificateAuthorityList struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// items are the CAs.
	Items []CertificateAuthority `json:"items"`
}

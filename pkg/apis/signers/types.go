// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// What the file calls itself.
const (
	APIVersion = "pinnace.dev/v1alpha1"
	Kind       = "SignersConfiguration"
)

// OwnAuthority is the name of the server's own CA, which no authority in the file can have.
const OwnAuthority = "pinnace"

// Configuration is the whole file.
type Configuration struct {
	metav1.TypeMeta `json:",inline"`

	// Authorities are the CAs that signers use, besides the server's own.
	Authorities []Authority `json:"authorities,omitempty"`
	// Signers are who signs here. A request for another signer is left to whoever signs it elsewhere.
	Signers []Signer `json:"signers,omitempty"`
	// PodSigners serve the host cluster's PodCertificateRequests, in aggregated mode.
	PodSigners []PodSigner `json:"podSigners,omitempty"`
	// Retention is how long requests are kept, whoever signs them. Default: as kube-controller-manager keeps them.
	Retention Retention `json:"retention,omitzero"`
}

// Authority is a CA. One without files is made by the server, and kept in its data directory or, in aggregated mode, in a Secret.
type Authority struct {
	// Name is what signers call it: a DNS label, not "pinnace". Required.
	Name string `json:"name"`

	// CertificateFile is the path of PEM certificates: the CA's own, then those that lead from it to a root. All but the root
	// are appended to what it issues.
	CertificateFile string `json:"certificateFile,omitempty"`
	// KeyFile is the path of the CA's private key: PEM, in PKCS #8, PKCS #1 or SEC 1 form, not encrypted.
	KeyFile string `json:"keyFile,omitempty"`

	// KeyAlgorithm and KeySize are the key that the server makes; one that is there already stays.
	// Default: ECDSA; with 256 bits, for RSA 3072.
	KeyAlgorithm KeyAlgorithm `json:"keyAlgorithm,omitempty"`
	KeySize      int          `json:"keySize,omitempty"`
}

// KeyAlgorithm is what a key is for.
type KeyAlgorithm string

// All algorithms.
const (
	RSA     KeyAlgorithm = "RSA"
	ECDSA   KeyAlgorithm = "ECDSA"
	Ed25519 KeyAlgorithm = "Ed25519"
)

// Signer is who signs the requests for a spec.signerName, and on what terms.
//
// Kubernetes' own signers (kubernetes.io/…) keep the rules that kube-controller-manager has for them, whatever the file says. They have no
// default of Usages and Keys, since those rules leave keys open, and never give Extensions or the certificate of a CA.
type Signer struct {
	// SignerName is the name, or "<domain>/*" for all of a domain that have no entry of their own. Required.
	SignerName string `json:"signerName"`
	// Authority is the name of the CA that signs. Required.
	Authority string `json:"authority"`

	// MinDuration and MaxDuration are the limits of spec.expirationSeconds; what is below or above them becomes the limit.
	// MaxDuration is also what a request gets that asks for nothing. Default: 10m and 8760h, a year.
	MinDuration *Duration `json:"minDuration,omitempty"`
	MaxDuration *Duration `json:"maxDuration,omitempty"`

	// Usages are those that spec.usages may have. Default: digital signature, key encipherment, client auth, server auth;
	// with CertificateAuthorities cert sign and crl sign besides.
	Usages []certificatesv1.KeyUsage `json:"usages,omitempty"`
	// Keys are those that a request may have. Default: RSA from 2048 bits, ECDSA, Ed25519.
	Keys []Key `json:"keys,omitempty"`
	// ExtraSubjectAttributes are the subject attributes that certificates keep besides CN, serialNumber, O, OU, C, ST, L, street and
	// postalCode, by name ("DC", "UID", "emailAddress") or OID. Listing CN or serialNumber allows more than one of it.
	ExtraSubjectAttributes []string `json:"extraSubjectAttributes,omitempty"`
	// ExtraSANTypes are the subject alternative names that certificates keep besides DNS names, IP addresses, URIs and email addresses:
	// "UPN", "directoryName", "registeredID", or the OID of an otherName.
	ExtraSANTypes []string `json:"extraSANTypes,omitempty"`
	// Extensions are the object identifiers ("1.2.840.…") of extensions that are taken over from the request as they are.
	Extensions []string `json:"extensions,omitempty"`
	// CertificateAuthorities allows requests for the certificate of a CA. It can't sign further CAs. Default: false.
	CertificateAuthorities bool `json:"certificateAuthorities,omitempty"`
	// CRLBaseURL adds the CRL distribution point "<CRLBaseURL>/<key ID of the CA>.crl" to certificates. The server's
	// --crl-address serves these paths. Default: no distribution point.
	CRLBaseURL string `json:"crlBaseURL,omitempty"`

	// Rules must all be true of a request. The first that is not refuses it.
	Rules []Rule `json:"rules,omitempty"`

	// Approval are the rules of which one is enough to approve a request without a person. Default: a person approves.
	Approval []Approval `json:"approval,omitempty"`
	// Retention is how long requests for this signer are kept. Default: that of the whole file, field by field.
	Retention Retention `json:"retention,omitzero"`
}

// Key is a sort of keys.
type Key struct {
	// Algorithm is what the key is for. Required.
	Algorithm KeyAlgorithm `json:"algorithm"`
	// MinSize and MaxSize are limits in bits. For ECDSA the sizes are 256, 384 and 521, the curves P-256, P-384 and P-521.
	// Default: 2048 and 8192 for RSA, 256 and 521 for ECDSA. Ed25519 has one size.
	MinSize int `json:"minSize,omitempty"`
	MaxSize int `json:"maxSize,omitempty"`
}

// Rule is a condition in CEL.
type Rule struct {
	// Name is what the refusal calls it. Required, and unique among the signer's rules.
	Name string `json:"name"`
	// Expression is true of a request that may be signed. Required.
	Expression string `json:"expression"`
	// Message is what the requestor is told if it is false. MessageExpression makes that text in CEL, and goes first.
	// Default: the expression.
	Message           string `json:"message,omitempty"`
	MessageExpression string `json:"messageExpression,omitempty"`
}

// Approval is a rule by which a request is approved. It needs an expression, a subresource, or both, which must then both hold.
type Approval struct {
	// Name is what the condition of an approved request calls it. Required, and unique among the signer's rules for approval.
	Name string `json:"name"`
	// Expression is true, in CEL, of a request that is approved.
	Expression string `json:"expression,omitempty"`
	// Subresource is one of upstream's rules for nodes, and only for the signer kubernetes.io/kube-apiserver-client-kubelet:
	// the request is one of a kubelet, and the requestor may create certificatesigningrequests/<subresource>.
	Subresource Subresource `json:"subresource,omitempty"`
}

// Subresource is a right that stands for an approval.
type Subresource string

// The rights that upstream knows (pkg/controller/certificates/approver/sarapprove.go).
const (
	// NodeClient is the right to a certificate for any node.
	NodeClient Subresource = "nodeclient"
	// SelfNodeClient is a node's right to a certificate for itself.
	SelfNodeClient Subresource = "selfnodeclient"
)

// Retention is how long a request is kept. A request whose certificate has expired is removed in any case.
type Retention struct {
	// Pending counts from the creation of a request that nobody has decided on. Default: 24h.
	Pending *Duration `json:"pending,omitempty"`
	// Denied counts from the refusal. Default: 1h.
	Denied *Duration `json:"denied,omitempty"`
	// Failed counts from the signer's refusal. Default: 1h.
	Failed *Duration `json:"failed,omitempty"`
	// Issued counts from the approval of a request that has its certificate. Default: 1h.
	Issued *Duration `json:"issued,omitempty"`
	// Unissued counts from the approval of a request that has none. Default: 24h.
	Unissued *Duration `json:"unissued,omitempty"`
}

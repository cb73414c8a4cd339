// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The apiVersion and kind of the file.
const (
	APIVersion = "pinnace.dev/v1alpha1"
	Kind       = "SignersConfiguration"
)

// Configuration is the content of the --signers-config file.
type Configuration struct {
	metav1.TypeMeta `json:",inline"`

	// Authorities are the CAs that signers use, besides the server's own.
	Authorities []Authority `json:"authorities,omitempty"`
	// Signers are the signers that this server implements. CSRs for other signer names are left to external signers.
	Signers []Signer `json:"signers,omitempty"`
	// PodSigners serve the host cluster's PodCertificateRequests, in aggregated mode.
	PodSigners []PodSigner `json:"podSigners,omitempty"`
	// Retention is how long CSRs are kept, for any signer name. Default: as in kube-controller-manager.
	Retention Retention `json:"retention,omitzero"`
}

// Authority is a CA. If it names no files, the server generates it and keeps it in the data directory or, in
// aggregated mode, in a Secret.
type Authority struct {
	// Name is how signers refer to this CA. It is a DNS label other than "pinnace". Required.
	Name string `json:"name"`

	// CertificateFile is the path of a PEM chain that starts with the CA's certificate and leads to a root. The chain,
	// without the root, is appended to issued certificates.
	CertificateFile string `json:"certificateFile,omitempty"`
	// KeyFile is the path of the CA's unencrypted PEM private key, in PKCS #8, PKCS #1 or SEC 1 form.
	KeyFile string `json:"keyFile,omitempty"`
	// ExternalKey names a key that stays in a device. With CertificateFile, it takes the place of KeyFile. Without, it is
	// the key for which "pinnace ca csr" requests a certificate.
	ExternalKey *ExternalKey `json:"externalKey,omitempty"`
	// AllowLogins accepts a new CA certificate that turns the CA's client certificates into logins, because the server
	// trusts its root for client authentication.
	AllowLogins bool `json:"allowLogins,omitempty"`

	// KeyAlgorithm and KeySize select the key of a generated CA, and do not affect an existing key. Default: ECDSA
	// with 256 bits. The default size for RSA is 3072.
	KeyAlgorithm KeyAlgorithm `json:"keyAlgorithm,omitempty"`
	KeySize      int          `json:"keySize,omitempty"`
}

// ExternalKey is a private key that a program signs with.
type ExternalKey struct {
	// Program is the name of a file in the server's --key-program-dir. Required.
	Program string `json:"program"`
	// Name is passed to the program, to select the key. Required.
	Name string `json:"name"`
}

// KeyAlgorithm is a public key algorithm.
type KeyAlgorithm string

// The supported key algorithms.
const (
	RSA     KeyAlgorithm = "RSA"
	ECDSA   KeyAlgorithm = "ECDSA"
	Ed25519 KeyAlgorithm = "Ed25519"
)

// Signer defines the CA and the policy for one spec.signerName.
//
// The kubernetes.io signers always enforce kube-controller-manager's rules in addition to this policy. For these signers, Usages
// and Keys have no defaults, and Extensions, CertificateAuthorities and NativeRequests are not supported.
type Signer struct {
	// SignerName is a signer name, or "<domain>/*" for every name in a domain that has no entry of its own. Required.
	SignerName string `json:"signerName"`
	// Authority is the name of the CA that signs. Required.
	Authority string `json:"authority"`
	// NativeRequests makes the signer also serve the host cluster's own CSRs, in certificates.k8s.io. It has no effect on a server
	// that serves that group itself. Default: false.
	NativeRequests bool `json:"nativeRequests,omitempty"`

	// MinDuration and MaxDuration clamp spec.expirationSeconds. MaxDuration also applies if a CSR does not set it.
	// Default: 10m and 8760h (one year).
	MinDuration *Duration `json:"minDuration,omitempty"`
	MaxDuration *Duration `json:"maxDuration,omitempty"`

	// Usages are the allowed values of spec.usages. Default: digital signature, key encipherment, client auth and
	// server auth, plus cert sign and crl sign if CertificateAuthorities is set.
	Usages []certificatesv1.KeyUsage `json:"usages,omitempty"`
	// Keys are the allowed key types. Default: RSA of at least 2048 bits, ECDSA and Ed25519.
	Keys []Key `json:"keys,omitempty"`
	// ExtraSubjectAttributes lists the subject attributes to keep in certificates in addition to CN, serialNumber, O, OU, C, ST, L,
	// street and postalCode. Each entry is a name ("DC", "UID", "emailAddress") or an OID. Listing CN or serialNumber allows that
	// attribute to appear more than once.
	ExtraSubjectAttributes []string `json:"extraSubjectAttributes,omitempty"`
	// ExtraSANTypes lists the subject alternative name types to keep in certificates in addition to DNS names, IP addresses, URIs
	// and email addresses. Each entry is "UPN", "directoryName", "registeredID", or the OID of an otherName.
	ExtraSANTypes []string `json:"extraSANTypes,omitempty"`
	// Extensions are the OIDs of the extensions that are copied unchanged from the request to the certificate.
	Extensions []string `json:"extensions,omitempty"`
	// CertificateAuthorities allows requests for CA certificates. Such a CA cannot issue further CA certificates.
	// Default: false.
	CertificateAuthorities bool `json:"certificateAuthorities,omitempty"`
	// CRLBaseURL adds the CRL distribution point "<CRLBaseURL>/<key ID of the CA>.crl" to certificates. The server's
	// --crl-address serves these paths. Default: no distribution point.
	CRLBaseURL string `json:"crlBaseURL,omitempty"`

	// Rules are conditions that a CSR must satisfy to be signed. The first rule that evaluates to false marks the CSR as Failed.
	Rules []Rule `json:"rules,omitempty"`

	// Approval lists the auto-approval rules. A CSR is approved if any rule matches. Default: manual approval only.
	Approval []Approval `json:"approval,omitempty"`
	// SelfRenewal lets the certificates of this signer renew themselves with their key, without a new approval, until they are
	// revoked or expire. It is supported only in standalone mode. Default: false.
	SelfRenewal bool `json:"selfRenewal,omitempty"`
	// RenewalGracePeriod is how long after its expiry a certificate may still renew itself, at most 365 days. It never
	// applies to a revoked series. It is supported only in standalone mode. Default: 0.
	RenewalGracePeriod *Duration `json:"renewalGracePeriod,omitempty"`
	// Retention is how long CSRs for this signer are kept. Unset fields default to the top-level retention.
	Retention Retention `json:"retention,omitzero"`
}

// Key is an allowed key algorithm and its size range.
type Key struct {
	// Algorithm is RSA, ECDSA or Ed25519. Required.
	Algorithm KeyAlgorithm `json:"algorithm"`
	// MinSize and MaxSize are limits in bits. The ECDSA sizes are 256, 384 and 521, for the curves P-256, P-384 and
	// P-521. Default: 2048 and 8192 for RSA, and 256 and 521 for ECDSA. Ed25519 keys have a fixed size.
	MinSize int `json:"minSize,omitempty"`
	MaxSize int `json:"maxSize,omitempty"`
}

// Rule is a CEL condition that a request must satisfy.
type Rule struct {
	// Name identifies the rule in the failure message. Required, and unique among the signer's rules.
	Name string `json:"name"`
	// Expression must evaluate to true for the request to be signed. Required.
	Expression string `json:"expression"`
	// Message is reported to the requestor if Expression is false. MessageExpression computes the message in CEL, and
	// takes precedence. Default: the text of Expression.
	Message           string `json:"message,omitempty"`
	MessageExpression string `json:"messageExpression,omitempty"`
}

// Approval is a rule that approves CSRs automatically. It needs an expression, a subresource or both. If it has both,
// both must match.
type Approval struct {
	// Name identifies the rule in the Approved condition's message. Required, and unique among the signer's approval
	// rules.
	Name string `json:"name"`
	// Expression is a CEL expression that is true for the CSRs to approve.
	Expression string `json:"expression,omitempty"`
	// Subresource selects one of kube-controller-manager's approval rules for nodes. It matches a kubelet's CSR if the
	// requestor may create certificatesigningrequests/<subresource>. It is valid only for the signer
	// kubernetes.io/kube-apiserver-client-kubelet.
	Subresource Subresource `json:"subresource,omitempty"`
	// Message tells the requestor why the rule does not match. MessageExpression computes the message in CEL, and takes
	// precedence. Default: none, because an expression can hold what a requestor must not learn.
	Message           string `json:"message,omitempty"`
	MessageExpression string `json:"messageExpression,omitempty"`
}

// Subresource is a virtual CSR subresource. Permission to create it grants automatic approval.
type Subresource string

// The subresources that kube-controller-manager checks (pkg/controller/certificates/approver/sarapprove.go).
const (
	// NodeClient allows a client certificate for any node.
	NodeClient Subresource = "nodeclient"
	// SelfNodeClient allows a node to get a client certificate for its own name.
	SelfNodeClient Subresource = "selfnodeclient"
)

// Retention is how long a CSR is kept in each state. A CSR is also deleted when its certificate expires.
type Retention struct {
	// Pending is how long a CSR that is neither approved nor denied is kept after its creation. Default: 24h.
	Pending *Duration `json:"pending,omitempty"`
	// Denied is how long a CSR is kept after it is denied. Default: 1h.
	Denied *Duration `json:"denied,omitempty"`
	// Failed is how long a CSR is kept after it gets the Failed condition. Default: 1h.
	Failed *Duration `json:"failed,omitempty"`
	// Issued is how long a CSR that has a certificate is kept after its approval. Default: 1h.
	Issued *Duration `json:"issued,omitempty"`
	// Unissued is how long an approved CSR that has no certificate is kept after its approval. Default: 24h.
	Unissued *Duration `json:"unissued,omitempty"`
}

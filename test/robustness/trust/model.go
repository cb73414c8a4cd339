// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"time"
)

// staleness is the documented maximum time that a replica may use its cached revocations without checking etcd.
const staleness = 10 * time.Second

// authority is a generated CA and its signer.
type authority struct{ name, signer string }

// renewingSigner is a second signer of servingCA, whose certificates may renew themselves.
const renewingSigner = "example.test/renewing"

func loginCA() authority   { return authority{"pinnace", "kubernetes.io/kube-apiserver-client"} }
func servingCA() authority { return authority{"pinnace-serving", "pinnace.dev/serving"} }
func allCAs() []authority  { return []authority{loginCA(), servingCA()} }

// dir returns the directory of the CA's files in a data directory or a backup.
func (ca authority) dir() string {
	if ca == loginCA() {
		return "pki/"
	}
	return "pki/authorities/" + ca.name + "/"
}

// certificate is a certificate whose private key the test has.
type certificate struct {
	tls.Certificate
	// name is unique. The files name.crt and name.key never change.
	name string
	ca   authority
	// issued is true if a signer issued the certificate. Only those certificates are guaranteed to keep working.
	issued bool
	// order is nil if the certificate is not from a token, a self-renewal or a CertificateIssuance that the test sent. Otherwise there
	// is no name.key, and rootsAtIssuance may have the trust bundle from just after the response.
	order           *order
	rootsAtIssuance []byte
	selfRenewal     bool
	// revoked is set once a command has acknowledged the revocation.
	revoked bool
	// expired is set for a certificate that the test signed with an expiry in the past.
	expired bool
	// outlived is set for an admin certificate from before a restore that lost revocations.
	outlived bool
	// stolen is set if the thief has the key.
	stolen bool
	// rejected is set once every replica has rejected the certificate. None may accept it again.
	rejected bool
}

// origin returns the first of the certificates that renewed themselves into this one.
func (c *certificate) origin() *certificate {
	if c.order == nil || c.order.renews == nil {
		return c
	}
	return c.order.renews.origin()
}

// token is an enrollment token.
type token struct {
	// bearer is the whole token, and command is what "token create" printed for it.
	name, bearer, command string
	// order requests what the token permits.
	order       order
	selfRenewal bool
	// void is the reason why the token must yield no further certificate, or "" if there is none.
	void string
}

// model holds what the commands have acknowledged so far and what clients have seen. Steps only add to it.
type model struct {
	certificates     []*certificate
	enrollmentTokens []*token
	accounts         []*account
	// recorded maps the serial number of each certificate that must have an IssuedCertificate to its name.
	recorded map[string]string
	// backups are the archives of each replica, oldest first.
	backups map[*replica][]string
	// caKeys maps the subject key ID of every CA key seen so far to its CA. retired has the IDs of keys that are no longer trusted.
	caKeys  map[string]authority
	retired map[string]bool
	// signedWith holds the IDs of the backed-up CA keys that the test has already used to sign a certificate.
	signedWith map[string]bool
	// compromised has the public keys that were revoked with the reason keyCompromise.
	compromised map[string]bool
	// archived maps the public key of each serving or admin key in a backup to its file name. discarded holds the entries that were
	// backed up before all CAs were replaced. The server must no longer use those keys.
	archived, discarded map[string]string
	// crls has the distinct CRLs of each CA key.
	crls map[string][]*x509.RevocationList
	// unreadable is set while etcd has a revocation that cannot be decoded. Replicas may then be unavailable.
	unreadable bool

	// acknowledged is when the last command that invalidates certificates returned. The handler field, if set, is the replica
	// that served that command. That replica must enforce the result immediately.
	acknowledged time.Time
	handler      *replica
}

func newModel() model {
	return model{
		backups: map[*replica][]string{}, caKeys: map[string]authority{}, retired: map[string]bool{}, compromised: map[string]bool{},
		signedWith: map[string]bool{}, archived: map[string]string{}, discarded: map[string]string{}, crls: map[string][]*x509.RevocationList{},
		recorded: map[string]string{},
	}
}

func issuerOf(c *x509.Certificate) string    { return string(c.AuthorityKeyId) }
func keyIDOf(root *x509.Certificate) string  { return string(root.SubjectKeyId) }
func publicKeyOf(c *x509.Certificate) string { return string(c.RawSubjectPublicKeyInfo) }

// rejectionReason returns the reason why a certificate must be rejected, or "" if there is none.
func (m *model) rejectionReason(c *certificate) string {
	switch {
	case m.retired[issuerOf(c.Leaf)]:
		return "is from a retired key"
	case c.revoked:
		return "is revoked"
	case m.compromised[publicKeyOf(c.Leaf)]:
		return "has a compromised key"
	case c.outlived:
		return "is an administrator's from before a restore"
	case c.expired:
		return "has expired"
	}
	return ""
}

// markRevoked records that a replica has acknowledged a revocation, which covers its whole series.
func (m *model) markRevoked(revoked *certificate, handler *replica) {
	revoked.revoked = true
	m.endSeries(revoked)
	m.acknowledged, m.handler = time.Now(), handler
}

// markRevokedAgain records that a series' lost revocations were created again, which other replicas see with a delay.
func (m *model) markRevokedAgain(member *certificate, handler *replica) {
	for _, c := range m.certificates {
		c.rejected = c.rejected && c.origin() != member.origin()
	}
	m.markRevoked(member, handler)
}

// endSeries marks the unexpired certificates of a certificate's series as revoked.
func (m *model) endSeries(member *certificate) {
	for _, c := range m.certificates {
		c.revoked = c.revoked || (!c.expired && c.origin() == member.origin())
	}
}

// markCompromised records that a revocation for keyCompromise was acknowledged. It ends every series that ever had the
// key.
func (m *model) markCompromised(reported *certificate) {
	m.compromised[publicKeyOf(reported.Leaf)] = true
	for _, c := range m.certificates {
		if publicKeyOf(c.Leaf) == publicKeyOf(reported.Leaf) {
			m.endSeries(c)
		}
	}
}

// valid reports whether a certificate must be accepted. No certificate that a signer issued expires during a test.
func (m *model) valid(c *certificate) bool { return c.issued && m.rejectionReason(c) == "" }

// rejectBy returns the deadline for a replica to start rejecting a distrusted certificate. The zero time means immediately.
func (m *model) rejectBy(c *certificate, replica *replica) time.Time {
	if c.rejected || replica == m.handler {
		return time.Time{}
	}
	return m.acknowledged.Add(staleness)
}

// settle marks every distrusted certificate as rejected by all replicas. It is called after all checks have passed.
func (m *model) settle() {
	for _, c := range m.certificates {
		c.rejected = m.rejectionReason(c) != ""
	}
}

// serial returns the serial number in hexadecimal, as in OpenSSL's output and in IssuedCertificates.
func (c *certificate) serial() string { return hex.EncodeToString(c.Leaf.SerialNumber.Bytes()) }

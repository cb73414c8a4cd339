// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

const (
	signerName = "example.com/generated"
	// forbidden is a name that every policy rejects. If a certificate contains it, the CSR managed to hide the name from the
	// policy rules.
	forbidden = "forbidden.test"
	rule      = `!csr.subject.dn.contains('forbidden') &&
		(csr.dnsNames + csr.uris + csr.emailAddresses).all(name, !name.contains('forbidden')) &&
		csr.extraSANs.all(kind, csr.extraSANs[kind].all(name, !name.contains('forbidden')))`
	privateExtension = "1.2.3.7"
)

type usage = certificatesv1.KeyUsage

var (
	keyUsages = map[usage]x509.KeyUsage{
		"digital signature": x509.KeyUsageDigitalSignature, "content commitment": x509.KeyUsageContentCommitment,
		"key encipherment": x509.KeyUsageKeyEncipherment, "data encipherment": x509.KeyUsageDataEncipherment,
		"key agreement": x509.KeyUsageKeyAgreement, "encipher only": x509.KeyUsageEncipherOnly,
		"cert sign": x509.KeyUsageCertSign, "crl sign": x509.KeyUsageCRLSign,
	}
	purposes = map[x509.ExtKeyUsage]usage{
		x509.ExtKeyUsageAny: "any", x509.ExtKeyUsageServerAuth: "server auth", x509.ExtKeyUsageClientAuth: "client auth",
		x509.ExtKeyUsageCodeSigning: "code signing", x509.ExtKeyUsageEmailProtection: "email protection",
		x509.ExtKeyUsageTimeStamping: "timestamping", x509.ExtKeyUsageOCSPSigning: "ocsp signing", x509.ExtKeyUsageIPSECUser: "ipsec user",
	}
	rareKeyUsages = []usage{"content commitment", "data encipherment", "key agreement", "encipher only", "crl sign"}
	rarePurposes  = []usage{"any", "code signing", "email protection", "timestamping", "ocsp signing", "ipsec user"}
)

func (g generator) policy() signers.Signer {
	policy := signers.Signer{
		SignerName: signerName, Authority: "ca", MaxDuration: &signers.Duration{Duration: pick(g, 24*time.Hour, 8760*time.Hour)},
		Usages: slices.Concat([]usage{"key encipherment"}, subset[usage](g, 97, "digital signature", "server auth", "client auth"),
			subset(g, 90, slices.Concat(rareKeyUsages, rarePurposes)...)),
		ExtraSubjectAttributes: subset(g, 50, append([]string{"CN"}, extraAttributes...)...),
		ExtraSANTypes:          subset(g, 50, extraSANs...),
		Extensions:             subset(g, 50, privateExtension),
		CertificateAuthorities: g.chance(50),
		Rules:                  []signers.Rule{{Name: "names", Expression: rule, Message: "forbidden name"}},
	}
	if policy.CertificateAuthorities {
		policy.Usages = append(policy.Usages, "cert sign")
	}
	if g.chance(10) {
		policy.Keys = []signers.Key{{Algorithm: pick(g, signers.RSA, signers.ECDSA, signers.Ed25519)}}
	}
	return policy
}

type request struct {
	subject                         subject
	sans                            []san
	usages                          []usage
	key                             int
	seconds                         int32
	criticalSAN, isCA, hasExtension bool
	criticalExtension               bool
}

func (g generator) request(policy signers.Signer) request {
	r := request{
		subject: g.subject(), key: g.IntN(len(keys()[3])), seconds: pick[int32](g, 0, 86400, 1<<30),
		criticalSAN: g.chance(15), isCA: g.chance(2) || (policy.CertificateAuthorities && g.chance(10)), hasExtension: g.chance(15), criticalExtension: g.chance(10),
		usages: slices.Concat(subset[usage](g, 85, "digital signature"), subset[usage](g, 50, "key encipherment"), subset(g, 3, rareKeyUsages...)),
	}
	if g.chance(75) {
		r.usages = append(r.usages, subset[usage](g, 75, "server auth", "client auth")...)
	} else {
		r.usages = append(r.usages, pick(g, rarePurposes...))
	}
	if g.chance(70) {
		r.usages = slices.DeleteFunc(r.usages, func(u usage) bool { return !slices.Contains(policy.Usages, u) })
	}
	if r.isCA {
		r.usages = append(r.usages, "cert sign")
	}
	for range g.IntN(4) {
		r.sans = append(r.sans, g.san())
	}
	return r
}

func (r request) csr() *certificatesv1.CertificateSigningRequest {
	var extensions []pkix.Extension
	if len(r.sans) > 0 {
		extensions = append(extensions, pkix.Extension{Id: oid("2.5.29.17"), Critical: r.criticalSAN, Value: encodeSANs(r.sans)})
	}
	if r.isCA {
		extensions = append(extensions, pkix.Extension{Id: oid("2.5.29.19"), Critical: true, Value: tlv(tagSequence, tlv(1, []byte{0xff}))})
	}
	if r.hasExtension {
		extensions = append(extensions, pkix.Extension{Id: oid(privateExtension), Critical: r.criticalExtension, Value: tlv(5)})
	}
	der := must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{RawSubject: r.subject.der(), ExtraExtensions: extensions}, keys()[3][r.key]))
	spec := certificatesv1.CertificateSigningRequestSpec{SignerName: signerName, Usages: r.usages, Request: encodePEM("CERTIFICATE REQUEST", der)}
	if r.seconds != 0 {
		spec.ExpirationSeconds = &r.seconds
	}
	return &certificatesv1.CertificateSigningRequest{Spec: spec}
}

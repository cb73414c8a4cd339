// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// keyUsages returns the usage name for each bit of x509.KeyUsage, starting with the lowest bit.
func keyUsages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{
		certificatesv1.UsageDigitalSignature, certificatesv1.UsageContentCommitment, certificatesv1.UsageKeyEncipherment,
		certificatesv1.UsageDataEncipherment, certificatesv1.UsageKeyAgreement, certificatesv1.UsageCertSign,
		certificatesv1.UsageCRLSign, certificatesv1.UsageEncipherOnly, certificatesv1.UsageDecipherOnly,
	}
}

// extendedUsages returns the usage names, indexed by x509.ExtKeyUsage value.
func extendedUsages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{
		certificatesv1.UsageAny, certificatesv1.UsageServerAuth, certificatesv1.UsageClientAuth, certificatesv1.UsageCodeSigning,
		certificatesv1.UsageEmailProtection, certificatesv1.UsageIPsecEndSystem, certificatesv1.UsageIPsecTunnel, certificatesv1.UsageIPsecUser,
		certificatesv1.UsageTimestamping, certificatesv1.UsageOCSPSigning, certificatesv1.UsageMicrosoftSGC, certificatesv1.UsageNetscapeSGC,
	}
}

// ParseUsages parses key usage names, written as "server auth", "server-auth" or OpenSSL's "serverAuth". If the list has only
// extended key usages, it adds "digital signature".
func ParseUsages(texts []string) ([]certificatesv1.KeyUsage, error) {
	fold := func(text string) string {
		return strings.NewReplacer(" ", "", "-", "", "_", "").Replace(strings.ToLower(text))
	}
	known := slices.Concat(extendedUsages(), keyUsages())
	var usages []certificatesv1.KeyUsage
	for _, text := range texts {
		i := slices.IndexFunc(known, func(usage certificatesv1.KeyUsage) bool { return fold(string(usage)) == fold(text) })
		if i < 0 {
			return nil, fmt.Errorf("--usage %q is not one of %q", text, known)
		}
		if !slices.Contains(usages, known[i]) {
			usages = append(usages, known[i])
		}
	}
	return withKeyUsage(usages), nil
}

func isKeyUsage(usage certificatesv1.KeyUsage) bool { return slices.Contains(keyUsages(), usage) }

func withKeyUsage(usages []certificatesv1.KeyUsage) []certificatesv1.KeyUsage {
	if len(usages) > 0 && !slices.ContainsFunc(usages, isKeyUsage) {
		return slices.Insert(usages, 0, certificatesv1.UsageDigitalSignature)
	}
	return usages
}

// defaultUsages returns TLS server usages if the signer or the names suggest a server, and otherwise TLS client usages.
func defaultUsages(signer string, request *x509.CertificateRequest) []certificatesv1.KeyUsage {
	if signer == signers.PeerSignerName {
		return tlsUsages(request, certificatesv1.UsageServerAuth, certificatesv1.UsageClientAuth)
	}
	purpose := purposeOf(signer)
	if purpose == "" && hasHost(request) {
		purpose = certificatesv1.UsageServerAuth
	}
	return tlsUsages(request, cmp.Or(purpose, certificatesv1.UsageClientAuth))
}

// purposeOf returns the single extended key usage that a well-known signer allows. It returns "" for other signers.
func purposeOf(signer string) certificatesv1.KeyUsage {
	switch signer {
	case certificatesv1.KubeAPIServerClientSignerName, certificatesv1.KubeAPIServerClientKubeletSignerName, signers.ClientSignerName:
		return certificatesv1.UsageClientAuth
	case DefaultSigner, certificatesv1.KubeletServingSignerName:
		return certificatesv1.UsageServerAuth
	}
	return ""
}

// tlsUsages returns the given extended key usages, preceded by the key usages that TLS needs.
func tlsUsages(request *x509.CertificateRequest, purposes ...certificatesv1.KeyUsage) []certificatesv1.KeyUsage {
	usages := []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature}
	if request.PublicKeyAlgorithm == x509.RSA && slices.Contains(purposes, certificatesv1.UsageServerAuth) {
		usages = append(usages, certificatesv1.UsageKeyEncipherment)
	}
	return append(usages, purposes...)
}

// purposesIn returns the extended key usages in the list. onlyTLS is true if there are none besides server auth and client auth.
func purposesIn(usages []certificatesv1.KeyUsage) (purposes []certificatesv1.KeyUsage, onlyTLS bool) {
	purposes = slices.DeleteFunc(slices.Clone(usages), isKeyUsage)
	isOther := func(usage certificatesv1.KeyUsage) bool {
		return usage != certificatesv1.UsageServerAuth && usage != certificatesv1.UsageClientAuth
	}
	return purposes, len(purposes) > 0 && !slices.ContainsFunc(purposes, isOther) && !slices.Contains(usages, certificatesv1.UsageCertSign)
}

// requestedUsages derives spec.usages from the extensions of a PKCS #10 request. It returns nil if no extended key usage is set.
//
// Common tools request more usages than TLS needs, such as "data encipherment" or both server and client auth. A signer would
// refuse such a CSR, so the extra usages are omitted, and the user is warned after issuance.
func requestedUsages(signer string, request *x509.CertificateRequest) []certificatesv1.KeyUsage {
	usages, _ := usagesIn(request.Extensions)
	switch purposes, onlyTLS := purposesIn(usages); {
	case slices.Contains(purposes, purposeOf(signer)):
		return tlsUsages(request, purposeOf(signer))
	case onlyTLS:
		return tlsUsages(request, purposes...)
	case len(purposes) > 0, slices.Contains(usages, certificatesv1.UsageCertSign):
		return withKeyUsage(usages)
	}
	return nil
}

// keptUsages returns the usages of the previous certificate. TLS usages are recomputed if the key algorithm has changed.
func keptUsages(previous *x509.Certificate, request *x509.CertificateRequest) []certificatesv1.KeyUsage {
	usages := usagesOf(previous)
	if purposes, onlyTLS := purposesIn(usages); onlyTLS && previous.PublicKeyAlgorithm != request.PublicKeyAlgorithm {
		return tlsUsages(request, purposes...)
	}
	return usages
}

// usagesIn parses the key usage extensions, because crypto/x509 does not parse them in a certificate request. The second result
// lists the OIDs of usages that a CSR's spec.usages cannot express.
func usagesIn(extensions []pkix.Extension) (known, unknown []certificatesv1.KeyUsage) {
	for _, extension := range extensions {
		switch extension.Id.String() {
		case oidKeyUsage:
			var bits asn1.BitString
			_, _ = asn1.Unmarshal(extension.Value, &bits) // a malformed extension yields no usages
			for bit, usage := range keyUsages() {
				if bits.At(bit) == 1 {
					known = append(known, usage)
				}
			}
		case oidExtendedKeyUsage:
			var oids []asn1.ObjectIdentifier
			_, _ = asn1.Unmarshal(extension.Value, &oids)
			for value, usage := range extendedUsages() {
				if others := slices.DeleteFunc(oids, x509.ExtKeyUsage(value).OID().EqualASN1OID); len(others) < len(oids) {
					known, oids = append(known, usage), others
				}
			}
			for _, oid := range oids {
				unknown = append(unknown, certificatesv1.KeyUsage(oid.String()))
			}
		}
	}
	return known, unknown
}

func hasHost(request *x509.CertificateRequest) bool {
	return len(request.DNSNames)+len(request.IPAddresses) > 0
}

func usagesOf(certificate *x509.Certificate) []certificatesv1.KeyUsage {
	var usages []certificatesv1.KeyUsage
	for bit, usage := range keyUsages() {
		if certificate.KeyUsage&(1<<bit) != 0 {
			usages = append(usages, usage)
		}
	}
	for value, usage := range extendedUsages() {
		if slices.Contains(certificate.ExtKeyUsage, x509.ExtKeyUsage(value)) {
			usages = append(usages, usage)
		}
	}
	return usages
}

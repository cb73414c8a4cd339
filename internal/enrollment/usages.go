// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
)

// keyUsages returns the names of the bits of x509.KeyUsage, lowest first.
func keyUsages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{
		certificatesv1.UsageDigitalSignature, certificatesv1.UsageContentCommitment, certificatesv1.UsageKeyEncipherment,
		certificatesv1.UsageDataEncipherment, certificatesv1.UsageKeyAgreement, certificatesv1.UsageCertSign,
		certificatesv1.UsageCRLSign, certificatesv1.UsageEncipherOnly, certificatesv1.UsageDecipherOnly,
	}
}

// extendedUsages returns the names of the values of x509.ExtKeyUsage, from 0.
func extendedUsages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{
		certificatesv1.UsageAny, certificatesv1.UsageServerAuth, certificatesv1.UsageClientAuth, certificatesv1.UsageCodeSigning,
		certificatesv1.UsageEmailProtection, certificatesv1.UsageIPsecEndSystem, certificatesv1.UsageIPsecTunnel, certificatesv1.UsageIPsecUser,
		certificatesv1.UsageTimestamping, certificatesv1.UsageOCSPSigning, certificatesv1.UsageMicrosoftSGC, certificatesv1.UsageNetscapeSGC,
	}
}

// ParseUsages accepts "server auth", and also "server-auth" and OpenSSL's "serverAuth". Without a key usage, it adds
// "digital signature".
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
	if len(usages) > 0 && !slices.ContainsFunc(usages, func(usage certificatesv1.KeyUsage) bool { return slices.Contains(keyUsages(), usage) }) {
		usages = slices.Insert(usages, 0, certificatesv1.UsageDigitalSignature)
	}
	return usages, nil
}

// defaultUsages are those of a TLS server if the signer or the names suggest one, and otherwise those of a client.
func defaultUsages(signer string, request *x509.CertificateRequest) []certificatesv1.KeyUsage {
	forClients := signer == certificatesv1.KubeAPIServerClientSignerName || signer == certificatesv1.KubeAPIServerClientKubeletSignerName
	switch {
	case forClients, signer != DefaultSigner && !hasHost(request):
		return []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth}
	case request.PublicKeyAlgorithm == x509.RSA:
		return []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageServerAuth}
	}
	return []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth}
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

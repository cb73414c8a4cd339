// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"maps"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
)

// keyUsages and extendedKeyUsages map spec.usages to X.509 usages (RFC 5280, 4.2.1.3 and 4.2.1.12). "signing" and
// "s/mime" are aliases.
func keyUsages() map[certificatesv1.KeyUsage]x509.KeyUsage {
	return map[certificatesv1.KeyUsage]x509.KeyUsage{
		certificatesv1.UsageSigning:           x509.KeyUsageDigitalSignature,
		certificatesv1.UsageDigitalSignature:  x509.KeyUsageDigitalSignature,
		certificatesv1.UsageContentCommitment: x509.KeyUsageContentCommitment,
		certificatesv1.UsageKeyEncipherment:   x509.KeyUsageKeyEncipherment,
		certificatesv1.UsageDataEncipherment:  x509.KeyUsageDataEncipherment,
		certificatesv1.UsageKeyAgreement:      x509.KeyUsageKeyAgreement,
		certificatesv1.UsageCertSign:          x509.KeyUsageCertSign,
		certificatesv1.UsageCRLSign:           x509.KeyUsageCRLSign,
		certificatesv1.UsageEncipherOnly:      x509.KeyUsageEncipherOnly,
		certificatesv1.UsageDecipherOnly:      x509.KeyUsageDecipherOnly,
	}
}

func extendedKeyUsages() map[certificatesv1.KeyUsage]x509.ExtKeyUsage {
	return map[certificatesv1.KeyUsage]x509.ExtKeyUsage{
		certificatesv1.UsageAny:             x509.ExtKeyUsageAny,
		certificatesv1.UsageServerAuth:      x509.ExtKeyUsageServerAuth,
		certificatesv1.UsageClientAuth:      x509.ExtKeyUsageClientAuth,
		certificatesv1.UsageCodeSigning:     x509.ExtKeyUsageCodeSigning,
		certificatesv1.UsageEmailProtection: x509.ExtKeyUsageEmailProtection,
		certificatesv1.UsageSMIME:           x509.ExtKeyUsageEmailProtection,
		certificatesv1.UsageIPsecEndSystem:  x509.ExtKeyUsageIPSECEndSystem,
		certificatesv1.UsageIPsecTunnel:     x509.ExtKeyUsageIPSECTunnel,
		certificatesv1.UsageIPsecUser:       x509.ExtKeyUsageIPSECUser,
		certificatesv1.UsageTimestamping:    x509.ExtKeyUsageTimeStamping,
		certificatesv1.UsageOCSPSigning:     x509.ExtKeyUsageOCSPSigning,
		certificatesv1.UsageMicrosoftSGC:    x509.ExtKeyUsageMicrosoftServerGatedCrypto,
		certificatesv1.UsageNetscapeSGC:     x509.ExtKeyUsageNetscapeServerGatedCrypto,
	}
}

type usages struct {
	key      x509.KeyUsage
	extended map[x509.ExtKeyUsage]bool
}

// newUsages parses usage names, and also returns those that it does not recognize.
func newUsages(names []certificatesv1.KeyUsage) (usages, []certificatesv1.KeyUsage) {
	known := usages{extended: map[x509.ExtKeyUsage]bool{}}
	var unknown []certificatesv1.KeyUsage
	keys, extended := keyUsages(), extendedKeyUsages()
	for _, name := range names {
		if usage, ok := keys[name]; ok {
			known.key |= usage
		} else if usage, ok := extended[name]; ok {
			known.extended[usage] = true
		} else {
			unknown = append(unknown, name)
		}
	}
	return known, unknown
}

func (u usages) includes(subset usages) bool {
	for usage := range subset.extended {
		if !u.extended[usage] {
			return false
		}
	}
	return subset.key&^u.key == 0
}

// sortedExtended returns the extended key usages in the order in which upstream writes them.
func (u usages) sortedExtended() []x509.ExtKeyUsage { return slices.Sorted(maps.Keys(u.extended)) }

// names returns the sorted names of the usages, without aliases.
func (u usages) names() []string {
	var names []string
	for name, usage := range keyUsages() {
		if u.key&usage != 0 && name != certificatesv1.UsageSigning {
			names = append(names, string(name))
		}
	}
	for name, usage := range extendedKeyUsages() {
		if u.extended[usage] && name != certificatesv1.UsageSMIME {
			names = append(names, string(name))
		}
	}
	slices.Sort(names)
	return names
}

func (u usages) isCA() bool { return u.key&x509.KeyUsageCertSign != 0 }

// isUnrestricted reports whether u describes an end-entity certificate without extended key usages. Clients accept such a
// certificate for any purpose.
func (u usages) isUnrestricted() bool { return len(u.extended) == 0 && !u.isCA() }

func join(names []certificatesv1.KeyUsage) string {
	var texts []string
	for _, name := range names {
		texts = append(texts, string(name))
	}
	return strings.Join(texts, ", ")
}

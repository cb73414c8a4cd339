// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"fmt"
	"strings"
)

// setCRLDistributionPoint sets the CRL URL. The URL identifies the signing key, so it stays correct after the CA is rotated.
func (s *Signer) setCRLDistributionPoint(template *x509.Certificate) {
	if base := s.config.CRLBaseURL; base != "" {
		template.CRLDistributionPoints = []string{strings.TrimSuffix(base, "/") + "/" + s.authority.ID() + ".crl"}
	}
}

// checkSignsCRLs returns an error if clients would reject the CA's CRLs.
func (a *authority) checkSignsCRLs() error {
	if usage := a.Certificate().KeyUsage; usage != 0 && usage&x509.KeyUsageCRLSign == 0 {
		return fmt.Errorf("the certificate of CA %q lacks the cRLSign key usage", a.name)
	}
	return nil
}

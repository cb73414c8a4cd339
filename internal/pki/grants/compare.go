// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

const oidCRLDistribution = "2.5.29.31"

// names holds the subject and, among the extensions, the SANs of a certificate or a request.
type names struct {
	rawSubject []byte
	extensions []pkix.Extension
}

// checkNames requires the same subject and the same set of SANs. Even omitting a name can gain one: without a DNS SAN, many
// clients treat the CN as a host name.
func (s *Service) checkNames(grant string, got, want names) error {
	subject, sans, err := enrollauth.Names(got.rawSubject, got.extensions)
	wantSubject, wantSANs, wantErr := enrollauth.Names(want.rawSubject, want.extensions)
	if err != nil || wantErr != nil || subject != wantSubject || !sets.New(sans...).Equal(sets.New(wantSANs...)) {
		return s.forbidden("%s needs exactly the subject %.1000q and the subject alternative names %.1000q", grant, wantSubject, strings.Join(wantSANs, ","))
	}
	return nil
}

// copiedExtensions returns the extensions that a signer copied from the request, by OID. ownCRL is true if the signer
// set the CRL distribution points itself, or none.
func copiedExtensions(certificate *x509.Certificate, ownCRL bool) map[string]string {
	copied := map[string]string{}
	for _, extension := range certificate.Extensions {
		if oid := extension.Id.String(); !signers.IsSetBySigner(oid) && (oid != oidCRLDistribution || !ownCRL) {
			copied[oid] = fmt.Sprintf("%t %x", extension.Critical, extension.Value)
		}
	}
	return copied
}

func requestedExtensions(signed issuance.Signed) map[string]string {
	return copiedExtensions(signed.Certificate, !signed.Signer.CopiesExtension(oidCRLDistribution))
}

// hasOwnCRL reports whether a certificate's distribution point comes from a crlBaseURL, which may have changed since.
func hasOwnCRL(certificate *x509.Certificate, issuerKeyID string) bool {
	points := certificate.CRLDistributionPoints
	return len(points) == 1 && strings.HasSuffix(points[0], "/"+issuerKeyID+".crl")
}

// gainsUsage also counts the loss of all key usages, or of all extended ones, because that lifts their restriction.
func gainsUsage(certificate, old *x509.Certificate) bool {
	addsUsage := certificate.KeyUsage&^old.KeyUsage != 0 || !isSubset(certificate.ExtKeyUsage, old.ExtKeyUsage)
	dropsAllKeyUsages := certificate.KeyUsage == 0 && old.KeyUsage != 0
	dropsAllExtendedUsages := len(certificate.ExtKeyUsage) == 0 && len(old.ExtKeyUsage) > 0
	return addsUsage || dropsAllKeyUsages || dropsAllExtendedUsages
}

func isSubset[T comparable](some, all []T) bool { return sets.New(all...).HasAll(some...) }

// atMost returns the requested lifetime, or limit if the request is for more or for the signer's default.
func atMost(requested *int32, limit int32) *int32 {
	if requested == nil || *requested > limit {
		return &limit
	}
	return requested
}

func seconds(n int32) time.Duration { return time.Duration(n) * time.Second }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

// Signers backdate a certificate. Below shortLifetime, that adds to the requested lifetime.
const backdate, shortLifetime = certgen.Backdate, 8 * time.Hour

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

// copiedExtensions returns the extensions that a signer copied from the request, by OID.
func copiedExtensions(certificate *x509.Certificate) map[string]string {
	// The key identifiers, usages, SANs, basic constraints and CRL distribution points.
	generated := []string{"2.5.29.14", "2.5.29.35", "2.5.29.15", "2.5.29.37", "2.5.29.17", "2.5.29.19", "2.5.29.31"}
	copied := map[string]string{}
	for _, extension := range certificate.Extensions {
		if oid := extension.Id.String(); !slices.Contains(generated, oid) {
			copied[oid] = fmt.Sprintf("%t %x", extension.Critical, extension.Value)
		}
	}
	return copied
}

// gainsUsage also counts the loss of all key usages, or of all extended ones, because that lifts their restriction.
func gainsUsage(certificate, old *x509.Certificate) bool {
	return certificate.KeyUsage&^old.KeyUsage != 0 || !isSubset(certificate.ExtKeyUsage, old.ExtKeyUsage) ||
		certificate.KeyUsage == 0 && old.KeyUsage != 0 || len(certificate.ExtKeyUsage) == 0 && len(old.ExtKeyUsage) > 0
}

func isSubset[T comparable](some, all []T) bool { return sets.New(all...).HasAll(some...) }

func validity(certificate *x509.Certificate) time.Duration {
	return certificate.NotAfter.Sub(certificate.NotBefore)
}

// requestedSeconds returns the spec.expirationSeconds that yields a certificate with the same validity.
func requestedSeconds(certificate *x509.Certificate) int32 {
	lifetime := validity(certificate)
	if lifetime < shortLifetime {
		lifetime -= backdate
	}
	return int32(min(max(lifetime/time.Second, 1), math.MaxInt32))
}

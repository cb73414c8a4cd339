// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	zx509 "github.com/zmap/zcrypto/x509"
	"github.com/zmap/zlint/v3"
	"github.com/zmap/zlint/v3/lint"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

func TestCRLs(t *testing.T) {
	now := time.Now()
	ca := must(servercerts.NewCA(servercerts.CertificateConfig{Name: "crl", NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(1, 0, 0)}))
	key := must(keyring.New([]*x509.Certificate{ca.Certificate}, ca.Key)).Active()
	// The age of a revocation is negative if another replica's clock is ahead.
	for name, ages := range map[string][]time.Duration{"empty": nil, "old": {time.Hour}, "just revoked": {time.Hour, 0}, "clock skew": {-time.Minute}} {
		t.Run(name, func(t *testing.T) {
			var entries []x509.RevocationListEntry
			for i, age := range ages {
				entries = append(entries, x509.RevocationListEntry{SerialNumber: big.NewInt(int64(i + 1)), RevocationTime: now.Add(-age), ReasonCode: i})
			}
			crl := must(zx509.ParseRevocationList(must(key.SignCRL(entries, now.UnixMicro(), now, now.AddDate(0, 0, 1)))))
			if crl.ThisUpdate.After(now) {
				t.Errorf("thisUpdate %s is in the future", crl.ThisUpdate)
			}
			checkLints(t, zlint.LintRevocationListEx(crl, lint.GlobalRegistry()), lint.Warn, 5)
		})
	}
}

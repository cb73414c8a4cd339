// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
)

func TestRequestedLifetime(t *testing.T) {
	t.Parallel()
	start := time.Now()
	root := &x509.Certificate{NotAfter: start.Add(100 * time.Hour)}
	for lifetime, want := range map[time.Duration]time.Duration{
		time.Hour + backdate: time.Hour, 8 * time.Hour: 8 * time.Hour, time.Minute: MinDuration, 100 * time.Hour: 0,
	} {
		chain := []*x509.Certificate{{NotBefore: start, NotAfter: start.Add(lifetime)}}
		if got := requestedLifetime(chain, []*x509.Certificate{root}); got != want {
			t.Errorf("a certificate of %s is renewed for %s, want %s", lifetime, got, want)
		}
	}
}

func TestUsagesOf(t *testing.T) {
	t.Parallel()
	got := usagesOf(&x509.Certificate{
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageDecipherOnly,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageNetscapeServerGatedCrypto},
	})
	if diff := cmp.Diff([]certificatesv1.KeyUsage{"digital signature", "decipher only", "client auth", "netscape sgc"}, got); diff != "" {
		t.Errorf("usages (-want +got):\n%s", diff)
	}
}

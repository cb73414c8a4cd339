// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"crypto/x509"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type oneRevocation struct{ revoked *x509.Certificate }

func (r oneRevocation) IsRevoked(certificate *x509.Certificate) bool {
	return certificate.Equal(r.revoked)
}

func (oneRevocation) Changed() <-chan struct{} { return nil }

func TestRevokedServingCertificateGetsANewKey(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(*Config) {})
	before := m.Bundle()
	require.NoError(t, m.replaceRevoked(t.Context(), oneRevocation{before.Serving.Certificate}))
	if after := m.Bundle(); bytes.Equal(after.Serving.KeyPEM, before.Serving.KeyPEM) || !bytes.Equal(after.Admin.KeyPEM, before.Admin.KeyPEM) {
		t.Error("want a new serving key, and the same admin key")
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"crypto/x509"
	"math/big"
	"testing"

	"golang.org/x/time/rate"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

// After a CA is replaced, machines that keep asking must not use up the lookups by which the others learn that they are cut off.
func TestInvalidCertificateIsLookedUpOnce(t *testing.T) {
	s := New(Config{Clock: clock.RealClock{}, Records: certrecords.Client{API: fake.NewSimpleClientset().PKIV1alpha1().IssuedCertificates()}})
	s.unknownIssuerLookups = rate.NewLimiter(0, 2)
	explain := func(id byte) error {
		return s.explainUnknownIssuer(t.Context(), &x509.Certificate{Raw: []byte{id}, SerialNumber: big.NewInt(1)})
	}
	for _, id := range []byte{1, 1, 1, 2, 1} {
		require.NoError(t, explain(id))
	}
	if err := explain(3); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("above the limit: got %v, want 503", err)
	}
}

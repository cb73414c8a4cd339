// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestExpiryWarning(t *testing.T) {
	for _, test := range []struct {
		lifetime, age time.Duration
		want          string
	}{
		{90 * day, 71 * day, ""}, {90 * day, 73 * day, "expires at"}, {90 * day, 90 * day, "expired at"},
		{7300 * day, 6900 * day, ""}, {7300 * day, 7000 * day, `run "pinnace ca csr web"`},
	} {
		key, err := certs.GenerateKey()
		require.NoError(t, err)
		ca, err := certs.NewRoot(certs.RootConfig{CommonName: "Issuing", NotBefore: begin, NotAfter: begin.Add(test.lifetime)}, key)
		require.NoError(t, err)
		ring := keyring.Ring{Keys: []keyring.Key{{CA: ca, Phase: keyring.Active, Source: keyring.Imported}}}
		r := rotation{Name: "web", Ring: ring, object: &pkiv1alpha1.CertificateAuthority{}, now: begin.Add(test.age)}
		if got := r.status(nil).Message; !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%+v: the message is %q", test, got)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"crypto/ed25519"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// FuzzMessage checks that no request makes parsing panic, or fail with anything but a 400.
func FuzzMessage(f *testing.F) {
	key := jose.SigningKey{Algorithm: jose.EdDSA, Key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	signer, err := jose.NewSigner(key, (&jose.SignerOptions{EmbedJWK: true}).WithHeader("url", "https://a.test/"))
	require.NoError(f, err)
	for _, payload := range []string{"", `{"identifiers": [{"type": "dns", "value": "a.test"}], "oldKey": {"kty": "EC"}}`} {
		signed, err := signer.Sign([]byte(payload))
		require.NoError(f, err)
		f.Add([]byte(signed.FullSerialize()), []byte(payload))
	}
	f.Add([]byte(`{"protected": "eyJhbGciOiJub25lIn0", "payload": "", "signature": ""}`), []byte("YQ.AQ"))
	f.Fuzz(func(t *testing.T, body, payload []byte) {
		m, messageErr := parseMessage(body, keyAlgorithms())
		if messageErr == nil {
			thumbprintOf(m.jwk)
			_, messageErr = m.verifyEmbedded()
		}
		decoded, payloadErr := decode[struct {
			Identifiers []identifier
			Contact     []string
			OldKey      *jose.JSONWebKey
		}](payload)
		thumbprintOf(decoded.OldKey)
		parseCertificateID(string(payload))
		_, namesErr := namesOf(decoded.Identifiers)
		nonceErr := newNonces(nil, "", func() []byte { return nil }).check(string(payload))
		for _, err := range []error{messageErr, payloadErr, namesErr, nonceErr, validateContact(decoded.Contact)} {
			if err != nil && problemOf(err).Status != http.StatusBadRequest {
				t.Errorf("got %v with status %d, want 400", err, problemOf(err).Status)
			}
		}
	})
}

func TestNonces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNonces(nil, "", func() []byte { return []byte("shared") })
		used, kept, late := n.issue(), n.issue(), n.issue()
		require.NoError(t, n.use(t.Context(), used))
		time.Sleep(noncePeriod)
		require.NoError(t, n.forgetExpired(t.Context()))
		require.NoError(t, n.use(t.Context(), kept))
		restarted := newNonces(nil, "", func() []byte { return []byte("shared") })
		for name, err := range map[string]error{
			"used": n.use(t.Context(), used), "respelled": n.use(t.Context(), used+"\n"), "after a restart": restarted.check(late),
		} {
			if err == nil {
				t.Errorf("%s: the nonce is accepted", name)
			}
		}
		time.Sleep(3 * noncePeriod)
		require.NoError(t, n.forgetExpired(t.Context()))
		if err := n.check(late); err == nil || len(n.used) > 0 {
			t.Errorf("after an hour: got %v and %d stored periods, want an error and none", err, len(n.used))
		}
	})
}

func TestLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimit("tests", 1, time.Minute)
		require.NoError(t, l.take("a"))
		require.NoError(t, l.take("b"))
		if p := problemOf(l.take("a")); p.Type != problemPrefix+rateLimited || p.retryAfter != time.Minute {
			t.Errorf("got %+v, want rateLimited for a minute", p)
		}
		time.Sleep(time.Minute)
		require.NoError(t, l.take("a"))
	})
}

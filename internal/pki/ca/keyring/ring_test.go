// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"bytes"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"maps"
	"math/big"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func phases(r Ring) map[string]Phase {
	all := map[string]Phase{}
	for _, key := range r.Keys {
		all[key.ID()] = key.Phase
	}
	return all
}

// Replicas of different releases must derive the same sharing key and read each other's state.
func TestStoredFormat(t *testing.T) {
	ring := newRing(t)
	der, err := x509.MarshalPKCS8PrivateKey(ring.Active().Signer)
	require.NoError(t, err)
	want, err := hkdf.Key(sha256.New, der, nil, "pinnace keyring sharing", 32)
	require.NoError(t, err)
	if !bytes.Equal(ring.SharingKey, want) {
		t.Error("the sharing key is not derived from the PKCS #8 form of the first key")
	}
	content, err := ring.Marshal()
	require.NoError(t, err)
	var stored struct{ Keys []map[string]string }
	require.NoError(t, json.Unmarshal(content, &stored))
	if diff := cmp.Diff([]string{"certificate", "phase", "privateKey"}, slices.Sorted(maps.Keys(stored.Keys[0]))); diff != "" {
		t.Errorf("fields of a key (-want +got):\n%s", diff)
	}
}

func TestStagedKeepsKeyTypeAndPathLength(t *testing.T) {
	keyType := certs.KeyType{Algorithm: x509.ECDSA, Bits: 384}
	key, err := keyType.Generate()
	require.NoError(t, err)
	for _, maxPathLen := range []int{-1, 0, 1} {
		ca, err := certs.NewRoot(certs.DefaultRoot("test-ca", time.Now(), maxPathLen), key)
		require.NoError(t, err)
		ring, err := New(ca.Chain, key)
		require.NoError(t, err)
		ring, err = ring.Staged("test", time.Now())
		require.NoError(t, err)
		if c := ring.Roots()[1]; c.Subject.CommonName != "test-ca-2" || c.MaxPathLen != maxPathLen || certs.KeyTypeOf(c.PublicKey) != keyType {
			t.Errorf("got %s with path length %d and key %s, want CN=test-ca-2, %d, %s", c.Subject, c.MaxPathLen, certs.KeyTypeOf(c.PublicKey), maxPathLen, keyType)
		}
	}
}

func TestReplacedSharesNoSecret(t *testing.T) {
	old := rotate(t)[2]
	next, err := old.Replaced("test", time.Now())
	require.NoError(t, err)
	if len(next.Keys) != 1 || old.HasOrHad(next.Active().ID()) || !slices.Equal(next.Former, []string{old.Keys[0].ID(), old.Keys[1].ID()}) {
		t.Errorf("got keys %v and former keys %v, want one new key in place of %v", phases(next), next.Former, phases(old))
	}
	if next.SharingEpoch != 1 || len(next.SharingKey) != 32 || bytes.Equal(next.SharingKey, old.SharingKey) {
		t.Errorf("want a new sharing key in epoch 1, got epoch %d", next.SharingEpoch)
	}
}

func TestMerge(t *testing.T) {
	rings := rotate(t)
	first, staged, switched, retired := rings[0], rings[1], rings[2], rings[3]
	replaced, err := first.Replaced("test", time.Now())
	require.NoError(t, err)
	// The fork ring starts from the same CA but rotates to a different key. It is neither ahead of the other rings nor behind
	// them.
	fork, err := first.Staged("test", time.Now())
	require.NoError(t, err)
	fork = fork.Switched(time.Now())
	a, b := first.Active().ID(), switched.Active().ID()
	for name, test := range map[string]struct {
		ring, other Ring
		ahead       bool
		want        map[string]Phase // nil for an error
	}{
		"an older copy adds nothing":          {switched, staged, true, map[string]Phase{a: Retiring, b: Active}},
		"a Pending key is not copied":         {first, staged, false, map[string]Phase{a: Active}},
		"a retired key does not return":       {retired, first, true, map[string]Phase{b: Active}},
		"a retirement is copied":              {switched, retired, false, map[string]Phase{b: Active}},
		"the other Active key stays trusted":  {switched, fork, false, map[string]Phase{a: Retiring, b: Active, fork.Active().ID(): Retiring}},
		"no key is copied after a retirement": {retired, fork, false, map[string]Phase{b: Active}},
		"no key is copied after a leak":       {replaced, switched, true, phases(replaced)},
		"the Active key was retired":          {first, retired, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if !test.ring.IsRelated(test.other) || test.ring.IsAhead(test.other) != test.ahead {
				t.Errorf("IsRelated = %t, IsAhead = %t; want true, %t", test.ring.IsRelated(test.other), test.ring.IsAhead(test.other), test.ahead)
			}
			merged, err := test.ring.Merged(test.other)
			if (err != nil) != (test.want == nil) {
				t.Fatalf("Merged returned error %v, want keys %v", err, test.want)
			}
			if err == nil && (!maps.Equal(phases(merged), test.want) || merged.Revision < max(test.ring.Revision, test.other.Revision)) {
				t.Errorf("got keys %v at revision %d, want %v at a revision no lower than that of either input ring", phases(merged), merged.Revision, test.want)
			}
		})
	}
	if first.IsRelated(newRing(t)) {
		t.Error("IsRelated = true for two independent CAs")
	}
}

// A user who renews the certificate of a provided CA may recreate its Secret, without the state.
func TestRenewedCertificateIsAhead(t *testing.T) {
	first := newRing(t)
	stored, renewed := first.With(first.Active()), *first.Active().Certificate()
	renewed.NotAfter = renewed.NotAfter.Add(time.Hour)
	recreated, err := New([]*x509.Certificate{&renewed}, first.Active().Signer)
	require.NoError(t, err)
	longer := renewed
	longer.NotBefore = longer.NotBefore.Add(-time.Hour)
	earlier, err := New([]*x509.Certificate{&longer}, first.Active().Signer)
	require.NoError(t, err)
	for name, test := range map[string]struct {
		peer Ring
		want bool
	}{
		"the renewed certificate":                  {recreated, false},
		"the renewed certificate, once it is used": {recreated.With(recreated.Active()), false},
		"the same certificate":                     {first, true},
		"an earlier certificate that lasts longer": {earlier, true},
	} {
		if got := stored.With(stored.Active()).IsAhead(test.peer); got != test.want {
			t.Errorf("ahead of %s: %t, want %t", name, got, test.want)
		}
	}
}

func TestSalvage(t *testing.T) {
	dir, rings := Dir(t.TempDir()), rotate(t)
	require.NoError(t, dir.Save(t.Context(), rings[2]))
	require.NoError(t, os.Remove(dir.path(keyName)))
	if _, err := dir.Salvage(t.Context(), rings[0]); err == nil || dir.HasKey() {
		t.Errorf("Salvage = %v, HasKey = %t; want an error, because the spare ring lacks the key", err, dir.HasKey())
	}
	salvaged, err := dir.Salvage(t.Context(), rings[1])
	require.NoError(t, err)
	require.NoError(t, dir.Save(t.Context(), salvaged))
	wantLoaded(t, dir, rings[2])
}

func TestSignCRL(t *testing.T) {
	key, now := newRing(t).Active(), time.Now().Truncate(time.Second)
	for name, test := range map[string]struct{ revoked, wantRevoked, wantThisUpdate time.Duration }{
		"old entry":           {-time.Hour, -time.Hour, -5 * time.Minute},
		"recent entry":        {-time.Minute, -time.Minute, -time.Minute},
		"entry in the future": {time.Hour, 0, 0},
	} {
		der, err := key.SignCRL([]x509.RevocationListEntry{{SerialNumber: big.NewInt(1), RevocationTime: now.Add(test.revoked)}}, 7, now, now.Add(24*time.Hour))
		require.NoError(t, err)
		crl, err := x509.ParseRevocationList(der)
		require.NoError(t, err)
		require.NoError(t, crl.CheckSignatureFrom(key.Certificate()))
		got := []time.Duration{crl.RevokedCertificateEntries[0].RevocationTime.Sub(now), crl.ThisUpdate.Sub(now), crl.NextUpdate.Sub(now)}
		if diff := cmp.Diff([]time.Duration{test.wantRevoked, test.wantThisUpdate, 24 * time.Hour}, got); diff != "" {
			t.Errorf("%s: revocation time, thisUpdate and nextUpdate (-want +got):\n%s", name, diff)
		}
	}

	key.Certificate().KeyUsage, key.Certificate().SubjectKeyId = 0, nil
	if _, err := key.SignCRL(nil, 1, now, now.Add(time.Hour)); err != nil {
		t.Errorf("a CA without key usage and key identifier extensions cannot sign: %v", err)
	}
	key.Certificate().KeyUsage = x509.KeyUsageCertSign
	if _, err := key.SignCRL(nil, 1, now, now.Add(time.Hour)); !errors.Is(err, ErrNoCRLSign) {
		t.Errorf("got %v, want ErrNoCRLSign", err)
	}
}

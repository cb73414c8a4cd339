// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/hex"
	"math/big"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The SHA-256 hashes of "abc" and of 32 zero bytes.
const (
	abcHash   = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	zerosHash = "66687aadf862bd776c8fc18b8e9f8e20089714856ee233b3902a591d0d5f2925"
)

func TestSerial(t *testing.T) {
	for want, number := range map[string]*big.Int{
		"00": big.NewInt(0), "0a": big.NewInt(10), "80": big.NewInt(128), "0100": big.NewInt(256),
		"01" + strings.Repeat("0", MaxSerialDigits-2): new(big.Int).Lsh(big.NewInt(1), 800),
	} {
		if got := Serial(number); got != want || !IsSerial(got) {
			t.Errorf("Serial(%s) = %q, IsSerial = %t; want %q, true", number, got, IsSerial(got), want)
		}
	}
	for _, text := range []string{"", "a", "0A", "0001", "0x10", "01:02", strings.Repeat("1", MaxSerialDigits+2)} {
		if IsSerial(text) {
			t.Errorf("IsSerial(%q) = true, want false", text)
		}
	}
}

func TestRecordNames(t *testing.T) {
	for serial, want := range map[int64][]string{
		1<<56 - 1: {"ffffffffffffff." + abcHash[:32]},
		1 << 56:   {"0100000000000000", "0100000000000000." + abcHash[:32]},
	} {
		if diff := cmp.Diff(want, RecordNames(&x509.Certificate{SerialNumber: big.NewInt(serial), Raw: []byte("abc")})); diff != "" {
			t.Errorf("serial %x (-want +got):\n%s", serial, diff)
		}
	}
}

func TestKeyIdentifiers(t *testing.T) {
	if got := KeyID(&x509.Certificate{RawSubjectPublicKeyInfo: []byte("abc")}); got != abcHash[:16] {
		t.Errorf("Key = %s, want %s", got, abcHash[:16])
	}
	id, err := SubjectKeyID(make(ed25519.PublicKey, ed25519.PublicKeySize))
	require.NoError(t, err)
	if got := hex.EncodeToString(id); got != zerosHash[:40] {
		t.Errorf("SubjectKeyID = %s, want %s", got, zerosHash[:40])
	}
	if _, err := SubjectKeyID("not a key"); err == nil {
		t.Error("SubjectKeyID accepted an unsupported key")
	}
}

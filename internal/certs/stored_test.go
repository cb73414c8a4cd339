// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestParseStoredAcceptsMappedAddresses(t *testing.T) {
	root, address, mask := newRoot(t, 0), netip.MustParseAddr("::ffff:10.0.0.0").AsSlice(), net.CIDRMask(104, 128)
	ip := func(content ...[]byte) []asn1.RawValue {
		return []asn1.RawValue{{Class: asn1.ClassContextSpecific, Tag: 7, Bytes: slices.Concat(content...)}}
	}
	names, err := asn1.Marshal(ip(address))
	require.NoError(t, err)
	constraints, err := asn1.Marshal(struct {
		Permitted [][]asn1.RawValue `asn1:"tag:0"`
	}{[][]asn1.RawValue{ip(address, mask)}})
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), ExtraExtensions: []pkix.Extension{
		{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: names}, {Id: asn1.ObjectIdentifier{2, 5, 29, 30}, Value: constraints},
	}}
	der, err := x509.CreateCertificate(rand.Reader, template, root.Certificate(), root.Signer.Public(), root.Signer)
	require.NoError(t, err)

	got, err := ParseStored(slices.Clone(der))
	require.NoError(t, err)
	require.NoError(t, got.CheckSignatureFrom(root.Certificate()))
	if d := cmp.Diff([][]byte{der, address, address}, [][]byte{got.Raw, got.IPAddresses[0], got.PermittedIPRanges[0].IP}); d != "" {
		t.Errorf("the encoding, the name and the constraint (-want +got):\n%s", d)
	}
	if _, err := ParseStored(der[:len(der)-1]); err == nil {
		t.Error("got no error for a truncated certificate")
	}
}

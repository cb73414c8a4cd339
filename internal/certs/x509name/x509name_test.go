// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name_test

import (
	"bytes"
	"crypto/x509/pkix"
	"encoding/asn1"
	"testing"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

func marshal[T any](t *testing.T, value T) []byte {
	t.Helper()
	der, err := asn1.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func TestStringTypes(t *testing.T) {
	t.Parallel()
	commonName := func(tag int, content string) []byte {
		return marshal(t, pkix.RDNSequence{{{Type: []int{2, 5, 4, 3}, Value: asn1.RawValue{Tag: tag, Bytes: []byte(content)}}}})
	}
	for _, tt := range []struct {
		der, wantDER []byte // wantDER is nil for an invalid name
		want         string
	}{
		{commonName(asn1.TagPrintableString, "a"), commonName(asn1.TagPrintableString, "a"), "CN=a"},
		{commonName(asn1.TagPrintableString, "*"), commonName(asn1.TagUTF8String, "*"), "CN=*"},
		{commonName(asn1.TagIA5String, "#a,O=b "), commonName(asn1.TagUTF8String, "#a,O=b "), `CN=\#a\,O=b\ `},
		{commonName(asn1.TagT61String, "\xe9"), commonName(asn1.TagUTF8String, "é"), "CN=é"},
		{commonName(asn1.TagBMPString, "\x00\xe9"), commonName(asn1.TagUTF8String, "é"), "CN=é"},
		{commonName(28, "\x00\x00\x00\xe9"), commonName(asn1.TagUTF8String, "é"), "CN=é"},
		{commonName(28, "\x00"), nil, "CN=#1c0100"},
		{commonName(asn1.TagInteger, "\x01"), nil, "CN=#020101"},
		{commonName(asn1.TagUTF8String, "\x1b\u202e"), nil, `CN=\1B\E2\80\AE`},
		// Records store this text, so a character that Unicode 16 has added stays escaped.
		{commonName(asn1.TagUTF8String, "\U0001FAE8\U0001FAE9"), commonName(asn1.TagUTF8String, "\U0001FAE8\U0001FAE9"), "CN=\U0001FAE8" + `\F0\9F\AB\A9`},
	} {
		dn, err := x509name.ParseDN(tt.der)
		if err != nil || dn.String() != tt.want || (dn.Validate() == nil) != (tt.wantDER != nil) {
			t.Errorf("%x: got %s, %v and validation error %v, want %s", tt.der, dn, err, dn.Validate(), tt.want)
		}
		if der, err := dn.Marshal(); tt.wantDER != nil && !bytes.Equal(der, tt.wantDER) {
			t.Errorf("%x is encoded as %x, %v, want %x", tt.der, der, err, tt.wantDER)
		}
	}
}

func TestSANSyntax(t *testing.T) {
	t.Parallel()
	const (
		email = 1
		dns   = 2
		uri   = 6
	)
	for tag, names := range map[int]map[string]bool{
		dns: {
			"localhost": true, "*.Example.com": true, "_sip._tcp.example.com": true, "XN--BCHER-KVA.example": true, "r3---sn.example": true,
			"": false, "*": false, "a.*.example": false, "example.com.": false, "a-.example": false, "a_b.co.uk": false, "xn--0.example": false,
		},
		email: {"o'neil+x@example.com": true, "root@localhost": true, "a@": false, "@b": false, "a@b@c": false, "A <a@b.example>": false, "a..b@c": false},
		uri: {
			"spiffe://cluster.local/ns/a": true, "urn:uuid:1": true, "https://[2001:db8::1]:8443/": true,
			"//example.com": false, "a:": false, "file:///a": false, "https://host/": false, "urn:a b": false, "urn:%zz": false,
		},
	} {
		for name, valid := range names {
			value := marshal(t, []asn1.RawValue{{Class: asn1.ClassContextSpecific, Tag: tag, Bytes: []byte(name)}})
			sans, _, err := x509name.ParseSANs([]pkix.Extension{{Id: []int{2, 5, 29, 17}, Value: value}})
			if err != nil {
				t.Fatal(err)
			}
			if err := sans[0].Validate(); (err == nil) != valid {
				t.Errorf("%q: got %v, want valid: %t", name, err, valid)
			}
		}
	}
}

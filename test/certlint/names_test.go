// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"bytes"
	"encoding/asn1"
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"
)

const tagUniversalString = 28

var (
	attributeOIDs = map[string]string{
		"CN": "2.5.4.3", "O": "2.5.4.10", "OU": "2.5.4.11", "C": "2.5.4.6", "L": "2.5.4.7", "ST": "2.5.4.8", "street": "2.5.4.9",
		"postalCode": "2.5.4.17", "serialNumber": "2.5.4.5", "DC": "0.9.2342.19200300.100.1.25", "UID": "0.9.2342.19200300.100.1.1",
		"emailAddress": "1.2.840.113549.1.9.1", "GN": "2.5.4.42", "1.2.3.4": "1.2.3.4",
	}
	standardAttributes = []string{"CN", "O", "OU", "C", "L", "ST", "street", "postalCode", "serialNumber"}
	extraAttributes    = []string{"DC", "UID", "emailAddress", "GN", "1.2.3.4"}
	standardSANs       = []string{"DNS", "IP", "URI", "email"}
	extraSANs          = []string{"UPN", "directoryName", "registeredID", "1.2.3.5"}
)

type attribute struct {
	name, value string
	tag         byte
}

type subject [][]attribute

func acme(commonName string) subject {
	return subject{{{"O", "Acme", asn1.TagUTF8String}}, {{"CN", commonName, asn1.TagUTF8String}}}
}

func (s subject) der() []byte {
	var rdns [][]byte
	for _, rdn := range s {
		var set [][]byte
		for _, a := range rdn {
			set = append(set, tlv(tagSequence, must(asn1.Marshal(oid(attributeOIDs[a.name]))), tlv(a.tag, a.content())))
		}
		slices.SortFunc(set, bytes.Compare)
		rdns = append(rdns, tlv(0x31, set...))
	}
	return tlv(tagSequence, rdns...)
}

func (a attribute) content() []byte {
	width := map[byte]int{asn1.TagT61String: 1, asn1.TagBMPString: 2, tagUniversalString: 4}[a.tag]
	if width == 0 {
		return []byte(a.value)
	}
	var content []byte
	for _, r := range a.value {
		content = append(content, binary.BigEndian.AppendUint32(nil, uint32(r))[4-width:]...)
	}
	return content
}

func (g generator) subject() subject {
	if g.chance(10) {
		return pick(g, nil, nil, nil, acme("CA 0"), acme("ca  1"))
	}
	names := append(subset(g, 85, "CN"), subset(g, 12, slices.Concat(standardAttributes, extraAttributes, []string{"OU", "DC"})...)...)
	g.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	s := subject(subset(g, 75, []attribute{{"O", pick(g, "Acme", "ACME "), asn1.TagPrintableString}}))
	for _, name := range names {
		if last := len(s) - 1; last >= 0 && g.chance(15) {
			s[last] = append(s[last], g.attribute(name))
		} else {
			s = append(s, []attribute{g.attribute(name)})
		}
	}
	return s
}

func (g generator) attribute(name string) attribute {
	a := attribute{name, pick(g, "kiosk7", "Zoë", "R&D", "a,b+c=d", "*.example.com", g.host()), asn1.TagUTF8String}
	switch name {
	case "C", "serialNumber", "DC", "postalCode":
		a.value = pick(g, "DE", "US")
	case "emailAddress":
		a.value = "ann@" + g.host()
	}
	if g.chance(4) {
		a.value = pick(g, "", " ", "a\x00b", "a\u0085", "é", "a_", forbidden, strings.Repeat("a", pick(g, 17, 64, 65, 129)))
	}
	if g.chance(30) {
		a.tag = pick[byte](g, asn1.TagT61String, asn1.TagBMPString, tagUniversalString)
	} else if g.chance(50) && !strings.ContainsAny(a.value, "ëé@_\x00\u0085") {
		a.tag = pick[byte](g, asn1.TagPrintableString, asn1.TagIA5String)
	}
	return a
}

func (g generator) host() string {
	if g.chance(6) {
		return pick(g, "", "localhost", "example.com.", "a..com", "a-.com", "a_b.com", "a_b.co.uk", "xn--0.com", "xn--ex-8tb.com", "a b.com",
			forbidden, strings.Repeat("a", 70)+".com", strings.Repeat("a.", 126)+"com")
	}
	return pick(g, "example.com", "example.com", "www.example.com", "Lab.Example.COM", "xn--bcher-kva.example.com", "notexample.com")
}

type san struct{ kind, value string }

func (g generator) san() san {
	switch kind := pick(g, slices.Concat(standardSANs, standardSANs, extraSANs)...); kind {
	case "DNS":
		return san{kind, pick(g, "", "", "*.", "_srv.") + g.host()}
	case "IP":
		return san{kind, pick(g, "10.0.0.1", "192.0.2.1", "2001:db8::1")}
	case "URI":
		if g.chance(20) {
			return san{kind, pick(g, "urn:uuid:1", "https://10.0.0.1/", "https://ann@example.com/", "a/b", "a:", "file:///a", "")}
		}
		return san{kind, "spiffe://" + g.host() + pick(g, "", "/ns/a", "/ns/a", ":8443/a", "/a:b", "?a")}
	case "email":
		if g.chance(10) {
			return san{kind, pick(g, "ann", "", "<ann@example.com>", "ann@example.com (Ann)")}
		}
		return san{kind, pick(g, "ann@", "bob+x@") + g.host()}
	case "registeredID":
		return san{kind, "1.2.3.6"}
	default:
		return san{kind, pick(g, "Acme", "Acme", "ann@example.com", forbidden)}
	}
}

func (s san) der() []byte {
	switch s.kind {
	case "email":
		return tlv(0x81, []byte(s.value))
	case "DNS":
		return tlv(0x82, []byte(s.value))
	case "directoryName":
		return tlv(0xa4, subject{{{"O", s.value, asn1.TagUTF8String}}}.der())
	case "URI":
		return tlv(0x86, []byte(s.value))
	case "IP":
		var content []byte
		for address := range strings.SplitSeq(s.value, "/") { // in a name constraint, a mask follows the address
			content = append(content, netip.MustParseAddr(address).AsSlice()...)
		}
		return tlv(0x87, content)
	case "registeredID":
		return must(asn1.MarshalWithParams(oid(s.value), "tag:8"))
	case "UPN":
		s.kind = "1.3.6.1.4.1.311.20.2.3"
	}
	return tlv(0xa0, must(asn1.Marshal(oid(s.kind))), tlv(0xa0, tlv(asn1.TagUTF8String, []byte(s.value))))
}

func encodeSANs(sans []san) []byte {
	if len(sans) == 0 {
		return nil
	}
	var content []byte
	for _, s := range sans {
		content = append(content, s.der()...)
	}
	return tlv(tagSequence, content)
}

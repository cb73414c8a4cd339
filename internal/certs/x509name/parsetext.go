// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"encoding/asn1"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ParseDNText parses and validates a name in the RFC 4514 form that DN.String returns. All its values must be strings.
func ParseDNText(text string) (DN, error) {
	if text == "" {
		return nil, nil
	}
	var dn DN
	for _, rdnText := range slices.Backward(splitUnescaped(text, ',')) {
		var rdn RDN
		for _, attributeText := range splitUnescaped(rdnText, '+') {
			attribute, err := parseAttributeText(attributeText)
			if err != nil {
				return nil, err
			}
			rdn = append(rdn, attribute)
		}
		dn = append(dn, rdn)
	}
	return dn, dn.Validate()
}

func parseAttributeText(text string) (Attribute, error) {
	name, escaped, found := strings.Cut(text, "=")
	if !found || strings.HasPrefix(escaped, "#") {
		return Attribute{}, fmt.Errorf("%.100q must have the form TYPE=text, such as CN=web", text)
	}
	known := lookupAttribute(name)
	var oid asn1.ObjectIdentifier
	for arc := range strings.SplitSeq(known.oid, ".") {
		number, err := strconv.ParseInt(arc, 10, 32)
		if err != nil || !isOID(known.oid) {
			return Attribute{}, fmt.Errorf("unknown attribute type %.100q", name)
		}
		oid = append(oid, int(number))
	}
	value, err := unescape(escaped)
	// Like crypto/x509, prefer PrintableString. Attribute.encode changes it if the value does not fit.
	return Attribute{Type: known.name, Value: value, isText: true, raw: rawAttribute{oid, asn1.RawValue{Tag: asn1.TagPrintableString}}}, err
}

// ParseSANText parses and validates a standard name with its type, such as "DNS:web.example.com". The name is escaped as by
// SAN.String.
func ParseSANText(text string) (SAN, error) {
	sanType, escaped, _ := strings.Cut(text, ":")
	value, err := unescape(escaped)
	if err != nil {
		return SAN{}, err
	}
	tag, known := map[string]int{DNS: tagDNS, IP: tagIP, URI: tagURI, Email: tagEmail}[sanType]
	if !known {
		return SAN{}, errors.New(`must start with "DNS:", "IP:", "URI:" or "email:"`)
	}
	content := []byte(value)
	if sanType == IP {
		address, err := netip.ParseAddr(value)
		if err != nil || address.Zone() != "" {
			return SAN{}, fmt.Errorf("%.100q is not an IP address", value)
		}
		content = address.AsSlice()
	}
	san, _ := parsePrimitiveName(asn1.RawValue{Tag: tag, Bytes: content}) // it fails only for a malformed IP address
	return san, san.Validate()
}

// splitUnescaped splits text at each separator that is not escaped with a backslash.
func splitUnescaped(text string, separator byte) (parts []string) {
	start := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case separator:
			parts, start = append(parts, text[start:i]), i+1
		}
	}
	return append(parts, text[start:])
}

// unescape reverses escape.
func unescape(text string) (string, error) {
	var out strings.Builder
	for {
		plain, rest, found := strings.Cut(text, `\`)
		out.WriteString(plain)
		decoded, _ := hex.DecodeString(rest[:min(len(rest), 2)])
		switch {
		case !found && !utf8.ValidString(out.String()):
			return "", errors.New("the escaped bytes are not UTF-8")
		case !found:
			return out.String(), nil
		case len(decoded) == 1:
			out.Write(decoded)
			text = rest[2:]
		case rest != "" && strings.Contains(`,+"\<>;#= `, rest[:1]):
			out.WriteString(rest[:1])
			text = rest[1:]
		default:
			return "", errors.New("a backslash must be followed by a special character or two hexadecimal digits")
		}
	}
}

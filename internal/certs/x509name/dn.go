// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// DN is a distinguished name, in encoding order.
type DN []RDN

// RDN is a relative distinguished name: a set of attributes, which usually has a single member.
type RDN []Attribute

// encoding/asn1 treats a slice type as a SET OF if its name ends in SET.
type rawAttributeSET []rawAttribute

// ParseDN parses a DER-encoded name, such as x509.Certificate.RawSubject. It skips empty RDNs.
func ParseDN(der []byte) (DN, error) {
	var sets []rawAttributeSET
	if err := unmarshal(der, &sets, ""); err != nil {
		return nil, fmt.Errorf("malformed distinguished name: %w", err)
	}
	var dn DN
	for _, set := range sets {
		var rdn RDN
		for _, raw := range set {
			rdn = append(rdn, newAttribute(raw))
		}
		if len(rdn) > 0 {
			dn = append(dn, rdn)
		}
	}
	return dn, nil
}

func unmarshal[T any](der []byte, into *T, params string) error {
	rest, err := asn1.UnmarshalWithParams(der, into, params)
	if err == nil && len(rest) > 0 {
		return errors.New("trailing data")
	}
	return err
}

// Marshal returns the DER encoding. Deprecated string types are converted.
func (dn DN) Marshal() ([]byte, error) {
	sets := make([]rawAttributeSET, len(dn))
	for i, rdn := range dn {
		for _, attribute := range rdn {
			sets[i] = append(sets[i], attribute.encode())
		}
	}
	return asn1.Marshal(sets)
}

// String returns the name in RFC 4514 form, which lists the last RDN first.
func (dn DN) String() string {
	var rdns []string
	for _, rdn := range slices.Backward(dn) {
		var attributes []string
		for _, attribute := range rdn {
			attributes = append(attributes, attribute.String())
		}
		rdns = append(rdns, strings.Join(attributes, "+"))
	}
	return strings.Join(rdns, ",")
}

// Values returns the values of each attribute type, in encoding order.
func (dn DN) Values() map[string][]string {
	values := map[string][]string{}
	for _, attribute := range slices.Concat(dn...) {
		values[attribute.Type] = append(values[attribute.Type], attribute.Value)
	}
	return values
}

// Filter calls keepFn for each attribute in order. It returns a DN of the accepted attributes and a list of the rejected ones.
func (dn DN) Filter(keepFn func(Attribute) bool) (kept DN, dropped []Attribute) {
	for _, rdn := range dn {
		var remaining RDN
		for _, attribute := range rdn {
			if keepFn(attribute) {
				remaining = append(remaining, attribute)
			} else {
				dropped = append(dropped, attribute)
			}
		}
		if len(remaining) > 0 {
			kept = append(kept, remaining)
		}
	}
	return kept, dropped
}

// Validate returns an error for the first attribute that RFC 5280 does not allow in a certificate.
func (dn DN) Validate() error {
	for _, attribute := range slices.Concat(dn...) {
		if err := attribute.validate(); err != nil {
			return fmt.Errorf("%s %.100q %w", attribute.Type, attribute.Value, err)
		}
	}
	return nil
}

// Equal compares names as OpenSSL does: string types, ASCII case and redundant white space are ignored.
func (dn DN) Equal(other DN) bool {
	return slices.EqualFunc(dn, other, func(a, b RDN) bool { return slices.Equal(a.canonical(), b.canonical()) })
}

func (rdn RDN) canonical() []string {
	var attributes []string
	for _, attribute := range rdn {
		words := strings.FieldsFunc(attribute.Value, func(r rune) bool { return r == ' ' || ('\t' <= r && r <= '\r') })
		attributes = append(attributes, attribute.Type+"="+strings.Map(lowerASCII, strings.Join(words, " ")))
	}
	slices.Sort(attributes)
	return attributes
}

func lowerASCII(r rune) rune {
	if 'A' <= r && r <= 'Z' {
		return r - 'A' + 'a'
	}
	return r
}

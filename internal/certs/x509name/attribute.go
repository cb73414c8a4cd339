// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Values of Attribute.Type that need special handling.
const (
	CommonName   = "CN"
	SerialNumber = "serialNumber"
	EmailAddress = "emailAddress"
)

// attributeType describes the syntax of an attribute (RFC 5280, appendix A.1, and X.520).
type attributeType struct {
	name, oid string
	maxLength int // in characters; 0 if unbounded
	tag       int // the required string type; 0 for a DirectoryString
}

//nolint:gochecknoglobals // a constant table
var attributeTypes = []attributeType{
	{CommonName, "2.5.4.3", 64, 0},
	{"O", "2.5.4.10", 64, 0},
	{"OU", "2.5.4.11", 64, 0},
	{"C", "2.5.4.6", 2, asn1.TagPrintableString},
	{"ST", "2.5.4.8", 128, 0},
	{"L", "2.5.4.7", 128, 0},
	{"street", "2.5.4.9", 128, 0},
	{"postalCode", "2.5.4.17", 16, 0},
	{SerialNumber, "2.5.4.5", 64, asn1.TagPrintableString},
	{"DC", "0.9.2342.19200300.100.1.25", 63, asn1.TagIA5String},
	{"UID", "0.9.2342.19200300.100.1.1", 256, 0},
	{EmailAddress, "1.2.840.113549.1.9.1", 255, asn1.TagIA5String},
	{"SN", "2.5.4.4", 32768, 0},
	{"GN", "2.5.4.42", 32768, 0},
	{"initials", "2.5.4.43", 32768, 0},
	{"generationQualifier", "2.5.4.44", 32768, 0},
	{"title", "2.5.4.12", 64, 0},
	{"description", "2.5.4.13", 1024, 0},
	{"businessCategory", "2.5.4.15", 128, 0},
	{"dnQualifier", "2.5.4.46", 0, asn1.TagPrintableString},
	{"pseudonym", "2.5.4.65", 128, 0},
	{"organizationIdentifier", "2.5.4.97", 0, 0},
}

// AttributeNames returns the names of the known attribute types, as OpenSSL spells them.
func AttributeNames() []string {
	var names []string
	for _, known := range attributeTypes {
		names = append(names, known.name)
	}
	return names
}

// AttributeType returns the Attribute.Type for a case-insensitive name or an OID, and false if the argument is neither.
func AttributeType(nameOrOID string) (string, bool) {
	found := lookupAttribute(nameOrOID)
	return found.name, isOID(found.oid)
}

func lookupAttribute(nameOrOID string) attributeType {
	for _, known := range attributeTypes {
		if known.oid == nameOrOID || strings.EqualFold(known.name, nameOrOID) {
			return known
		}
	}
	return attributeType{name: nameOrOID, oid: nameOrOID}
}

func isOID(text string) bool {
	oid, err := x509.ParseOID(text)
	return err == nil && oid.String() == text
}

// Attribute is one type and value of a parsed distinguished name.
type Attribute struct {
	// Type is one of AttributeNames, or else an OID.
	Type string
	// Value is the attribute's text. If the value is not a string, it is "#" followed by the hex-encoded DER.
	Value string

	isText bool
	raw    rawAttribute
}

type rawAttribute struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

func newAttribute(raw rawAttribute) Attribute {
	value, isText := decodeText(raw.Value)
	return Attribute{Type: lookupAttribute(raw.Type.String()).name, Value: value, isText: isText, raw: raw}
}

// String returns the attribute in RFC 4514 form.
func (a Attribute) String() string {
	if !a.isText {
		return a.Type + "=" + a.Value
	}
	return a.Type + "=" + escape(a.Value, `,+"\<>;`)
}

// encode keeps the original string type where RFC 5280 allows it, because some clients compare names byte for byte.
func (a Attribute) encode() rawAttribute {
	if !a.isText {
		return a.raw
	}
	tag := a.raw.Value.Tag
	switch syntax := lookupAttribute(a.Type); {
	case syntax.tag != 0:
		tag = syntax.tag
	case tag == asn1.TagIA5String && syntax.name != syntax.oid: // a DirectoryString cannot be an IA5String
		tag = asn1.TagUTF8String
	}
	if !fitsStringType(a.Value, tag) {
		tag = asn1.TagUTF8String
	}
	return rawAttribute{a.raw.Type, asn1.RawValue{Tag: tag, Bytes: []byte(a.Value)}}
}

func (a Attribute) validate() error {
	switch syntax := lookupAttribute(a.Type); {
	case !a.isText:
		return errors.New("must be a string")
	case a.Type == "C" && len(a.Value) != 2:
		return errors.New("must be a two-letter country code")
	case syntax.maxLength > 0 && utf8.RuneCountInString(a.Value) > syntax.maxLength:
		return fmt.Errorf("must be at most %d characters", syntax.maxLength)
	case syntax.tag == asn1.TagPrintableString && !fitsStringType(a.Value, syntax.tag):
		return errors.New("must contain only ASCII letters, digits, spaces and '()+,-./:=?")
	case syntax.tag == asn1.TagIA5String && !fitsStringType(a.Value, syntax.tag):
		return errors.New("must contain only ASCII characters")
	case a.Type == EmailAddress:
		return validateEmail(a.Value)
	}
	return validateText(a.Value)
}

// validateText rejects blank text and control characters. The signer's policy and a TLS client could interpret a control
// character differently. For example, C code stops reading at a NUL.
func validateText(text string) error {
	switch {
	case strings.ContainsFunc(text, unicode.IsControl):
		return errors.New("must not contain control characters")
	case strings.TrimSpace(text) == "":
		return errors.New("must not be blank")
	}
	return nil
}

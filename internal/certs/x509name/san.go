// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"golang.org/x/crypto/cryptobyte"
	cryptoasn1 "golang.org/x/crypto/cryptobyte/asn1"
)

// Values of SAN.Type. An otherName that is not a UPN has its OID as its type.
const (
	DNS           = "DNS"
	IP            = "IP"
	URI           = "URI"
	Email         = "email"
	UPN           = "UPN"
	DirectoryName = "directoryName"
	RegisteredID  = "registeredID"
)

// The choices of GeneralName (RFC 5280, 4.2.1.6).
const (
	tagOtherName     = 0
	tagEmail         = 1
	tagDNS           = 2
	tagDirectoryName = 4
	tagURI           = 6
	tagIP            = 7
	tagRegisteredID  = 8
)

const (
	oidUPN             = "1.3.6.1.4.1.311.20.2.3"
	oidSMTPUTF8Mailbox = "1.3.6.1.5.5.7.8.9"
)

var errMalformedSANs = errors.New("malformed subjectAltName extension")

func oidSubjectAltName() asn1.ObjectIdentifier { return asn1.ObjectIdentifier{2, 5, 29, 17} }

// SAN is a parsed subject alternative name.
type SAN struct {
	// Type is a constant such as DNS or IP, or the OID of an otherName. For an unsupported or malformed name, it is
	// "GeneralName[<tag>]".
	Type string
	// Value is the name as text. If the name has no text form, it is "#" followed by the hex-encoded DER.
	Value string

	raw        asn1.RawValue
	directory  DN            // set only for a directoryName
	otherValue asn1.RawValue // set only for an otherName
}

// ExtraSANType converts a type name or OID to a SAN.Type. It accepts "UPN", "DirectoryName" and "RegisteredID" in any letter
// case, and the OID of an otherName. It returns false for any other input.
func ExtraSANType(nameOrOID string) (string, bool) {
	if nameOrOID == oidUPN {
		return UPN, true
	}
	for _, name := range []string{UPN, DirectoryName, RegisteredID} {
		if strings.EqualFold(name, nameOrOID) {
			return name, true
		}
	}
	return nameOrOID, isOID(nameOrOID)
}

// EmailSAN returns the SAN for an email address.
func EmailSAN(address string) SAN { return newSAN(Email, address, tagEmail, []byte(address)) }

func newSAN(sanType, value string, tag int, content []byte) SAN {
	return SAN{Type: sanType, Value: value, raw: asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: tag, Bytes: content}}
}

// ParseSANs returns the names in the subjectAltName extension, if there is one, and whether it is critical.
func ParseSANs(extensions []pkix.Extension) (sans []SAN, critical bool, err error) {
	for _, extension := range extensions {
		if !extension.Id.Equal(oidSubjectAltName()) {
			continue
		}
		var names []asn1.RawValue
		// Ignore trailing data, as crypto/x509 does, so that this function returns every name that crypto/x509 finds.
		if _, err := asn1.Unmarshal(extension.Value, &names); err != nil {
			return nil, false, fmt.Errorf("%w: %w", errMalformedSANs, err)
		}
		for _, raw := range names {
			sans = append(sans, parseGeneralName(raw))
		}
		critical = extension.Critical
	}
	return sans, critical, nil
}

// FirstSANs returns up to limit names in the subjectAltName extension, and the number of all names. It does not decode the others,
// which include all from the first one that is longer than 1 KiB.
func FirstSANs(extensions []pkix.Extension, limit int) (sans []SAN, total int, _ error) {
	const maxNameBytes = 1024
	for _, extension := range extensions {
		if !extension.Id.Equal(oidSubjectAltName()) {
			continue
		}
		var names cryptobyte.String
		if value := cryptobyte.String(extension.Value); !value.ReadASN1(&names, cryptoasn1.SEQUENCE) {
			return nil, 0, errMalformedSANs
		}
		for ; !names.Empty(); total++ {
			var element cryptobyte.String
			if !names.ReadAnyASN1Element(&element, nil) {
				return nil, 0, errMalformedSANs
			}
			if len(element) > maxNameBytes {
				limit = 0
			}
			if total >= limit {
				continue
			}
			var raw asn1.RawValue
			if err := unmarshal(element, &raw, ""); err != nil {
				return nil, 0, errMalformedSANs
			}
			sans = append(sans, parseGeneralName(raw))
		}
	}
	return sans, total, nil
}

func parseGeneralName(raw asn1.RawValue) SAN {
	if raw.Class == asn1.ClassContextSpecific {
		parse := parsePrimitiveName
		if raw.IsCompound {
			parse = parseConstructedName
		}
		if san, ok := parse(raw); ok {
			return san
		}
	}
	return SAN{Type: fmt.Sprintf("GeneralName[%d]", raw.Tag), Value: fmt.Sprintf("#%x", raw.FullBytes), raw: raw}
}

// parsePrimitiveName normalizes IPv4-mapped addresses and URI schemes, so that all clients read the same name.
func parsePrimitiveName(raw asn1.RawValue) (SAN, bool) {
	switch text := string(raw.Bytes); raw.Tag {
	case tagEmail:
		return EmailSAN(text), true
	case tagDNS:
		return newSAN(DNS, text, tagDNS, raw.Bytes), true
	case tagURI:
		if scheme, rest, found := strings.Cut(text, ":"); found {
			text = strings.ToLower(scheme) + ":" + rest
		}
		return newSAN(URI, text, tagURI, []byte(text)), true
	case tagIP:
		address, ok := netip.AddrFromSlice(raw.Bytes)
		return newSAN(IP, address.Unmap().String(), tagIP, address.Unmap().AsSlice()), ok
	case tagRegisteredID:
		var oid asn1.ObjectIdentifier
		err := unmarshal(raw.FullBytes, &oid, "tag:8")
		return SAN{Type: RegisteredID, Value: oid.String(), raw: raw}, err == nil
	}
	return SAN{}, false
}

func parseConstructedName(raw asn1.RawValue) (SAN, bool) {
	switch raw.Tag {
	case tagDirectoryName:
		dn, err := ParseDN(raw.Bytes)
		if err != nil {
			return SAN{}, false
		}
		raw.FullBytes = nil
		raw.Bytes, err = dn.Marshal()
		return SAN{Type: DirectoryName, Value: dn.String(), raw: raw, directory: dn}, err == nil
	case tagOtherName:
		var oid asn1.ObjectIdentifier
		var wrapper, value asn1.RawValue
		rest, err := asn1.Unmarshal(raw.Bytes, &oid)
		if err != nil || unmarshal(rest, &wrapper, "tag:0") != nil || !wrapper.IsCompound || unmarshal(wrapper.Bytes, &value, "") != nil {
			return SAN{}, false
		}
		sanType, ok := ExtraSANType(oid.String())
		text, _ := decodeText(value)
		return SAN{Type: sanType, Value: text, raw: raw, otherValue: value}, ok
	}
	return SAN{}, false
}

// SANExtension returns the subjectAltName extension for a list of names.
func SANExtension(sans []SAN, critical bool) (pkix.Extension, error) {
	names := make([]asn1.RawValue, len(sans))
	for i, san := range sans {
		names[i] = san.raw
	}
	value, err := asn1.Marshal(names)
	return pkix.Extension{Id: oidSubjectAltName(), Critical: critical, Value: value}, err
}

// IsStandard reports whether the name has one of the four types that crypto/x509 supports.
func (s SAN) IsStandard() bool {
	return s.Type == DNS || s.Type == IP || s.Type == URI || s.Type == Email
}

// String returns the name, escaped for a comma-separated list. A name that is not standard is prefixed with its type.
func (s SAN) String() string {
	if s.IsStandard() {
		return escape(s.Value, `,\`)
	}
	return escape(s.Type+":"+s.Value, `,\`)
}

// Validate returns an error if RFC 5280 does not allow the name in a certificate.
func (s SAN) Validate() error {
	var err error
	switch s.Type {
	case IP, RegisteredID: // parsing has already validated these types
	case DNS:
		err = validateDNSName(s.Value)
	case Email:
		err = validateEmail(s.Value)
	case URI:
		err = validateURI(s.Value)
	case DirectoryName:
		err = errors.Join(validateText(s.Value), s.directory.Validate())
	default:
		err = s.validateOtherName()
	}
	if err != nil {
		return fmt.Errorf("%s SAN %.100q: %w", s.Type, s.Value, err)
	}
	return nil
}

func (s SAN) validateOtherName() error {
	value := s.otherValue
	_, isText := decodeText(value)
	isBinary := value.Class == asn1.ClassUniversal &&
		((value.Tag == asn1.TagSequence && value.IsCompound) || (value.Tag == asn1.TagOctetString && !value.IsCompound))
	switch {
	case (s.Type == UPN || s.Type == oidSMTPUTF8Mailbox) && (!isText || value.Tag != asn1.TagUTF8String):
		return errors.New("must be a UTF8String")
	case !isText && !isBinary:
		return errors.New("must be a string, an OCTET STRING or a SEQUENCE")
	}
	return validateText(s.Value)
}

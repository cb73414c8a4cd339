// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"
)

// go-pkcs12 can neither read nor set the alias of a key. The alias is the friendlyName attribute of the key's bag,
// which is outside the encrypted parts of the file. See RFC 7292 for the structures.

const (
	oidData           = "1.2.840.113549.1.7.1"
	oidShroudedKeyBag = "1.2.840.113549.1.12.10.1.2"
	oidCertificateBag = "1.2.840.113549.1.12.10.1.3"
)

func oidFriendlyName() asn1.ObjectIdentifier {
	return asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 20}
}

type pfx struct {
	Version  int
	AuthSafe dataContent
	MacData  struct {
		Mac struct {
			Algorithm pkix.AlgorithmIdentifier
			Digest    []byte
		}
		Salt       []byte
		Iterations int `asn1:"optional,default:1"`
	}
}

type dataContent struct {
	Type    asn1.ObjectIdentifier
	Content []byte `asn1:"tag:0,explicit"`
}

type safeBag struct {
	Type       asn1.ObjectIdentifier
	Value      asn1.RawValue
	Attributes []bagAttribute `asn1:"set,optional"`
}

type bagAttribute struct {
	Type   asn1.ObjectIdentifier
	Values []asn1.RawValue `asn1:"set"`
}

// keyBag is a PKCS #12 file, parsed down to the bag of its key: bags[bag] is in data, which is parts[part].
type keyBag struct {
	file      pfx
	parts     []asn1.RawValue
	data      dataContent
	bags      []safeBag
	part, bag int
}

// findKeyBag returns nil if the content has no encrypted key.
func findKeyBag(content []byte) *keyBag {
	var k keyBag
	if !unmarshals(content, &k.file) || !unmarshals(k.file.AuthSafe.Content, &k.parts) {
		return nil
	}
	for k.part = range k.parts {
		if unmarshals(k.parts[k.part].FullBytes, &k.data) && k.data.Type.String() == oidData &&
			unmarshals(k.data.Content, &k.bags) {
			k.bag = slices.IndexFunc(k.bags, func(bag safeBag) bool { return bag.Type.String() == oidShroudedKeyBag })
			if k.bag >= 0 {
				return &k
			}
		}
	}
	return nil
}

func unmarshals[T any](der []byte, value *T) bool {
	_, err := asn1.Unmarshal(der, value)
	return err == nil
}

// aliasOf returns the alias of the key in a PKCS #12 file, or "" if it has none.
func aliasOf(content []byte) (alias string) {
	if k := findKeyBag(content); k != nil {
		for _, attribute := range k.bags[k.bag].Attributes {
			if attribute.Type.Equal(oidFriendlyName()) && len(attribute.Values) == 1 &&
				unmarshals(attribute.Values[0].FullBytes, &alias) {
				return alias
			}
		}
	}
	return ""
}

// withAlias adds an alias to a file from pkcs12.Modern2023.
func withAlias(content []byte, alias, password string) ([]byte, error) {
	k := findKeyBag(content)
	if k == nil {
		return nil, errors.New("the keystore has no key to name")
	}
	name := asn1.RawValue{Tag: asn1.TagBMPString, Bytes: bmpString(alias)}
	bag := &k.bags[k.bag]
	bag.Attributes = append(bag.Attributes, bagAttribute{Type: oidFriendlyName(), Values: []asn1.RawValue{name}})
	var errs [4]error
	k.data.Content, errs[0] = asn1.Marshal(k.bags)
	k.parts[k.part].FullBytes, errs[1] = asn1.Marshal(k.data)
	k.file.AuthSafe.Content, errs[2] = asn1.Marshal(k.parts)
	mac := hmac.New(sha256.New, macKey(password, k.file.MacData.Salt, k.file.MacData.Iterations))
	mac.Write(k.file.AuthSafe.Content)
	k.file.MacData.Mac.Digest = mac.Sum(nil)
	content, errs[3] = asn1.Marshal(k.file)
	return content, errors.Join(errs[:]...)
}

// macKey is the key derivation of RFC 7292, appendix B.2, for a key that is as long as one SHA-256 hash.
func macKey(password string, salt []byte, iterations int) []byte {
	const (
		purposeMAC = 3
		block      = sha256.BlockSize
	)
	fill := func(b []byte) []byte { return bytes.Repeat(b, block)[:(len(b)+block-1)/block*block] }
	key := slices.Concat(fill([]byte{purposeMAC}), fill(salt), fill(bmpString(password+"\x00")))
	for range iterations {
		sum := sha256.Sum256(key)
		key = sum[:]
	}
	return key
}

func bmpString(text string) (encoded []byte) {
	for _, r := range text {
		encoded = append(encoded, byte(r>>8), byte(r))
	}
	return encoded
}

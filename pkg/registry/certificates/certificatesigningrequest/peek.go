// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"time"
)

// This file reads the few fields that a table row shows. crypto/x509 would decode every name and the public key for each row.

// peekRequest returns the subject and the extensions of a PEM-encoded PKCS #10 request. It validates nothing, but finds the same
// ones as crypto/x509 in each request that crypto/x509 accepts, so that an approver sees what the signer will see.
func peekRequest(data []byte) (subject []byte, extensions []pkix.Extension, ok bool) {
	var request struct {
		Info struct {
			Version, Subject, PublicKey asn1.RawValue
			Attributes                  []asn1.RawValue `asn1:"tag:0"`
		}
	}
	if _, err := asn1.Unmarshal(firstBlock(data, "CERTIFICATE REQUEST"), &request); err != nil {
		return nil, nil, false
	}
	extensionRequest := asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 14}
	for _, raw := range request.Info.Attributes {
		var attribute struct {
			ID     asn1.ObjectIdentifier
			Values []asn1.RawValue `asn1:"set"`
		}
		if _, err := asn1.Unmarshal(raw.FullBytes, &attribute); err != nil || len(attribute.Values) == 0 || !attribute.ID.Equal(extensionRequest) {
			continue
		}
		var requested []pkix.Extension
		if _, err := asn1.Unmarshal(attribute.Values[0].FullBytes, &requested); err != nil {
			return nil, nil, false
		}
		extensions = append(extensions, requested...)
	}
	return request.Info.Subject.FullBytes, extensions, true
}

// peekNotAfter returns the expiry of the first certificate in a PEM-encoded chain.
func peekNotAfter(chain []byte) (_ time.Time, ok bool) {
	var certificate struct {
		Info struct {
			Version                         int `asn1:"optional,explicit,tag:0"`
			SerialNumber, Algorithm, Issuer asn1.RawValue
			Validity                        struct{ NotBefore, NotAfter time.Time }
		}
	}
	_, err := asn1.Unmarshal(firstBlock(chain, "CERTIFICATE"), &certificate)
	return certificate.Info.Validity.NotAfter, err == nil
}

// firstBlock returns the content of the first PEM block, or nil if that block has another label.
func firstBlock(data []byte, label string) []byte {
	if block, _ := pem.Decode(data); block != nil && block.Type == label {
		return block.Bytes
	}
	return nil
}

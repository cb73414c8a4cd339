// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"encoding/asn1"
	"encoding/pem"
	"fmt"
)

// maxElements limits the ASN.1 elements of a request or a certificate chain. A name of two bytes parses to a whole url.URL, so the
// length does not bound the memory. kube-apiserver has no such limit.
const maxElements = 50_000

// ErrTooManyElements is the error for a request or a certificate chain that would take too much memory to parse.
var ErrTooManyElements = fmt.Errorf("must have at most %d ASN.1 elements, such as names", maxElements)

// checkElements checks the PEM blocks together. The parser reports malformed DER.
func checkElements(blocks ...*pem.Block) error {
	var unread [][]byte
	length := 0
	for _, block := range blocks {
		unread = append(unread, block.Bytes)
		length += len(block.Bytes)
	}
	if length <= 2*maxElements { // an element has at least two bytes
		return nil
	}
	for count := 0; len(unread) > 0; {
		var element asn1.RawValue
		rest, err := asn1.Unmarshal(unread[len(unread)-1], &element)
		unread = unread[:len(unread)-1]
		if err != nil {
			continue
		}
		count++
		if count > maxElements {
			return ErrTooManyElements
		}
		unread = append(unread, rest)
		if element.IsCompound || wrapsSequence(element) {
			unread = append(unread, element.Bytes)
		}
	}
	return nil
}

// wrapsSequence reports whether an element can be the value of an extension that lists something.
func wrapsSequence(element asn1.RawValue) bool {
	const sequence = 0x30
	return element.Tag == asn1.TagOctetString && len(element.Bytes) > 0 && element.Bytes[0] == sequence
}

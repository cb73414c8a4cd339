// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
)

const certificateBlockType = "CERTIFICATE"

// checkCertificate validates status.certificate, which must be empty or have at least one PEM block. Each block must have the
// label CERTIFICATE, no headers, and DER certificates as its content. Text around the blocks is allowed (RFC 7468, section 5.2).
func checkCertificate(data []byte) error {
	if len(data) == 0 {
		return nil
	}
	var blocks []*pem.Block
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	if len(blocks) == 0 {
		return errors.New("must contain at least one CERTIFICATE PEM block")
	}
	if err := checkElements(blocks...); err != nil {
		return err
	}
	for _, block := range blocks {
		if err := checkCertificateBlock(block); err != nil {
			return err
		}
	}
	return nil
}

func checkCertificateBlock(block *pem.Block) error {
	if block.Type != certificateBlockType {
		return fmt.Errorf("only CERTIFICATE PEM blocks are allowed, found %q", block.Type)
	}
	if len(block.Headers) != 0 {
		return errors.New("no PEM block headers are permitted")
	}
	certs, err := x509.ParseCertificates(block.Bytes)
	if err != nil {
		return err
	}
	if len(certs) == 0 {
		return errors.New("found CERTIFICATE PEM block containing 0 certificates")
	}
	return nil
}

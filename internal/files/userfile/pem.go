// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"encoding/asn1"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var (
	pemMarker = regexp.MustCompile(`-----(BEGIN|END) ([A-Za-z0-9 #.]+)-----`)
	// pemFragment detects a PEM block whose BEGIN line is damaged. It matches a partial BEGIN or END marker, or the start of
	// base64-encoded DER data.
	pemFragment = regexp.MustCompile(`^[> ]*(-----(BEGIN|END|(B|BE|BEG|BEGI)$)|MI[A-Za-z0-9+/]{58})`)
	// pemComment matches the prefix of a commented-out PEM marker, such as "# ". It does not match a prefix that contains words.
	// Such a prefix is more likely a separate comment that was joined to the marker because a newline is missing.
	pemComment = regexp.MustCompile(`^(#|;|//)[#;/\s]*$`)
	pemData    = regexp.MustCompile(`[A-Za-z0-9+/]{60}`)
)

type block struct {
	line      int
	label     string
	encrypted bool
	der       []byte
}

// decodePEM returns all blocks of a file. It replaces pem.Decode, which skips a malformed block without an error.
// Text between blocks is allowed, as in RFC 7468.
func decodePEM(content []byte) ([]block, error) {
	if isDER(content) {
		return nil, errors.New("file is binary DER or PKCS #12, not PEM; convert it with openssl x509, openssl pkey or openssl pkcs12")
	}
	text, err := Text(content)
	if err != nil {
		return nil, err
	}
	// Kubernetes objects and kubeconfigs hold PEM in this form.
	if decoded, err := base64.StdEncoding.DecodeString(strings.Trim(strings.Join(strings.Fields(text), ""), `"'`)); err == nil && pemMarker.Match(decoded) {
		return nil, errors.New(`file is the base64 of PEM, as in a Kubernetes object; decode it with "base64 -d"`)
	}
	var s pemScanner
	for line := range strings.Lines(text) {
		s.line++
		for rest := strings.TrimSpace(line); rest != ""; rest = strings.TrimSpace(rest) {
			scan := s.scanText
			if s.current != nil {
				scan = s.scanBody
			}
			if rest, err = scan(rest); err != nil {
				return nil, err
			}
		}
	}
	if s.current != nil {
		return nil, s.truncated()
	}
	return s.blocks, nil
}

func isDER(content []byte) bool {
	var der asn1.RawValue
	rest, err := asn1.Unmarshal(content, &der)
	return err == nil && len(rest) == 0 && der.FullBytes[0] == 0x30
}

type pemScanner struct {
	line   int
	blocks []block
	// current is the PEM block that is being read. body holds the base64 text that has been read from that block so far.
	current *block
	body    strings.Builder
	// disabled is true inside a block whose BEGIN line is commented out. The block is skipped, so that its CA stays untrusted.
	disabled bool
}

// scanText consumes text outside a block and returns the rest of the line.
func (s *pemScanner) scanText(text string) (string, error) {
	at := pemMarker.FindStringSubmatchIndex(text)
	if at == nil {
		if !s.disabled && pemFragment.MatchString(text) {
			return "", s.fragment()
		}
		return "", nil
	}
	prefix, begins, label, rest := text[:at[0]], text[at[2]:at[3]] == "BEGIN", text[at[4]:at[5]], text[at[1]:]
	switch {
	case begins && prefix == "":
		s.current, s.disabled = &block{line: s.line, label: label}, false
		s.body.Reset()
	case begins && pemComment.MatchString(prefix):
		s.disabled = true
	case !begins && s.disabled:
		s.disabled = false
		if prefix != "" {
			return "", nil // the comment extends to the end of the line
		}
	case prefix == "", pemData.MatchString(text):
		return "", s.fragment()
	default:
		return "", nil // ignore ordinary text that mentions a PEM marker
	}
	return rest, nil
}

func (s *pemScanner) fragment() error {
	return fmt.Errorf("line %d: found part of a PEM block without a valid -----BEGIN line", s.line)
}

// scanBody consumes text inside a block and returns the rest of the line.
func (s *pemScanner) scanBody(text string) (string, error) {
	if name, _, isHeader := strings.Cut(text, ":"); isHeader && s.body.Len() == 0 {
		s.current.encrypted = s.current.encrypted || name == "DEK-Info"
		return "", nil
	}
	data, rest, ended := strings.Cut(text, "-----END "+s.current.label+"-----")
	if strings.Contains(data, `\n`) {
		return "", fmt.Errorf(`line %d: PEM block contains a literal \n; replace each one with a line break`, s.line)
	}
	if strings.Contains(data, "--") {
		return "", s.truncated()
	}
	for field := range strings.FieldsSeq(data) {
		s.body.WriteString(field)
	}
	if !ended {
		return "", nil
	}
	var err error
	if s.current.der, err = base64.StdEncoding.DecodeString(s.body.String()); err != nil {
		return "", fmt.Errorf("line %d: PEM block %q is truncated or corrupt: %w", s.current.line, s.current.label, err)
	}
	s.blocks, s.current = append(s.blocks, *s.current), nil
	return rest, nil
}

func (s *pemScanner) truncated() error {
	return fmt.Errorf("line %d: PEM block is truncated: missing -----END %s-----", s.current.line, s.current.label)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"cmp"
	"encoding/asn1"
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	subjectLabel = regexp.MustCompile(`^\s*((?i:subject)\s*[=:]\s*)?`)
	spacedEquals = regexp.MustCompile(`^[\w.]+ =`)
	quotedValue  = regexp.MustCompile(`= *"(?:[^"\\]|\\.)*"`)
	// token matches an escaped character, or a separator with the spaces around it.
	token = regexp.MustCompile(`\\.|(?:^| *[,+]) *[\w.]+ *= *`)
)

// ParseSubject parses a name in RFC 4514 form, with or without spaces, or in a form of OpenSSL: "/C=DE/CN=X" and
// "C = DE, CN = X". Like OpenSSL, it prefers UTF8String, because "openssl ca" also compares string types.
func ParseSubject(text string) (DN, error) {
	text = subjectLabel.ReplaceAllString(text, "")
	rest, hasSlashes := strings.CutPrefix(text, "/")
	if hasSlashes {
		rest = strings.NewReplacer(`\\`, `\\`, `\/`, "/", `\,`, `\,`, ",", `\,`, "/", ",").Replace(strings.TrimSuffix(rest, "/"))
	}
	rest = quotedValue.ReplaceAllStringFunc(rest, func(match string) string {
		value := match[strings.Index(match, `"`)+1 : len(match)-1]
		return "=" + strings.NewReplacer(`\\`, `\\`, `\,`, `\,`, `\+`, `\+`, ",", `\,`, "+", `\+`).Replace(value)
	})
	compact := token.ReplaceAllStringFunc(rest, func(match string) string {
		if match[0] == '\\' {
			return match
		}
		return strings.ReplaceAll(match, " ", "")
	})
	dn, err := ParseDNText(compact)
	if err != nil || len(dn) == 0 {
		return nil, cmp.Or(err, errors.New("the name is empty"))
	}
	// OpenSSL writes the first RDN first, which puts the common name last. RFC 4514 has the opposite order, and no spaces.
	endsInCommonName := dn[0][0].Type == CommonName
	if hasSlashes || spacedEquals.MatchString(rest) || (compact != rest && endsInCommonName) {
		slices.Reverse(dn)
	}
	for _, rdn := range dn {
		for i := range rdn {
			rdn[i].raw.Value.Tag = asn1.TagUTF8String
		}
	}
	return dn, nil
}

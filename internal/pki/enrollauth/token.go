// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package enrollauth defines the credentials with which a machine enrolls and renews its certificate, and how it comes to trust
// the server. The commands and the server share it.
package enrollauth

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"regexp"
)

// TokenPrefix starts every enrollment token.
const TokenPrefix = "pinnace-enroll."

// The minimum length of a secret is that of 128 bits in base64.
var tokenPattern = regexp.MustCompile(`^pinnace-enroll\.([a-z0-9-]{1,63})\.([A-Za-z0-9_-]{22,128})$`)

// Token is the credential for an EnrollmentToken.
type Token struct {
	// Name is the name of the EnrollmentToken.
	Name   string
	Secret string
}

// NewToken returns a token with a random secret.
func NewToken(name string) Token { return Token{Name: name, Secret: rand.Text()} }

// ParseToken parses the result of Bearer. Its error does not contain the text.
func ParseToken(text string) (Token, error) {
	match := tokenPattern.FindStringSubmatch(text)
	if match == nil {
		return Token{}, errors.New("an enrollment token has the form " + TokenPrefix + "NAME.SECRET")
	}
	return Token{Name: match[1], Secret: match[2]}, nil
}

// Bearer returns the token as it is given to a machine and sent to the server.
func (t Token) Bearer() string { return TokenPrefix + t.Name + "." + t.Secret }

// String omits the secret, so that formatting a token cannot reveal it.
func (t Token) String() string { return t.Name }

// Hash returns the value of spec.secretHash.
func (t Token) Hash() string { return hash([]byte(t.Secret)) }

// Matches compares the secret with a spec.secretHash in constant time.
func (t Token) Matches(secretHash string) bool {
	return subtle.ConstantTimeCompare([]byte(t.Hash()), []byte(secretHash)) == 1
}

func hash(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

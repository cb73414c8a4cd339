// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"encoding/hex"
	"encoding/json"
	"errors"

	"github.com/go-jose/go-jose/v4"
)

// The bounds of an RSA account key. Larger ones are slow to verify.
const (
	minRSABits = 2048
	maxRSABits = 8192
)

func keyAlgorithms() []jose.SignatureAlgorithm {
	return []jose.SignatureAlgorithm{jose.RS256, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA}
}

func macAlgorithms() []jose.SignatureAlgorithm { return []jose.SignatureAlgorithm{jose.HS256} }

// message is a JWS whose signature has not been checked.
type message struct {
	signature       *jose.JSONWebSignature
	url, nonce, kid string
	// jwk is nil if kid is set.
	jwk *jose.JSONWebKey
}

// parseMessage accepts only the form that RFC 8555, section 6.2, allows.
func parseMessage(body []byte, algorithms []jose.SignatureAlgorithm) (*message, error) {
	var flattened struct {
		Protected string  `json:"protected"`
		Payload   *string `json:"payload"`
		Signature string  `json:"signature"`
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&flattened); err != nil || flattened.Payload == nil || !json.Valid(body) {
		return nil, badRequest(malformed, "want a flattened JWS with only the fields protected, payload and signature")
	}
	signature, err := jose.ParseSignedCompact(flattened.Protected+"."+*flattened.Payload+"."+flattened.Signature, algorithms)
	if unexpected, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		p := badRequest(badSignatureAlgorithm, "the algorithm %.20q is not one of %q", unexpected.Got, algorithms)
		for _, algorithm := range algorithms {
			p.Algorithms = append(p.Algorithms, string(algorithm))
		}
		return nil, p
	} else if err != nil {
		return nil, badRequest(malformed, "parsing the JWS: %v", err)
	}
	header := signature.Signatures[0].Protected
	m := &message{signature: signature, nonce: header.Nonce, kid: header.KeyID, jwk: header.JSONWebKey}
	m.url, _ = header.ExtraHeaders["url"].(string)
	switch {
	case m.url == "":
		return nil, badRequest(malformed, "the JWS has no url")
	case header.ExtraHeaders["b64"] != nil || header.ExtraHeaders["crit"] != nil:
		return nil, badRequest(malformed, "the JWS must have neither b64 nor crit")
	case (m.kid == "") == (m.jwk == nil):
		return nil, badRequest(malformed, "the JWS must have either jwk or kid")
	}
	return m, nil
}

// verify returns the payload. The key is a public key or the bytes of a MAC key.
func (m *message) verify(key crypto.PublicKey) ([]byte, error) {
	payload, err := m.signature.Verify(key)
	if err != nil {
		return nil, badRequest(malformed, "the JWS has an invalid signature")
	}
	return payload, nil
}

// verifyEmbedded checks the signature with the message's own key.
func (m *message) verifyEmbedded() ([]byte, error) {
	if m.jwk == nil {
		return nil, badRequest(malformed, "the JWS must have jwk instead of kid")
	}
	switch key := m.jwk.Key.(type) {
	case *ecdsa.PublicKey, ed25519.PublicKey:
	case *rsa.PublicKey:
		if bits := key.N.BitLen(); bits < minRSABits || bits > maxRSABits {
			return nil, badRequest(badPublicKey, "an RSA key must have %d to %d bits", minRSABits, maxRSABits)
		}
	default:
		return nil, badRequest(badPublicKey, "jwk must be an RSA, ECDSA or Ed25519 public key")
	}
	return m.verify(m.jwk.Key)
}

// thumbprintOf returns "" for an invalid key.
func thumbprintOf(key *jose.JSONWebKey) string {
	if key == nil || !key.Valid() || !key.IsPublic() {
		return ""
	}
	sum, _ := key.Thumbprint(crypto.SHA256)
	return hex.EncodeToString(sum)
}

// decode parses a payload, which may have fields that the server does not know.
func decode[T any](payload []byte) (value T, _ error) {
	if err := json.Unmarshal(payload, &value); err != nil || !bytes.HasPrefix(bytes.TrimSpace(payload), []byte("{")) {
		return value, badRequest(malformed, "the payload is not a JSON object with the fields of this request")
	}
	return value, nil
}

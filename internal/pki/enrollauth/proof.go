// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollauth

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"github.com/pinnace-io/pinnace/internal/printable"
)

// ProofPrefix starts the bearer token of a certificate that renews itself. A JWT follows, which is signed with the certificate's key.
const ProofPrefix = "pinnace-renew."

const (
	// audience keeps a JWT that the key signed for another purpose from being accepted.
	audience = "pki.pinnace.dev/self-renewal"
	// maxClockSkew is how far a JWT's time of issue may be from the server's time. Certificates are backdated by as much.
	maxClockSkew = 5 * time.Minute
	// These limits bound the work for one request.
	maxProofBytes = 128 << 10
	maxBodyBytes  = 1 << 20
)

// claims binds a JWT to one certificate and one HTTP request.
type claims struct {
	// Audience is not a jwt.Audience, which would encode a single value without the array.
	Audience    []string         `json:"aud"`
	Expiry      *jwt.NumericDate `json:"exp"`
	IssuedAt    *jwt.NumericDate `json:"iat"`
	Certificate []byte           `json:"certificate"`
	// Request is the method and the URI, with its query.
	Request  string `json:"request"`
	BodyHash string `json:"bodyHash"`
}

func (c claims) sign(key crypto.Signer) (string, error) {
	algorithm, err := algorithmOf(key.Public())
	if err != nil {
		return "", err
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: key}, new(jose.SignerOptions).WithType("JWT"))
	if err != nil {
		return "", err
	}
	payload, err := json.Marshal(c)
	if err != nil {
		return "", err
	}
	signature, err := signer.Sign(payload)
	if err != nil {
		return "", err
	}
	return signature.CompactSerialize()
}

// SelfRenewal returns a wrapper for rest.Config.Wrap that authenticates each request with a certificate's key.
func SelfRenewal(certificate *x509.Certificate, key crypto.Signer) func(http.RoundTripper) http.RoundTripper {
	return Server{}.SelfRenewal(certificate, key)
}

// SelfRenewal is like the function of that name, for a URL that may have a path. A reverse proxy removes that prefix,
// so the proofs omit it.
func (s Server) SelfRenewal(certificate *x509.Certificate, key crypto.Signer) func(http.RoundTripper) http.RoundTripper {
	var prefix string
	if address, err := url.Parse(s.URL); err == nil {
		prefix = strings.TrimSuffix(path.Join("/", address.Path), "/")
	}
	return func(next http.RoundTripper) http.RoundTripper { return &proofTransport{next, prefix, certificate, key} }
}

type proofTransport struct {
	next        http.RoundTripper
	prefix      string
	certificate *x509.Certificate
	key         crypto.Signer
}

func (t *proofTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t *proofTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	bodyHash, err := hashBody(r)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	signed, err := claims{
		Audience:    []string{audience},
		Expiry:      jwt.NewNumericDate(now.Add(maxClockSkew)),
		IssuedAt:    jwt.NewNumericDate(now),
		Certificate: t.certificate.Raw,
		Request:     requestLine(r, t.prefix),
		BodyHash:    bodyHash,
	}.sign(t.key)
	if err != nil {
		return nil, fmt.Errorf("signing with the certificate's key: %w", err)
	}
	r.Header.Set("Authorization", "Bearer "+ProofPrefix+signed)
	return t.next.RoundTrip(r)
}

// Proof shows that the sender of a request has a certificate's key. It does not show that the certificate is still valid.
type Proof struct {
	Certificate *x509.Certificate
	issuedAt    time.Time
}

// VerifyProof checks that a bearer token was made for the request r, whose body it reads and replaces. It calls trusted before it
// uses the certificate's key. The caller must also call CheckTime. Errors do not contain the token.
func VerifyProof(bearer string, r *http.Request, trusted func(*x509.Certificate) bool) (Proof, error) {
	if len(bearer) > maxProofBytes {
		return Proof{}, errors.New("the JWT is too long")
	}
	algorithms := []jose.SignatureAlgorithm{jose.RS256, jose.EdDSA, jose.ES256, jose.ES384, jose.ES512}
	signature, err := jose.ParseSignedCompact(strings.TrimPrefix(bearer, ProofPrefix), algorithms)
	if err != nil {
		return Proof{}, errors.New("the JWT is malformed, or its algorithm is not supported")
	}
	// The claims hold the key that verifies them.
	var c claims
	if err := json.Unmarshal(signature.UnsafePayloadWithoutVerification(), &c); err != nil {
		return Proof{}, errors.New("the JWT's claims are malformed")
	}
	if len(c.Audience) != 1 || c.Audience[0] != audience || c.IssuedAt == nil || c.Request != requestLine(r, "") {
		return Proof{}, errors.New("the JWT was made for another request")
	}
	certificate, err := x509.ParseCertificate(c.Certificate)
	if err != nil || !trusted(certificate) {
		return Proof{}, errors.New("the JWT's certificate is not from a current key of this server's CAs")
	}
	if algorithm, err := algorithmOf(certificate.PublicKey); err != nil || string(algorithm) != signature.Signatures[0].Protected.Algorithm {
		return Proof{}, errors.New("the JWT's algorithm does not match the certificate's key")
	}
	if _, err := signature.Verify(certificate.PublicKey); err != nil {
		return Proof{}, errors.New("the JWT's signature is invalid")
	}
	if bodyHash, err := hashBody(r); err != nil {
		return Proof{}, err
	} else if bodyHash != c.BodyHash {
		return Proof{}, errors.New("the JWT was made for another request body")
	}
	return Proof{Certificate: certificate, issuedAt: c.IssuedAt.Time()}, nil
}

// CheckTime returns an error unless the proof was made within minutes of now.
func (p Proof) CheckTime(now time.Time) error {
	if now.Sub(p.issuedAt).Abs() > maxClockSkew {
		return fmt.Errorf("the request was signed at %s, but the server's time is %s; check the machine's clock",
			printable.Time(p.issuedAt), printable.Time(now))
	}
	return nil
}

func requestLine(r *http.Request, prefix string) string {
	return r.Method + " " + strings.TrimPrefix(r.URL.RequestURI(), (&url.URL{Path: prefix}).EscapedPath())
}

// hashBody reads the body of a request, and replaces it with a copy.
func hashBody(r *http.Request) (string, error) {
	if r.Body == nil || r.Body == http.NoBody {
		return hash(nil), nil
	}
	defer r.Body.Close()
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBodyBytes+1))
	if err == nil && len(body) > maxBodyBytes {
		err = errors.New("the request is too large for a self-renewal")
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return hash(body), err
}

func algorithmOf(public crypto.PublicKey) (jose.SignatureAlgorithm, error) {
	switch key := public.(type) {
	case *rsa.PublicKey:
		return jose.RS256, nil
	case ed25519.PublicKey:
		return jose.EdDSA, nil
	case *ecdsa.PublicKey:
		switch key.Params().BitSize {
		case 256:
			return jose.ES256, nil
		case 384:
			return jose.ES384, nil
		case 521:
			return jose.ES512, nil
		}
	}
	return "", errors.New("self-renewal needs an RSA, Ed25519, P-256, P-384 or P-521 key")
}

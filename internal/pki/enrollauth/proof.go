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
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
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
	jwt.RegisteredClaims
	Certificate []byte `json:"certificate"`
	// Request is the method and the URI, with its query.
	Request  string `json:"request"`
	BodyHash string `json:"bodyHash"`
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
	method, err := signingMethod(t.key.Public())
	if err != nil {
		return nil, err
	}
	now := time.Now()
	signed, err := jwt.NewWithClaims(method, claims{
		RegisteredClaims: jwt.RegisteredClaims{Audience: []string{audience}, IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(maxClockSkew))},
		Certificate:      t.certificate.Raw, Request: requestLine(r, t.prefix), BodyHash: bodyHash,
	}).SignedString(t.key)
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
	var c claims
	var certificate *x509.Certificate
	_, err := jwt.ParseWithClaims(strings.TrimPrefix(bearer, ProofPrefix), &c, func(token *jwt.Token) (_ any, err error) {
		if len(c.Audience) != 1 || c.Audience[0] != audience || c.IssuedAt == nil || c.Request != requestLine(r, "") {
			return nil, errors.New("it was made for another request")
		}
		if certificate, err = x509.ParseCertificate(c.Certificate); err != nil || !trusted(certificate) {
			return nil, errors.New("its certificate is not from a current key of this server's CAs")
		}
		if method, err := signingMethod(certificate.PublicKey); err != nil || method != token.Method {
			return nil, errors.New("its algorithm does not match the certificate's key")
		}
		return certificate.PublicKey, nil
	}, jwt.WithoutClaimsValidation())
	if err != nil {
		return Proof{}, err
	}
	if bodyHash, err := hashBody(r); err != nil {
		return Proof{}, err
	} else if bodyHash != c.BodyHash {
		return Proof{}, errors.New("the JWT was made for another request body")
	}
	return Proof{Certificate: certificate, issuedAt: c.IssuedAt.Time}, nil
}

// CheckTime returns an error unless the proof was made within minutes of now.
func (p Proof) CheckTime(now time.Time) error {
	if now.Sub(p.issuedAt).Abs() > maxClockSkew {
		return fmt.Errorf("the request was signed at %s, but the server's time is %s; check the machine's clock",
			p.issuedAt.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339))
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

func signingMethod(public crypto.PublicKey) (jwt.SigningMethod, error) {
	switch key := public.(type) {
	case *rsa.PublicKey:
		return jwt.SigningMethodRS256, nil
	case ed25519.PublicKey:
		return jwt.SigningMethodEdDSA, nil
	case *ecdsa.PublicKey:
		for _, method := range []*jwt.SigningMethodECDSA{jwt.SigningMethodES256, jwt.SigningMethodES384, jwt.SigningMethodES512} {
			if method.CurveBits == key.Params().BitSize {
				return method, nil
			}
		}
	}
	return nil, errors.New("self-renewal needs an RSA, Ed25519, P-256, P-384 or P-521 key")
}

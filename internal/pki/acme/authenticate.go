// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"context"
	"crypto/x509"
	"io"
	"mime"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// accountUserPrefix starts the user name in audit events.
	accountUserPrefix = "pinnace:acme-account:"
	maxBodyBytes      = 128 << 10
)

// signedRequest is a request whose signature and URL are valid.
type signedRequest struct {
	*http.Request
	message *message
	payload []byte
	// account and credential are current, and the nonce is used up, if an account has signed. Otherwise they are nil,
	// and the handler must use up the nonce once it knows the sender.
	account    *pkiv1alpha1.ACMEAccount
	credential *pkiv1alpha1.ACMECredential
}

// authenticate stores nothing unless a valid account has signed. It returns the request with an error if it has
// identified the account.
func (s *Server) authenticate(r *http.Request, by signedBy) (*signedRequest, error) {
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); kind != "application/jose+json" {
		return nil, newProblem(http.StatusUnsupportedMediaType, malformed, "the content type must be application/jose+json")
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBodyBytes+1))
	if err != nil {
		return nil, badRequest(malformed, "the request is incomplete")
	} else if len(body) > maxBodyBytes {
		return nil, newProblem(http.StatusRequestEntityTooLarge, malformed, "the request exceeds %d bytes", maxBodyBytes)
	}
	m, err := parseMessage(body, keyAlgorithms())
	if err != nil {
		return nil, err
	}
	// The Host header is the client's choice, so compare with the configured address.
	if want := s.URL.String() + r.URL.RequestURI(); m.url != want {
		return nil, newProblem(http.StatusUnauthorized, unauthorized, "the JWS is for %q, but this is %q", m.url, want)
	}
	if err := s.nonces.check(m.nonce); err != nil {
		return nil, err
	}
	signed := &signedRequest{message: m}
	switch {
	case m.jwk != nil && by&anyKey != 0:
		if err = s.limits.anonymous.take(sourceOf(r)); err == nil {
			signed.payload, err = m.verifyEmbedded()
		}
		return signed, err
	case m.jwk != nil:
		return nil, badRequest(malformed, "the JWS must have kid instead of jwk")
	case by&anAccount == 0:
		return nil, badRequest(malformed, "the JWS must have jwk instead of kid")
	}
	if err := s.identifyAccount(r, signed); err != nil {
		return nil, err
	}
	ctx, verified := r.Context(), signed.account
	if err := s.limits.requests.take(verified.Name); err != nil {
		return signed, err
	}
	if by&ofAnOrder != 0 {
		signed.credential, _ = s.checkAccount(ctx, verified, fromCache)
	}
	if signed.credential == nil {
		if signed.credential, err = s.confirmAccount(ctx, verified); err != nil {
			return signed, err
		}
	}
	return signed, s.nonces.use(ctx, m.nonce)
}

// identifyAccount asks the watch cache first, so that forged requests cannot load etcd.
func (s *Server) identifyAccount(r *http.Request, signed *signedRequest) error {
	name, isOurs := strings.CutPrefix(signed.message.kid, s.link("account", ""))
	verify := func(resourceVersion string) error {
		account, err := s.accounts.getAt(r.Context(), name, resourceVersion)
		if !isOurs || apierrors.IsNotFound(err) {
			return badRequest(accountDoesNotExist, "there is no account %.200q; if its credential was withdrawn, "+
				"delete the account in the client, and register with a new credential", signed.message.kid)
		} else if err != nil {
			return err
		}
		key, err := x509.ParsePKIXPublicKey(account.Spec.PublicKey)
		if err != nil {
			return forbidden("the account has an invalid key")
		}
		if signed.payload, err = signed.message.verify(key); err == nil {
			signed.account = account
		}
		return err
	}
	if verify(fromCache) == nil {
		return nil
	}
	if err := s.limits.anonymous.take(sourceOf(r)); err != nil {
		return err
	}
	return verify(fromEtcd) // the cache may lag
}

// confirmAccount reads an account and its credential from etcd, and fails if either has ended or the key has changed.
func (s *Server) confirmAccount(ctx context.Context, known *pkiv1alpha1.ACMEAccount) (*pkiv1alpha1.ACMECredential, error) {
	account, err := s.accounts.get(ctx, known.Name)
	switch {
	case apierrors.IsNotFound(err):
		return nil, badRequest(accountDoesNotExist, "account %s was deleted", known.Name)
	case err != nil:
		return nil, err
	case !bytes.Equal(account.Spec.PublicKey, known.Spec.PublicKey):
		return nil, forbidden("the account has another key now")
	}
	*known = *account
	return s.checkAccount(ctx, account, fromEtcd)
}

// checkAccount returns an account's credential, unless either has ended.
func (s *Server) checkAccount(ctx context.Context, account *pkiv1alpha1.ACMEAccount, source string) (*pkiv1alpha1.ACMECredential, error) {
	credential, err := s.credentialOf(ctx, account, source)
	if err != nil {
		return nil, err
	} else if !credential.Spec.Reusable && credential.Status.Account != account.Name {
		return nil, forbidden("credential %s belongs to another account", credential.Name)
	}
	return credential, nil
}

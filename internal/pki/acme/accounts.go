// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/mail"
	"strings"

	"github.com/go-jose/go-jose/v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/audit"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	maxContacts     = 10
	maxContactBytes = 320
	// maxBindingBytes is enough for the largest RSA key.
	maxBindingBytes = 8 << 10
)

func (s *Server) writeAccount(w http.ResponseWriter, status int, account *pkiv1alpha1.ACMEAccount) error {
	state := statusValid
	if account.Spec.Deactivated {
		state = statusDeactivated
	}
	w.Header().Set("Location", s.link("account", account.Name))
	return writeJSON(w, status, struct {
		Status  string          `json:"status"`
		Contact []string        `json:"contact,omitempty"`
		Orders  string          `json:"orders"`
		Binding json.RawMessage `json:"externalAccountBinding,omitempty"`
	}{state, account.Spec.Contact, s.link("account", account.Name, "orders"), account.Spec.ExternalAccountBinding})
}

func (s *Server) newAccount(w http.ResponseWriter, r *signedRequest) error {
	payload, err := decode[struct {
		Contact            []string        `json:"contact"`
		OnlyReturnExisting bool            `json:"onlyReturnExisting"`
		Binding            json.RawMessage `json:"externalAccountBinding"`
	}](r.payload)
	if err != nil {
		return err
	}
	// Some clients repeat this request with a binding that is used up, so look for the account first.
	account, credential, err := s.findAccount(r, r.message.jwk)
	hasBinding := len(payload.Binding) > 0 && string(payload.Binding) != "null"
	status := http.StatusOK
	switch {
	case account != nil:
		err = s.nonces.use(r.Context(), r.message.nonce)
	case err != nil && (payload.OnlyReturnExisting || !hasBinding || !problemOf(err).inactive):
	case payload.OnlyReturnExisting:
		err = badRequest(accountDoesNotExist, "no account has this key")
	case !hasBinding:
		err = badRequest(externalAccountRequired, "an account needs an external account binding: ask the administrator for a credential")
	default:
		status = http.StatusCreated
		inactiveErr := err
		if credential, err = s.verifyBinding(r, payload.Binding); err == nil {
			account, err = s.createAccount(r, credential, payload.Contact, payload.Binding)
		} else if inactiveErr != nil && problemOf(inactiveErr).Status != http.StatusForbidden {
			err = inactiveErr // the client of a suspended account must keep trying, although its binding is used up
		}
	}
	if err == nil {
		err = s.claim(r, credential, account)
	}
	if err != nil {
		return err
	}
	audit.AddAuditAnnotations(r.Context(), "pki.pinnace.dev/acme-account", account.Name, "pki.pinnace.dev/acme-credential", credential.Name)
	return s.writeAccount(w, status, account)
}

// findAccount returns the working account that has a key. If there is none, the error says why another has ended.
func (s *Server) findAccount(r *signedRequest, key *jose.JSONWebKey) (*pkiv1alpha1.ACMEAccount, *pkiv1alpha1.ACMECredential, error) {
	accounts, err := s.accounts.list(r.Context(), "spec.thumbprint", thumbprintOf(key))
	for _, account := range accounts {
		var credential *pkiv1alpha1.ACMECredential
		if credential, err = s.credentialOf(r.Context(), account, fromEtcd); err == nil {
			return account, credential, nil
		} else if !problemOf(err).inactive {
			break
		}
	}
	return nil, nil, err
}

// errWrongBinding does not tell an unknown key ID from a wrong secret.
func errWrongBinding() error {
	return forbidden("the external account binding is invalid: its credential is mistyped, withdrawn, or from before its CA was replaced")
}

// verifyBinding returns the credential that has signed the request's key (RFC 8555, section 7.3.4).
func (s *Server) verifyBinding(r *signedRequest, binding []byte) (*pkiv1alpha1.ACMECredential, error) {
	if len(binding) > maxBindingBytes {
		return nil, badRequest(malformed, "the external account binding exceeds %d bytes", maxBindingBytes)
	}
	m, err := parseMessage(binding, macAlgorithms())
	if err != nil {
		return nil, err
	} else if m.url != r.message.url || m.nonce != "" || m.kid == "" {
		return nil, badRequest(malformed, "the external account binding must have a kid, the url of the request, and no nonce")
	}
	credential, err := s.credentials.get(r.Context(), m.kid)
	if apierrors.IsNotFound(err) {
		return nil, errWrongBinding()
	} else if err != nil {
		return nil, err
	}
	secret, err := s.secretOf(credential)
	if err != nil {
		return nil, err
	}
	payload, err := m.verify(secret)
	if err != nil {
		return nil, errWrongBinding()
	}
	if key, err := decode[jose.JSONWebKey](payload); err != nil || thumbprintOf(&key) != thumbprintOf(r.message.jwk) {
		return nil, forbidden("the external account binding is for another key")
	}
	switch {
	case !s.Clock.Now().Before(credential.Spec.ExpirationTime.Time):
		return nil, forbidden("credential %s has expired, and creates no more accounts", credential.Name)
	case credential.Status.Account != "":
		return nil, errCredentialUsed(credential)
	}
	return credential, s.checkCredential(r.Context(), credential)
}

func errCredentialUsed(credential *pkiv1alpha1.ACMECredential) error {
	return forbidden("credential %s was already used, for account %s", credential.Name, credential.Status.Account)
}

func (s *Server) createAccount(
	r *signedRequest, credential *pkiv1alpha1.ACMECredential, contact []string, binding []byte,
) (*pkiv1alpha1.ACMEAccount, error) {
	key, err := x509.MarshalPKIXPublicKey(r.message.jwk.Key)
	if err != nil {
		return nil, badRequest(badPublicKey, "%v", err)
	}
	if err := validateContact(contact); err != nil {
		return nil, err
	}
	if err := s.limits.accounts.take(credential.Name); err != nil {
		return nil, err
	}
	if err := s.nonces.use(r.Context(), r.message.nonce); err != nil {
		return nil, err
	}
	// With this name, a key gets one account for each credential, however often it asks.
	name := sha256.Sum256(append([]byte(credential.UID), key...))
	account, err := s.accounts.create(r.Context(), &pkiv1alpha1.ACMEAccount{
		Name: hex.EncodeToString(name[:10]),
		Spec: pkiv1alpha1.ACMEAccountSpec{
			CredentialName: credential.Name, CredentialUID: credential.UID,
			PublicKey: key, Thumbprint: thumbprintOf(r.message.jwk), Contact: contact, ExternalAccountBinding: binding,
		},
	})
	if apierrors.IsAlreadyExists(err) {
		if account, _, err = s.findAccount(r, r.message.jwk); account == nil && err == nil {
			err = forbidden("this key had an account, which has another key now")
		}
	}
	return account, err
}

// claim gives a credential that is not reusable to its first account. Until then, that account can do nothing. If the
// write fails, the client's next attempt repeats it.
func (s *Server) claim(r *signedRequest, credential *pkiv1alpha1.ACMECredential, account *pkiv1alpha1.ACMEAccount) error {
	if credential.Spec.Reusable || credential.Status.Account == account.Name {
		return nil
	}
	stored, err := s.credentials.update(r.Context(), credential.Name, func(stored *pkiv1alpha1.ACMECredential) error {
		if stored.UID == credential.UID && stored.Status.Account == "" {
			stored.Status.Account = account.Name
		}
		return nil
	})
	if err != nil || stored.Status.Account == account.Name {
		return err
	}
	_ = s.accounts.delete(r.Context(), account.Name) // it is of no use even if it stays
	return errCredentialUsed(stored)
}

func validateContact(contact []string) error {
	if len(contact) > maxContacts {
		return badRequest(invalidContact, "an account can have at most %d contacts", maxContacts)
	}
	for _, url := range contact {
		text, isMail := strings.CutPrefix(url, "mailto:")
		if !isMail {
			return badRequest(unsupportedContact, "a contact must be a mailto: URL")
		}
		if address, err := mail.ParseAddress(text); err != nil || address.Address != text || len(url) > maxContactBytes {
			return badRequest(invalidContact, "%.100q is not one email address", text)
		}
	}
	return nil
}

// change updates the request's account, unless its key has changed since it signed the request.
func (s *Server) change(w http.ResponseWriter, r *signedRequest, change func(*pkiv1alpha1.ACMEAccountSpec)) error {
	account, err := s.accounts.update(r.Context(), r.account.Name, func(stored *pkiv1alpha1.ACMEAccount) error {
		if stored.Spec.Thumbprint != r.account.Spec.Thumbprint || stored.Spec.Deactivated {
			return forbidden("the account has another key now, or is deactivated")
		}
		change(&stored.Spec)
		return nil
	})
	if err != nil {
		return err
	}
	return s.writeAccount(w, http.StatusOK, account)
}

func (s *Server) updateAccount(w http.ResponseWriter, r *signedRequest) error {
	if r.PathValue("id") != r.account.Name {
		return forbidden("this is another account")
	} else if len(r.payload) == 0 {
		return s.writeAccount(w, http.StatusOK, r.account)
	}
	payload, err := decode[struct {
		Contact []string `json:"contact"`
		Status  string   `json:"status"`
	}](r.payload)
	if err == nil {
		err = validateContact(payload.Contact)
	}
	if err != nil {
		return err
	}
	return s.change(w, r, func(spec *pkiv1alpha1.ACMEAccountSpec) {
		spec.Deactivated = payload.Status == statusDeactivated
		if payload.Contact != nil {
			spec.Contact = payload.Contact
		}
	})
}

// changeKey implements RFC 8555, section 7.3.5.
func (s *Server) changeKey(w http.ResponseWriter, r *signedRequest) error {
	inner, err := parseMessage(r.payload, keyAlgorithms())
	if err != nil {
		return err
	}
	content, err := inner.verifyEmbedded()
	if err != nil {
		return err
	}
	payload, err := decode[struct {
		Account string           `json:"account"`
		OldKey  *jose.JSONWebKey `json:"oldKey"`
	}](content)
	if err != nil {
		return err
	}
	if inner.url != r.message.url || inner.nonce != "" || payload.Account != r.message.kid ||
		thumbprintOf(payload.OldKey) != r.account.Spec.Thumbprint {
		return badRequest(malformed, "the inner JWS must have the url, the account and the key of the outer one, and no nonce")
	}
	other, _, err := s.findAccount(r, inner.jwk)
	if other != nil {
		conflict := newProblem(http.StatusConflict, malformed, "an account already has the new key")
		conflict.location = s.link("account", other.Name)
		return conflict
	} else if err != nil && !problemOf(err).inactive {
		return err
	}
	key, err := x509.MarshalPKIXPublicKey(inner.jwk.Key)
	if err != nil {
		return badRequest(badPublicKey, "%v", err)
	}
	return s.change(w, r, func(spec *pkiv1alpha1.ACMEAccountSpec) {
		spec.PublicKey, spec.Thumbprint = key, thumbprintOf(inner.jwk)
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Login is a client certificate that was revoked, and not only superseded.
type Login struct {
	// Revocation is the name of its CertificateRevocation.
	Revocation string
	// LoadedAt is when this replica began to reject it.
	RevokedAt, LoadedAt time.Time
	// HasCredentialID is true if it is one of the very certificates that the caller asked for.
	HasCredentialID bool
	// Unreadable is true if the revocation cannot be decoded, so that it may be anyone's login.
	Unreadable bool
}

// LoginsOf returns the revoked logins that have one of the user names or credential IDs.
func (s *Set) LoginsOf(users, credentialIDs []string) (logins []Login) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	add := func(entries []*entry, hasCredentialID bool) {
		for _, e := range entries {
			logins = append(logins, Login{e.Name, e.CreationTimestamp.Time, e.loadedAt, hasCredentialID, e.unreadable != nil})
		}
	}
	add(slices.Collect(maps.Values(s.undecoded)), false)
	for _, user := range users {
		add(s.byUser[user], false)
	}
	for _, id := range credentialIDs {
		add(s.byLogin[id], true)
	}
	return logins
}

// identifyLogin sets the fields by which LoginsOf finds the entry.
func (e *entry) identifyLogin(certificate *x509.Certificate) {
	if e.Spec.Reason == pkiv1alpha1.ReasonSuperseded || !certs.AllowsClientAuth(certificate) {
		return
	}
	e.loginID = fmt.Sprintf("X509SHA256=%x", sha256.Sum256(certificate.Raw))
	// Earlier releases did not set status.login. A certificate from a client CA has no authority.
	if e.Status.Login || e.Status.Authority == keyring.OwnAuthority || e.Status.Authority == "" {
		e.user = certificate.Subject.CommonName
		e.loginKey = certs.KeyID(certificate)
	}
}

// mayRenewRevoked reports whether a certificate can be a renewal of a login whose series is revoked. It has the same
// subject, and either has the same key or was issued before the revocation. It can be older than the revoked certificate,
// which the owner may have renewed again after a restore.
func (s *Set) mayRenewRevoked(certificate *x509.Certificate) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.ContainsFunc(s.byUser[certificate.Subject.CommonName], func(e *entry) bool {
		if e.Status.Origin == "" || e.Status.Subject != certrecords.Name(certificate.RawSubject) {
			return false
		}
		issued := certificate.NotBefore.Add(certs.Backdate)
		return !issued.After(e.CreationTimestamp.Time) || e.loginKey == certs.KeyID(certificate)
	})
}

// isLogin reports whether the server, or its cluster, may accept the target as a client certificate.
func (c Config) isLogin(t target) bool {
	if t.chain == nil || !certs.AllowsClientAuth(t.chain[0]) {
		return false
	}
	authority, key, found := c.Catalog.Issuer(t.chain[0])
	if !found {
		return c.clientIssuer(t.chain) != nil
	}
	return authority == keyring.OwnAuthority || c.GrantsLogins(key.Chain)
}

// stoppedGrants describes the grants that the named revocations stop.
func (c Config) stoppedGrants(ctx context.Context, names ...string) ([]string, error) {
	if !slices.ContainsFunc(names, func(name string) bool {
		e := c.Mirror.get(name)
		return e != nil && e.loginID != ""
	}) {
		return nil, nil
	}
	return c.StoppedBy(ctx, names...)
}

func (c *creation) warnAboutGrants(ctx context.Context) {
	sentences, err := c.config.stoppedGrants(ctx, c.names...)
	if err != nil {
		sentences = []string{"if this was a login, its user's tokens and ACME credentials are stopped, but they cannot be listed: " + err.Error()}
	}
	for _, sentence := range sentences {
		warning.AddWarning(ctx, "", sentence)
	}
}

// Delete implements rest.GracefulDeleter. It keeps a revocation whose deletion would resume a grant.
func (e *endpoint) Delete(
	ctx context.Context, name string, validate rest.ValidateObjectFunc, options *metav1.DeleteOptions,
) (runtime.Object, bool, error) {
	return e.REST.Delete(ctx, name, func(ctx context.Context, obj runtime.Object) error {
		if err := e.config.Mirror.Confirm(ctx); err != nil {
			return apierrors.NewServiceUnavailable(err.Error())
		}
		switch sentences, err := e.config.stoppedGrants(ctx, name); {
		case err != nil:
			return apierrors.NewServiceUnavailable(err.Error())
		case len(sentences) > 0:
			resource := schema.GroupResource{Group: e.config.Group, Resource: etcdkeys.Revocations}
			return apierrors.NewConflict(resource, name, errors.New(strings.Join(sentences, "; ")))
		}
		return validate(ctx, obj)
	}, options)
}

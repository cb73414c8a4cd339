// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"slices"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/utils/clock"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// Revocations is this replica's copy of the revocations.
type Revocations interface {
	// Confirm waits until the copy has every revocation that was acknowledged before the call.
	Confirm(ctx context.Context) error
	// LoginsOf returns the revoked logins that have one of the user names or credential IDs.
	LoginsOf(users, credentialIDs []string) []revocation.Login
}

// Server is the state of the server on which all grants depend.
type Server struct {
	Catalog     *cacontroller.Catalog
	Revocations Revocations
	Hold        rollback.Hold
	Clock       clock.PassiveClock
}

// View is a Server whose hold has been read.
type View struct {
	*Server
	hold rollback.Restore
}

// Current returns a view that has every revocation and hold from before the call.
func (s *Server) Current(ctx context.Context) (View, error) {
	// Confirm first, because that begins a hold if etcd has gone back in time.
	if err := s.Revocations.Confirm(ctx); err != nil {
		return View{}, err
	}
	hold, err := s.Hold.Current(ctx)
	return View{s, hold}, err
}

// Cached returns a view without reading etcd. It lacks the hold, so use it only for a grant that also passes Current.
func (s *Server) Cached() View { return View{Server: s} }

// revokedCreators returns the names of the revocations that have ended a login of the grant's creator since its approval.
func (v View) revokedCreators(g Grant, a *approval) (names []string) {
	if g.Creator == nil {
		return nil
	}
	users := []string{g.Creator.Username}
	if a != nil {
		users = a.Users
	}
	for _, login := range v.Revocations.LoginsOf(users, g.Creator.Extra[user.CredentialIDKey]) {
		// An earlier release has stored no approval, so times must do. They have whole seconds.
		wasKnown := login.RevokedAt.Before(g.Object.GetCreationTimestamp().Time)
		if a != nil {
			wasKnown = slices.Contains(a.Revocations, login.Revocation)
		}
		if !wasKnown || login.HasCredentialID {
			names = append(names, login.Revocation)
		}
	}
	return names
}

// predatesReplacement reports whether a leaked key of the server's own CA may have created the grant.
func (v View) predatesReplacement(g Grant, a *approval) bool {
	if v.Catalog.Own == nil || g.Kind == Series { // a series ends with the CA key of its certificate
		return false
	}
	ring := v.Catalog.Own()
	if ring.Replacement == "" {
		return false
	}
	if g.Kind == BootstrapToken && a == nil { // earlier releases did not annotate these
		key, found := ring.Key(ring.Replacement)
		return !found || !g.Object.GetCreationTimestamp().After(key.Certificate().NotBefore.Add(certgen.Backdate))
	}
	return g.Object.GetAnnotations()[keyring.ReplacementAnnotation] != ring.Replacement
}

func (v View) predatesRestore(g Grant, a *approval) bool {
	if a == nil || g.Kind == Series { // nothing protects the annotations of a record
		return v.hold.Covers(g.Object)
	}
	return v.hold.Exists() && a.Hold != v.hold.Revision
}

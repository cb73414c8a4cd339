// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"slices"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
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
	// ReadDisputes may be nil.
	ReadDisputes func(context.Context) (Disputes, error)

	refusals refusals
}

// View is a Server whose hold has been read.
type View struct {
	*Server
	hold     rollback.Restore
	disputes Disputes
}

// Current returns a view that has every revocation and hold from before the call.
func (s *Server) Current(ctx context.Context) (View, error) {
	// Confirm first, because that begins a hold if etcd has gone back in time.
	if err := s.Revocations.Confirm(ctx); err != nil {
		return View{}, err
	}
	hold, err := s.Hold.Current(ctx)
	return View{Server: s, hold: hold}, err
}

// Cached returns a view without reading etcd. It lacks the hold and the disputes, so use it only for a grant that also passes Current.
func (s *Server) Cached() View { return View{Server: s} }

// revokedCreators returns the names of the revocations that have ended a login of the grant's creator since its approval.
// unreadable has those that may have.
func (v View) revokedCreators(g Grant, a *approval) (names, unreadable []string) {
	if g.Creator == nil {
		return nil, nil
	}
	users := []string{g.Creator.Username}
	if a != nil {
		users = append(users, a.Users...)
	}
	for _, login := range v.Revocations.LoginsOf(users, g.Creator.Extra[user.CredentialIDKey]) {
		switch wasKnown := precedesApproval(login, g, a); {
		case a != nil && slices.Contains(a.Lifted, login.Revocation):
		case !wasKnown && login.Unreadable:
			unreadable = append(unreadable, login.Revocation)
		case !wasKnown || login.HasCredentialID:
			names = append(names, login.Revocation)
		}
	}
	return names, unreadable
}

func precedesApproval(login revocation.Login, g Grant, a *approval) bool {
	if a == nil { // an earlier release has stored no approval, so times must do; they have whole seconds
		return !login.Unreadable && login.RevokedAt.Before(g.Object.GetCreationTimestamp().Time)
	}
	return slices.Contains(a.Revocations, login.Revocation)
}

// predatesReplacement reports whether the grant is from before the server's own CA was replaced, or at least may be.
func (v View) predatesReplacement(g Grant, a *approval) (predates, certain bool) {
	if v.Catalog.Own == nil || g.Kind == Series { // a series ends with the CA key of its certificate
		return false, true
	}
	ring := v.Catalog.Own()
	if ring.Replacement == "" {
		return false, true
	}
	if g.Kind == BootstrapToken && a == nil { // earlier releases did not annotate these
		oldest := ring.Keys[0] // the replacement, unless that has been retired
		generated := oldest.Certificate().NotBefore.Add(certs.Backdate)
		return !g.Object.GetCreationTimestamp().After(generated), oldest.ID() == ring.Replacement
	}
	return g.Object.GetAnnotations()[keyring.ReplacementAnnotation] != ring.Replacement, true
}

func (v View) predatesRestore(g Grant, a *approval) bool {
	if a == nil || g.Kind == Series { // nothing protects the annotations of a record
		return v.hold.Covers(g.Object)
	}
	if v.hold.ID == "" {
		return v.hold.Exists() && (a.HoldID != "" || a.Hold != v.hold.Revision)
	}
	return a.HoldID != v.hold.ID
}

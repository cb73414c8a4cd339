// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/klog/v2"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	pollPeriod  = time.Second
	pollTimeout = 5 * time.Second
)

var (
	errEarlierAdmin = errors.New("the admin certificate is from before a restore that may have lost its revocation; " +
		"use admin.kubeconfig in the data directory")
	errLoginHeld = errors.New("the client certificate may be from before a restore, and logins are on hold; " + Remedy)
)

// Issuers tells a LoginGuard where a certificate is from.
type Issuers struct {
	// AdminRestoreID returns the Logins.ID in a certificate that has the administrator's subject.
	AdminRestoreID func(*x509.Certificate) (id string, isAdmin bool)
	// IsServerCA is for the CA of the admin certificate, and IsOwn for any CA whose key the server has.
	IsServerCA, IsOwn func(*x509.Certificate) bool
	// IsClientCA reports whether a chain leads to --client-ca-file.
	IsClientCA func(chain []*x509.Certificate) bool
	// FindRecord returns nil for a certificate without a record.
	FindRecord func(context.Context, *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error)
}

// LoginGuard refuses the client certificates whose revocation a restore may have lost.
type LoginGuard struct {
	Hold    Hold
	Issuers Issuers
	// RenewAdmin gives this replica an admin certificate for a Logins.ID, unless it has one.
	RenewAdmin func(ctx context.Context, restoreID string) error

	mu     sync.RWMutex
	cached storedLogins
}

// Open reads the hold, and renews the admin certificate. Call it before the server serves.
func (g *LoginGuard) Open(ctx context.Context) error {
	if err := g.follow(ctx); err != nil {
		return err
	}
	if logins := g.current(); logins.Held {
		klog.FromContext(ctx).Error(nil, "WARNING: Logins are on hold; "+LoginsNotice, "restoredAt", Timestamp(logins.RestoredAt))
		// Creation times have whole seconds, and must tell new records from restored ones.
		time.Sleep(min(time.Until(logins.ServingSince.Add(time.Second)), time.Second))
	}
	return nil
}

// Poll follows the changes of other replicas until ctx is done.
func (g *LoginGuard) Poll(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, pollTimeout)
		defer cancel()
		_ = g.follow(ctx) // readiness reports an outage, and RenewAdmin its own failures
	}, pollPeriod)
}

func (g *LoginGuard) follow(ctx context.Context) error {
	if err := g.Refresh(ctx); err != nil {
		return err
	}
	return g.RenewAdmin(ctx, g.current().ID)
}

// Refresh reads the hold from etcd.
func (g *LoginGuard) Refresh(ctx context.Context) error {
	stored, err := g.Hold.readLogins(ctx)
	if err == nil && stored.Held && stored.ServingSince.IsZero() {
		stored.ServingSince = time.Now().UTC().Truncate(time.Second)
		if _, err = g.Hold.writeLogins(ctx, stored); err == nil {
			stored, err = g.Hold.readLogins(ctx)
		} else if errors.Is(err, rpctypes.ErrNoSpace) { // the server must start so that space can be freed
			err = nil
		}
	}
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if stored.readAt >= g.cached.readAt { // the Monitor stops a server whose etcd has gone back
		g.cached = stored
	}
	return nil
}

func (g *LoginGuard) current() storedLogins {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.cached
}

// Held reports whether logins are on hold. The receiver may be nil.
func (g *LoginGuard) Held(ctx context.Context) (bool, error) {
	if g == nil {
		return false, nil
	}
	err := g.Refresh(ctx)
	return g.current().Held, err
}

// Check returns why a client's chain must not log in, or nil.
func (g *LoginGuard) Check(ctx context.Context, chain []*x509.Certificate) error {
	if len(chain) == 0 {
		return nil
	}
	cached := g.current()
	refusal := g.check(ctx, cached, chain)
	if refusal == nil {
		return nil
	}
	// The end of the hold applies at once, on every replica.
	readCtx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	if err := g.Refresh(readCtx); err != nil || g.current().revision == cached.revision {
		return errors.Join(refusal, err)
	}
	return g.check(ctx, g.current(), chain)
}

func (g *LoginGuard) check(ctx context.Context, logins storedLogins, chain []*x509.Certificate) error {
	if logins.ID == "" {
		return nil
	}
	restoreID, isAdmin := g.Issuers.AdminRestoreID(chain[0])
	switch isCurrent := restoreID == logins.ID; {
	case isCurrent && !logins.Held: // spares the next check of the signature
		return nil
	case isAdmin && g.Issuers.IsServerCA(chain[0]):
		if isCurrent {
			return nil
		}
		return errEarlierAdmin
	case !logins.Held:
		return nil
	case slices.ContainsFunc(chain, func(c *x509.Certificate) bool { return !isRoot(c) && g.Issuers.IsOwn(c) }):
		return g.checkRecord(ctx, logins, chain[0])
	case g.Issuers.IsClientCA(chain) && slices.ContainsFunc(chain, logins.mayPrecede):
		return errLoginHeld
	}
	return nil // a certificate that cannot be revoked here, such as a front proxy's, has lost nothing
}

// checkRecord accepts what this server has issued since the restore. The dates in a certificate cannot prove that, because they are
// backdated, and because the replaced server may have gone on issuing.
func (g *LoginGuard) checkRecord(ctx context.Context, logins storedLogins, certificate *x509.Certificate) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	record, err := g.Issuers.FindRecord(ctx, certificate)
	restore := Restore{Time: logins.ServingSince, Revision: logins.revision}
	if err != nil || record == nil || record.Spec.IssuedBy != user.APIServerUser || restore.Covers(record) {
		return errors.Join(errLoginHeld, err)
	}
	return nil
}

// mayPrecede also applies to intermediates, because a revoked one can still sign new certificates.
func (l Logins) mayPrecede(c *x509.Certificate) bool {
	return !isRoot(c) && !c.NotBefore.After(l.ServingSince)
}

// isRoot is true for a CA that cannot be revoked.
func isRoot(c *x509.Certificate) bool { return c.IsCA && bytes.Equal(c.RawSubject, c.RawIssuer) }

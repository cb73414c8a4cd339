// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
)

// checkInstalled returns a *caclient.RevokedError if the installed certificate is revoked. It remembers the revocation in the
// state file, because the server stops serving the CRL once the root CA is retired.
func (o Options) checkInstalled(ctx context.Context, group *caclient.Group, files certfiles.Set, chain, roots []*x509.Certificate) error {
	if saved := files.State(chain[0]).RevocationTime; !saved.IsZero() {
		return &caclient.RevokedError{Serial: certs.Serial(chain[0].SerialNumber), Time: saved}
	}
	err := group.CheckRevocation(ctx, chain, roots)
	if revoked, ok := errors.AsType[*caclient.RevokedError](err); ok {
		o.warnIfUnsaved(files.UpdateState(ctx, chain[0], func(state *certfiles.State) { state.RevocationTime = revoked.Time }))
	}
	return err
}

// recheckRevocation fails if the installed certificate was revoked during the wait for approval, which can take days.
func (o Options) recheckRevocation(ctx context.Context, group *caclient.Group, files certfiles.Set, installed, issued, roots []*x509.Certificate) error {
	switch err := o.checkInstalled(ctx, group, files, installed, roots); {
	case isRevoked(err):
		return fmt.Errorf("%w\nthe new certificate %s is not installed: revoke it too", err, certs.Serial(issued[0].SerialNumber))
	case err != nil && !errors.Is(err, caclient.ErrRevocationUnknown):
		return fmt.Errorf("%w\nthe new certificate is not installed yet: run the same command again", err)
	}
	return nil
}

// keyAfterRevocation returns the key to use when replacing a revoked certificate, or nil if a key must be generated. If
// NAME.key.new was created before the revocation, it is removed, because it may have leaked together with NAME.key.
func (o Options) keyAfterRevocation(ctx context.Context, files certfiles.Set, revoked *x509.Certificate, next *loadedKey) (*loadedKey, error) {
	if files.State(revoked).NextKeyIsFresh {
		return next, nil
	}
	if next != nil {
		if err := files.RemoveNextKey(ctx); err != nil {
			return nil, err
		}
		o.Report("Removed %s, which may have leaked too: deny its CSR, or revoke its certificate", next.path)
	}
	o.warnIfUnsaved(files.UpdateState(ctx, revoked, func(state *certfiles.State) { state.NextKeyIsFresh = true }))
	return nil, nil
}

func isRevoked(err error) bool {
	_, revoked := errors.AsType[*caclient.RevokedError](err)
	return revoked
}

// needsNewKey reports whether err means that the certificate is revoked or the key is compromised, so a retry needs a new key.
func needsNewKey(err error) bool {
	refusal, refused := errors.AsType[*caclient.RefusedError](err)
	compromised := refused && refusal.KeyCompromised
	return isRevoked(err) || compromised
}

// allowUnknownRevocation prints a message and returns nil if err is ErrRevocationUnknown. It returns other errors unchanged.
func (o Options) allowUnknownRevocation(err error) error {
	if errors.Is(err, caclient.ErrRevocationUnknown) {
		o.Report("Not checking whether the certificate is revoked: %v", err)
		return nil
	}
	return err
}

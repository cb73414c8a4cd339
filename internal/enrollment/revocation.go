// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"errors"

	"github.com/pinnace-io/pinnace/internal/caclient"
	"github.com/pinnace-io/pinnace/internal/certfiles"
	"github.com/pinnace-io/pinnace/internal/certid"
)

// checkInstalled returns a *caclient.RevokedError if the certificate in files is revoked. When it first sees that, it
// removes the next key, which may have leaked together with the current one.
func checkInstalled(ctx context.Context, group *caclient.Group, files certfiles.Set, chain, roots []*x509.Certificate) error {
	state := files.State(chain[0])
	if !state.RevocationTime.IsZero() {
		return &caclient.RevokedError{Serial: certid.Serial(chain[0].SerialNumber), Time: state.RevocationTime}
	}
	err := group.CheckRevocation(ctx, chain, roots)
	revoked, ok := errors.AsType[*caclient.RevokedError](err)
	if !ok {
		return err
	}
	if err := files.RemoveNextKey(ctx); err != nil {
		return err
	}
	state.RevocationTime = revoked.Time
	if err := files.SaveState(chain[0], state); err != nil {
		return err
	}
	return revoked
}

func isRevoked(err error) bool {
	_, revoked := errors.AsType[*caclient.RevokedError](err)
	return revoked
}

// allowUnknownRevocation turns a revocation check that has no answer into a message.
func (o Options) allowUnknownRevocation(err error) error {
	if errors.Is(err, caclient.ErrRevocationUnknown) {
		o.Report("Not checking whether the certificate is revoked: %v", err)
		return nil
	}
	return err
}

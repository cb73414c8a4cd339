// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"crypto/x509"
	"fmt"
	"maps"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// StoredStatus returns the status that a CA has in the API, or an empty one.
type StoredStatus func(ctx context.Context, authority string) (pkiv1alpha1.CertificateAuthorityStatus, error)

// checkFilesAtStartup gives files that changed while no server ran the same check as other changes. If the store has no
// copy of a CA, as for a root, only its status shows what signed before. Call it before the CA controller updates that.
func (s *signerLoader) checkFilesAtStartup(ctx context.Context, statusOf StoredStatus) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.starting = false
	rings, rejected, reload := map[string]keyring.Ring{}, maps.Clone(s.rejectedFiles), false
	for _, authority := range s.catalog.All() {
		name, next := authority.Name, authority.Ring.Active()
		rings[name] = authority.Ring
		if !authority.FromFiles() || next.Source == keyring.Files {
			continue
		}
		reload = true
		delete(s.fileCAs, name) // so that the reload stores the copy that was put off
		status, err := statusOf(ctx, name)
		if err != nil {
			return fmt.Errorf("reading the status of CA %q: %w", name, err)
		}
		previous := certs.CA{Chain: chainFromFiles(status), Signer: next.Signer}
		if len(previous.Chain) == 0 || previous.Equal(next.CA) {
			continue
		}
		authority.Ring.Keys = []keyring.Key{{CA: previous, Phase: keyring.Active}}
		cause := s.checkNewKey(ctx, s.config, s.current.Load(), authority, next)
		if cause == nil {
			continue
		}
		if previous.ID() != next.ID() {
			return fmt.Errorf("the files of CA %q have changed, and the server has no copy of the previous key %s: %w; "+
				"correct them, put the previous files back, or rename the authority", name, previous.ID(), cause)
		}
		// The reload finds changed files for a CA that signs with the previous certificate, and rejects them.
		rings[name] = authority.Ring
		s.fileCAs[name] = next.CA
		rejected[name] = cause
	}
	if !reload {
		return nil
	}
	s.catalog.SetSuspended(s.config, rings, s.suspended, s.withoutCRL)
	s.setRejectedFiles(ctx, rejected)
	return s.reloadCAs(ctx)
}

// chainFromFiles returns the chain of the Active key, if the CA was from files.
func chainFromFiles(status pkiv1alpha1.CertificateAuthorityStatus) []*x509.Certificate {
	for _, key := range status.Keys {
		// The status of an older server lacks the intermediates.
		chain, _, err := userfile.Certificates([]byte(key.Intermediates + key.Root))
		if err == nil && status.FromFiles && key.Phase == pkiv1alpha1.KeyActive && certs.KeyID(chain[0]) == key.ID {
			return chain
		}
	}
	return nil
}

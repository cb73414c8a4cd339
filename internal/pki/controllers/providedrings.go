// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/reloadstatus"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
)

var errOtherCA = errors.New("the data directory or a Secret holds another CA of this name; remove that, or rename the authority")

// providedRing returns the key ring of a CA from files. The store keeps a copy of an intermediate, so that its key still
// signs CRLs and accepts renewals after the files have changed, even while no server runs. It starts none for a local root.
// If changed files fail the check, the previous key keeps signing.
func (s *signerLoader) providedRing(
	ctx context.Context, authority cacontroller.Authority, files certs.CA, check func(cacontroller.Authority, keyring.Key) error,
) (loadedRing, error) {
	fresh, err := keyring.New(files.Chain, files.Signer)
	if err != nil {
		return loadedRing{}, err
	}
	needsCopy := files.IsIntermediate() || files.External() != nil
	previous, running := s.fileCAs[authority.Name]
	// Only a change counts, and not a file that this replica has yet to receive.
	changed := !running || !previous.Equal(files) || s.rejectedFiles[authority.Name] != nil
	inUse, _ := s.catalog.Get(authority.Name)
	stored, found, err := s.store.Find(ctx, authority.Name)
	if running && changed && inUse.Ring.Active().Source != keyring.Files && !inUse.Ring.Active().Equal(files) {
		authority.Ring = inUse.Ring // without a copy, only this process has the previous key
		if err := check(authority, fresh.Active()); err != nil {
			return loadedRing{Ring: inUse.Ring, rejected: err}, nil
		}
	}
	if err == nil && !found && needsCopy && !s.starting {
		first := fresh.With(keyring.Key{CA: files, Phase: keyring.Active, Source: keyring.Files})
		if err = s.store.Create(ctx, authority.Name, first); err == nil {
			stored, found, err = s.store.Find(ctx, authority.Name)
		}
	}
	if found && stored.Active().Source != keyring.Files {
		err = errOtherCA
	}
	// Earlier releases kept no copy, so being unable to start one must not stop the server.
	optional := files.External() == nil && inUse.Ring.Active().Source != keyring.Files
	switch {
	case optional && (isReadOnly(err) || errors.Is(err, errOtherCA)):
		if needsCopy && changed && !s.starting {
			klog.FromContext(ctx).Error(err, "Cannot keep a copy of an intermediate CA", "authority", authority.Name)
		}
		return loadedRing{Ring: fresh}, nil
	case err != nil:
		return loadedRing{}, fmt.Errorf("keeping a copy of it: %w", err)
	case !found:
		return loadedRing{Ring: fresh}, nil
	}
	result := loadedRing{Ring: stored, stored: true}
	authority.Ring = stored
	if changed {
		result.Ring = authority.WithFiles(files, !running, s.clock().Now())
	}
	if result.Revision != stored.Revision {
		if err := check(authority, result.Active()); err != nil {
			return loadedRing{Ring: stored, stored: true, rejected: err}, nil
		}
		result.write = func() error {
			klog.FromContext(ctx).Info("The files of a CA have changed", "authority", authority.Name, "activeKey", files.ID())
			return s.store.Update(ctx, authority.Name, result.Ring)
		}
	}
	return result, nil
}

func (s *signerLoader) fileKeyID(authority string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ca, found := s.fileCAs[authority]; found && s.rejectedFiles[authority] == nil {
		return ca.ID()
	}
	return ""
}

// fileProblem returns why the files of a CA are not in use, or nil.
func (s *signerLoader) fileProblem(authority string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.rejectedFiles[authority]; err != nil {
		return fmt.Errorf("its files have changed, but the previous key and certificate still sign: %w", err)
	}
	return nil
}

// setRejectedFiles logs each new cause, and reports the certificate files as failed reloads. The caller holds mu.
func (s *signerLoader) setRejectedFiles(ctx context.Context, rejected map[string]error) {
	for authority, err := range rejected {
		if fmt.Sprint(s.rejectedFiles[authority]) != err.Error() {
			klog.FromContext(ctx).Error(nil, "The changed files of a CA are unusable; keeping the previous key",
				"authority", authority, "cause", keyprogram.Describe(err))
		}
	}
	paths := sets.New[string]()
	for _, authority := range s.config.Authorities {
		if rejected[authority.Name] != nil {
			paths.Insert(authority.CertificateFile)
		}
	}
	for path := range paths.Union(s.rejectedPaths) {
		reloadstatus.SetRejected(path, paths.Has(path))
	}
	s.rejectedFiles, s.rejectedPaths = rejected, paths
}

// retryRejectedFiles checks them again, because a device can return and a certificate can become valid.
func (s *signerLoader) retryRejectedFiles(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.rejectedFiles) > 0 {
		err := s.reloadCAs(ctx)
		csr.GlobalMetrics().Reloaded(errors.Join(append(slices.Collect(maps.Values(s.rejectedFiles)), err)...))
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
)

var errOtherCA = errors.New("the data directory or a Secret holds another CA of this name; remove that, or rename the authority")

// providedRing returns the key ring of a CA from files. The store keeps a copy of an intermediate, so that its key still
// signs CRLs and accepts renewals after the files have changed, even while no server runs. It starts none for a local root.
func (s *signerLoader) providedRing(ctx context.Context, authority cacontroller.Authority, files certgen.CA) (loadedRing, error) {
	fresh, err := keyring.New(files.Chain, files.Signer)
	if err != nil {
		return loadedRing{}, err
	}
	needsCopy := files.IsIntermediate() || files.External() != nil
	previous, running := s.fileCAs[authority.Name]
	// Only a change counts, and not a file that this replica has yet to receive.
	changed := !running || !previous.Equal(files)
	stored, found, err := s.store.Find(ctx, authority.Name)
	if err == nil && !found && needsCopy {
		first := fresh.With(keyring.Key{CA: files, Phase: keyring.Active, Source: keyring.Files})
		if err = s.store.Create(ctx, authority.Name, first); err == nil {
			stored, found, err = s.store.Find(ctx, authority.Name)
		}
	}
	if found && stored.Active().Source != keyring.Files {
		err = errOtherCA
	}
	inUse, _ := s.catalog.Get(authority.Name)
	// Earlier releases kept no copy, so being unable to start one must not stop the server.
	optional := files.External() == nil && inUse.Ring.Active().Source != keyring.Files
	switch {
	case optional && (apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || errors.Is(err, errOtherCA)):
		if needsCopy && changed {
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
	if ca, found := s.fileCAs[authority]; found {
		return ca.ID()
	}
	return ""
}

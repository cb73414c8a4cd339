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

// providedRing returns the key ring of a CA from files. The store keeps a copy of an intermediate, so that its key still
// signs CRLs and accepts renewals after the files have changed, even while no server runs. It starts none for a local root.
func (s *signerLoader) providedRing(ctx context.Context, authority cacontroller.Authority, files certgen.CA) (loadedRing, error) {
	fresh, err := keyring.New(files.Chain, files.Signer)
	if err != nil {
		return loadedRing{}, err
	}
	needsCopy := files.IsIntermediate() || files.External() != nil
	previous, running := s.fileCAs[authority.Name]
	// Only a change counts, and not a file that this replica has yet to receive. The last change wins.
	changed := !running || !previous.Equal(files)
	var found bool
	authority.Ring, found, err = s.store.Find(ctx, authority.Name)
	unusable := apierrors.IsForbidden(err)
	if found && authority.Ring.Active().Source != keyring.Files {
		unusable, err = true, errors.New("the data directory or a Secret holds another CA of this name; remove that, or rename the authority")
	}
	switch {
	case unusable && files.External() == nil: // earlier releases kept no copy, so this must not stop the server
		if needsCopy && changed {
			klog.FromContext(ctx).Error(err, "Cannot keep a copy of an intermediate CA", "authority", authority.Name)
		}
		return loadedRing{Ring: fresh}, nil
	case err != nil:
		return loadedRing{}, fmt.Errorf("reading its stored copy: %w", err)
	case !found && !needsCopy:
		return loadedRing{Ring: fresh}, nil
	case !found:
		fresh.Keys[0].Source = keyring.Files
		return loadedRing{fresh, true, func() error { return s.store.Create(ctx, authority.Name, fresh) }}, nil
	case !changed:
		return loadedRing{Ring: authority.Ring, stored: true}, nil
	}
	next, err := authority.WithFiles(files, s.clock().Now())
	if err != nil {
		klog.FromContext(ctx).Error(err, "Ignoring the files of a CA", "authority", authority.Name)
	}
	if next.Revision == authority.Ring.Revision {
		return loadedRing{Ring: next, stored: true}, nil
	}
	return loadedRing{next, true, func() error {
		klog.FromContext(ctx).Info("The files of a CA have changed", "authority", authority.Name, "activeKey", files.ID())
		return s.store.Update(ctx, authority.Name, next)
	}}, nil
}

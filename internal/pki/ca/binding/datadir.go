// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/progress"
)

// DataDir is the ClaimStore of a standalone server. The caller must have locked the directory.
type DataDir string

func (d DataDir) pki(name string) string { return filepath.Join(string(d), datadir.PKIDir, name) }

// Load implements ClaimStore.
func (d DataDir) Load(context.Context) (Claim, error) {
	content, err := os.ReadFile(d.pki(ClaimName))
	if errors.Is(err, fs.ErrNotExist) {
		return Claim{}, nil
	} else if err != nil {
		return Claim{}, err
	}
	return ParseClaim(content), nil
}

// Swap implements ClaimStore.
func (d DataDir) Swap(_ context.Context, _, next Claim) error {
	content, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(d.pki(""), datadir.DirMode); err != nil {
		return err
	}
	return atomicfile.Write(d.pki(ClaimName), append(content, '\n'), datadir.FileMode)
}

// hasRun reports whether a server of any release has been ready in the directory.
func (d DataDir) hasRun() bool { return datadir.Exists(filepath.Join(string(d), "admin.kubeconfig")) }

// keysUsed is false for a CA that a user has provided for the first startup.
func (d DataDir) keysUsed(context.Context) (bool, error) {
	return datadir.HasCA(string(d)) && (d.hasRun() || datadir.Exists(d.pki(keyring.StateName))), nil
}

// CheckEmbedded fails if Check would refuse a new embedded database. Creating one first would get in the way of putting the lost
// one back.
func (d DataDir) CheckEmbedded(ctx context.Context) error {
	if datadir.HasDatabase(string(d)) {
		return nil
	}
	claim, err := d.Load(ctx)
	if err != nil {
		return err
	}
	used, _ := d.keysUsed(ctx) // never fails
	if _, matches := pair(claim, used || claim.Database != "", contents{}); !matches {
		return fmt.Errorf("there is no database in %s: %w", filepath.Join(string(d), datadir.EtcdDir), OtherDatabase(""))
	}
	return nil
}

func (d DataDir) authority(name string) keyring.Dir {
	if name == keyring.OwnAuthority {
		return keyring.Dir(d.pki(""))
	}
	return keyring.Dir(d.pki(filepath.Join(datadir.AuthoritiesDir, name)))
}

// forgetMissing makes way for new CAs in the place of those without a key, if the loss of keys was accepted.
func (d DataDir) forgetMissing(ctx context.Context, state *State) error {
	if state == nil || !state.claim.Accept.Keys {
		return nil
	}
	// The database may know none of them, if its loss was accepted too.
	names := slices.Concat([]string{keyring.OwnAuthority}, state.claim.Authorities, state.stored.claim().Authorities)
	var missing []string
	for _, name := range names {
		dir := d.authority(name)
		kept, err := dir.SetAsideIfKeyless(ctx, time.Now())
		if err != nil {
			return err
		}
		if len(kept) > 0 {
			progress.Logger(ctx).Info("Kept the remaining files of a CA that has lost its key", "authority", name, "files", kept)
		}
		if !dir.HasKey() {
			missing = append(missing, name)
		}
	}
	return state.ForgetMissing(ctx, missing...)
}

// PrepareRestored updates the claim in restored keys. It adds the names of the CAs that the server has had since the backup, and
// drops an acceptance, which was meant for another loss.
func (d DataDir) PrepareRestored(ctx context.Context, authorities []string) error {
	archived, err := d.Load(ctx)
	if err != nil {
		return err
	}
	next := archived
	next.Accept = Losses{}
	next.Authorities = slices.Compact(slices.Sorted(slices.Values(slices.Concat(archived.Authorities, authorities))))
	switch {
	case next.Equal(archived):
		return nil
	case next.Equal(Claim{}):
		return os.Remove(d.pki(ClaimName))
	}
	return d.Swap(ctx, archived, next)
}

// checkDatabase prepares the record for opening the server's own CA. It returns keyring.ErrConflict if another replica writes first.
func (d DataDir) checkDatabase(ctx context.Context, b *Binding) (*State, error) {
	state, err := b.Check(ctx, d.keysUsed)
	if err != nil {
		return nil, err
	}
	if state != nil && state.adopted && d.hasRun() && !state.claim.Accept.Keys && !state.Knows(keyring.OwnAuthority) {
		// The database has no CertificateAuthority objects, for example because it is from v0.1.0.
		next := state.stored.clone()
		next.Authorities[keyring.OwnAuthority] = anyKey
		if err := state.write(ctx, next); err != nil {
			return nil, err
		}
	}
	// Saving the server's own CA uses up the acceptance, so it must cover the signers' CAs too.
	return state, d.forgetMissing(ctx, state)
}

// OpenOwnCA calls open, which loads or generates the server's own CA, unless that CA or its database is lost.
func (d DataDir) OpenOwnCA(ctx context.Context, b *Binding, open func() (keyring.Ring, error)) error {
	state, err := d.checkDatabase(ctx, b)
	for errors.Is(err, keyring.ErrConflict) {
		state, err = d.checkDatabase(ctx, b)
	}
	if err != nil {
		return err
	}
	if !d.authority(keyring.OwnAuthority).HasKey() {
		if err := state.CheckKey(keyring.OwnAuthority, keyring.Ring{}); err != nil {
			return err
		}
	}
	ring, err := open()
	if err != nil {
		return err
	}
	if err := state.CheckKey(keyring.OwnAuthority, ring); err != nil {
		return err
	}
	return state.Save(ctx, map[string]keyring.Ring{keyring.OwnAuthority: ring})
}

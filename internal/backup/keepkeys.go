// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"crypto/tls"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/atomicfile"
	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// comparison describes how the CAs in the replaced data relate to those in the restored data.
type comparison struct {
	// related is true if both copies of the server's own CA have a key in common, and unrelated is true if they have
	// none. Both are false if that CA cannot be read.
	related, unrelated bool
	// current lists the CAs that are at least as new in the replaced data as in the backup, and outdated lists the others.
	current, outdated []string
}

func ringDir(dataDir, authority string) keyring.Dir {
	if authority == signers.OwnAuthority {
		return keyring.Dir(filepath.Join(dataDir, datadir.PKIDir))
	}
	return keyring.Dir(filepath.Join(dataDir, datadir.PKIDir, datadir.AuthoritiesDir, authority))
}

// authoritiesIn returns the names of the CAs in a data directory, starting with the server's own.
func authoritiesIn(dataDir string) []string {
	if !datadir.Exists(filepath.Join(dataDir, datadir.PKIDir)) {
		return nil
	}
	return append([]string{signers.OwnAuthority}, datadir.Authorities(dataDir)...)
}

// keepKeys merges the CAs of source into the restored ones.
func (k *keeper) keepKeys(ctx context.Context, source string) (c comparison, _ error) {
	for _, authority := range authoritiesIn(source) {
		own, target := authority == signers.OwnAuthority, ringDir(k.restored, authority)
		archived, found, _ := target.Load(ctx) // the server reports invalid restored files at startup
		replaced, err := ringDir(source, authority).Salvage(ctx, archived)
		switch {
		case err != nil:
			k.warnf("cannot read the replaced CA %q, so keys that it has retired may be trusted again: %v", authority, err)
			continue
		case !found && (own || c.unrelated):
			continue
		case !found:
			k.notef("Kept CA %q, which is not in the backup.", authority)
			archived = replaced
		case c.related && !replaced.IsRelated(archived): // the CA files were replaced by hand, perhaps after a key leak
			k.reportKeys(authority, archived, replaced, replaced)
			archived, found = replaced, false
		case !replaced.IsRelated(archived):
			if own || !c.unrelated {
				k.warnf("CA %q in the backup has no key in common with the one that was in %s, whose certificates are no longer trusted", authority, source)
			}
			c.unrelated = c.unrelated || own
			continue
		}
		c.related = c.related || own
		newer, older, isCurrent := replaced, archived, !archived.IsAhead(replaced)
		if !isCurrent {
			newer, older = archived, replaced
		}
		merged, err := newer.Merged(older)
		if err != nil {
			return c, err
		}
		k.reportKeys(authority, archived, replaced, merged)
		if isCurrent {
			c.current = append(c.current, authority)
		} else {
			c.outdated = append(c.outdated, authority)
		}
		// Copy the certificates before saving the key ring. After a crash, a saved ring could count as newer and skip this
		// step.
		if own && isCurrent {
			err = k.keepServerCertificates(source, merged)
		}
		if err == nil && (!found || !sameRing(merged, archived)) {
			err = target.Save(ctx, merged)
		}
		if err != nil {
			return c, err
		}
	}
	for _, authority := range datadir.Authorities(k.restored) {
		if c.related && !slices.Contains(datadir.Authorities(source), authority) {
			k.warnf("CA %q is back with the keys in the backup. If it was removed on purpose, remove its directory again", authority)
		}
	}
	return c, nil
}

func sameRing(a, b keyring.Ring) bool {
	return a.Revision == b.Revision && slices.Equal(a.Former, b.Former) && slices.EqualFunc(a.Keys, b.Keys, func(a, b keyring.Key) bool {
		return a.Phase == b.Phase && a.Certificate().Equal(b.Certificate())
	})
}

func (k *keeper) reportKeys(authority string, archived, replaced, merged keyring.Ring) {
	if ids := keysOnlyIn(archived, merged); ids != "" {
		k.notef("CA %q no longer trusts the backup's key %s. If it has not leaked and you need it, restore into a new --data-dir.", authority, ids)
	}
	if ids := keysOnlyIn(merged, archived); ids != "" {
		k.notef("CA %q keeps the newer key %s.", authority, ids)
	}
	if ids := keysOnlyIn(replaced, merged); ids != "" {
		k.warnf("CA %q no longer trusts key %s, because the backup has retired or replaced its keys since", authority, ids)
	}
}

func keysOnlyIn(ring, other keyring.Ring) string {
	var ids []string
	for _, key := range ring.Keys {
		if !slices.ContainsFunc(other.Keys, func(o keyring.Key) bool { return o.ID() == key.ID() }) {
			ids = append(ids, key.ID())
		}
	}
	return strings.Join(ids, ", ")
}

// keepServerCertificates replaces the archive's serving and admin keys with those of source, because the archived ones may
// have leaked or been revoked since. The server regenerates any that source lacks.
func (k *keeper) keepServerCertificates(source string, ring keyring.Ring) error {
	from, to := filepath.Join(source, datadir.PKIDir), filepath.Join(k.restored, datadir.PKIDir)
	for _, name := range []string{"serving", "admin"} {
		for _, file := range []string{name + ".crt", name + ".key"} {
			if err := os.Remove(filepath.Join(to, file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		certificate, _ := os.ReadFile(filepath.Join(from, name+".crt"))
		key, _ := os.ReadFile(filepath.Join(from, name+".key"))
		pair, err := tls.X509KeyPair(certificate, key)
		signed := func(ca keyring.Key) bool { return pair.Leaf.CheckSignatureFrom(ca.Certificate()) == nil }
		if err != nil || !slices.ContainsFunc(ring.Keys, signed) || datadir.Exists(filepath.Join(from, name+".revoked")) {
			continue
		}
		if err := atomicfile.Write(filepath.Join(to, name+".key"), key, datadir.FileMode); err != nil {
			return err
		}
		if err := atomicfile.Write(filepath.Join(to, name+".crt"), certificate, datadir.FileMode); err != nil {
			return err
		}
	}
	return datadir.Sync(to)
}

// isOtherServer reports whether two data directories have CAs without a key in common.
func isOtherServer(ctx context.Context, a, b string) bool {
	first, foundFirst, _ := ringDir(a, signers.OwnAuthority).Load(ctx)
	second, foundSecond, _ := ringDir(b, signers.OwnAuthority).Load(ctx)
	return foundFirst && foundSecond && !first.IsRelated(second)
}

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

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// caComparison describes how the CAs in the replaced data relate to those in the restored data.
type caComparison struct {
	// related is true if the server's own CA has a key in common between the replaced and the restored data, and unrelated is
	// true if it has none. Both are false if that CA cannot be read.
	related, unrelated bool
	// These are CA names. A CA is outdated if the backup has a newer version than the replaced data, and current otherwise.
	current, outdated []string
}

func ringDir(dataDir, authority string) keyring.Dir {
	if authority == keyring.OwnAuthority {
		return keyring.Dir(filepath.Join(dataDir, datadir.PKIDir))
	}
	return keyring.Dir(filepath.Join(dataDir, datadir.PKIDir, datadir.AuthoritiesDir, authority))
}

func authoritiesIn(dataDir string) []string {
	if !datadir.Exists(filepath.Join(dataDir, datadir.PKIDir)) {
		return nil
	}
	return append([]string{keyring.OwnAuthority}, datadir.Authorities(dataDir)...)
}

// keepKeys merges the CA keys in sourceDataDir into the restored data.
func (m *trustMerger) keepKeys(ctx context.Context, sourceDataDir string) (c caComparison, _ error) {
	for _, authority := range authoritiesIn(sourceDataDir) {
		own, target := authority == keyring.OwnAuthority, ringDir(m.restored, authority)
		archived, found, _ := target.Load(ctx) // ignore the error: the server reports invalid files at startup
		replaced, err := ringDir(sourceDataDir, authority).Salvage(ctx, archived)
		switch {
		case err != nil:
			m.warnf("cannot read the replaced CA %q, so keys that it has retired may be trusted again: %v", authority, err)
			continue
		case !found && (own || c.unrelated):
			continue
		case !found:
			m.notef("Kept CA %q, which is not in the backup.", authority)
			archived = replaced
		case c.related && !replaced.IsRelated(archived): // the CA files were replaced by hand, perhaps after a key leak
			m.reportKeys(authority, archived, replaced, replaced)
			archived, found = replaced, false
		case !replaced.IsRelated(archived):
			if own || !c.unrelated {
				m.warnf("CA %q in the backup has no key in common with the one that was in %s, whose certificates are no longer trusted", authority, sourceDataDir)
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
		m.reportKeys(authority, archived, replaced, merged)
		if isCurrent {
			c.current = append(c.current, authority)
		} else {
			c.outdated = append(c.outdated, authority)
		}
		// Copy the certificates before saving the key ring. In the opposite order, a retry after a crash could treat the saved
		// key ring as newer and never copy the certificates.
		if own && isCurrent {
			err = m.keepServerCertificates(sourceDataDir, merged)
		}
		if err == nil && (!found || !sameRing(merged, archived)) {
			err = target.Save(ctx, merged)
		}
		if err != nil {
			return c, err
		}
	}
	for _, authority := range datadir.Authorities(m.restored) {
		if c.related && !slices.Contains(datadir.Authorities(sourceDataDir), authority) {
			m.warnf("CA %q is back with the keys in the backup. If it was removed on purpose, remove its directory again", authority)
		}
	}
	return c, nil
}

// keepAuthorityNames ensures that the server misses a lost CA that is newer than the backup, instead of generating it again.
func (m *trustMerger) keepAuthorityNames(ctx context.Context, sourceDataDir string, cas caComparison) error {
	var replaced binding.Claim
	if !cas.unrelated {
		replaced, _ = binding.DataDir(sourceDataDir).Load(ctx) // damaged data must not prevent a restore
	}
	return binding.DataDir(m.restored).PrepareRestored(ctx, replaced.Authorities)
}

func sameRing(a, b keyring.Ring) bool {
	return a.Revision == b.Revision && slices.Equal(a.Former, b.Former) && slices.EqualFunc(a.Keys, b.Keys, func(a, b keyring.Key) bool {
		return a.Phase == b.Phase && a.Certificate().Equal(b.Certificate())
	})
}

func (m *trustMerger) reportKeys(authority string, archived, replaced, merged keyring.Ring) {
	if ids := archived.KeysNotIn(merged); ids != "" {
		m.notef("CA %q no longer trusts the backup's key %s. If it has not leaked and you need it, restore into a new --data-dir.", authority, ids)
	}
	if ids := merged.KeysNotIn(archived); ids != "" {
		m.notef("CA %q keeps the newer key %s.", authority, ids)
	}
	if ids := replaced.KeysNotIn(merged); ids != "" {
		m.warnf("CA %q no longer trusts key %s, because the backup has retired or replaced its keys since", authority, ids)
	}
}

// keepServerCertificates replaces the restored serving and admin key pairs with those in sourceDataDir. The pairs in the archive
// may have leaked or been revoked since the backup. If sourceDataDir lacks a pair, the server regenerates it.
func (m *trustMerger) keepServerCertificates(sourceDataDir string, ring keyring.Ring) error {
	from, to := filepath.Join(sourceDataDir, datadir.PKIDir), filepath.Join(m.restored, datadir.PKIDir)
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

// isOtherServer reports whether two data directories belong to different servers, that is, their CAs share no key.
func isOtherServer(ctx context.Context, a, b string) bool {
	first, foundFirst, _ := ringDir(a, keyring.OwnAuthority).Load(ctx)
	second, foundSecond, _ := ringDir(b, keyring.OwnAuthority).Load(ctx)
	return foundFirst && foundSecond && !first.IsRelated(second)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// CarriedOver reports which revocations, IssuedCertificates and CA keys a restore carried over from the data that it replaced.
type CarriedOver struct {
	// Notes describe what was carried over. Warnings describe what could not be carried over.
	Notes, Warnings []string
}

func describeKept(revoked, recorded int) string {
	counted := func(n int, noun string) string {
		if n != 1 {
			noun += "s"
		}
		return fmt.Sprintf("%d %s", n, noun)
	}
	return counted(revoked, "revocation") + ", " + counted(recorded, "certificate record")
}

// trustMerger copies revocations, IssuedCertificates and CA keys from the replaced data into the restored data. It runs before
// the restored data is moved into place, so that no server starts without them. It is safe to run again after a crash.
type trustMerger struct {
	restored string
	backup   stagedBackup
	// revivesRenewals is true if the backup has the record of a certificate that could not renew itself before the restore.
	revivesRenewals bool
	CarriedOver
}

func (m *trustMerger) notef(format string, args ...any) {
	m.Notes = append(m.Notes, fmt.Sprintf(format, args...))
}

func (m *trustMerger) warnf(format string, args ...any) {
	m.Warnings = append(m.Warnings, fmt.Sprintf(format, args...))
}

// keepTrust ensures that a restore does not undo a certificate revocation, a CA key retirement or the end of a token.
// The caller must have locked dataDir. Unreadable data in dataDir causes only a warning, because damaged data is a common
// reason to restore.
func keepTrust(ctx context.Context, dataDir, restored string) (CarriedOver, error) {
	m := &trustMerger{restored: restored}
	restoresKeys, restoresDatabase := datadir.Exists(filepath.Join(restored, datadir.PKIDir)), datadir.HasDatabase(restored)
	if restoresDatabase {
		var err error
		if m.backup, err = readStaged(filepath.Join(restored, datadir.EtcdDir)); err != nil {
			return CarriedOver{}, fmt.Errorf("reading the restored database: %w", err)
		}
	}
	needKeys, needDatabase := restoresKeys, restoresDatabase
	var current string // dataDir, if it has all revocations
	// Also search the directories that earlier restores moved aside, because dataDir may be incomplete or from another server.
	for _, source := range slices.Concat([]string{dataDir}, replacedDirs(dataDir)) {
		var cas caComparison
		var err error
		if needKeys {
			cas, err = m.keepKeys(ctx, source)
			needKeys = !cas.related
		} else if !restoresKeys {
			cas.current = authoritiesIn(source)
		}
		if err == nil && needDatabase && datadir.HasDatabase(source) {
			var complete bool
			complete, err = m.keepObjects(source, cas)
			needDatabase = !complete
		}
		if err != nil {
			return CarriedOver{}, fmt.Errorf("keeping the revocations and CA keys of %s: %w", source, err)
		}
		if source == dataDir && restoresKeys {
			if err := m.keepAuthorityNames(ctx, source, cas); err != nil {
				return CarriedOver{}, fmt.Errorf("keeping the names of the CAs in %s: %w", source, err)
			}
		}
		// Warn now, even though a later iteration may find keys that an earlier restore moved aside. Those keys may be outdated.
		if source == dataDir && !m.backup.Final {
			m.warnAboutLosses(needKeys, needDatabase)
		}
		if source == dataDir && !needDatabase {
			current = dataDir
		}
	}
	if restoresDatabase {
		what := rollback.RestoredDatabase
		if restoresKeys {
			what = rollback.RestoredWithKeys
		}
		if err := m.withdrawCredentials(current, what); err != nil {
			return CarriedOver{}, fmt.Errorf("withdrawing the tokens and self-renewals of the backup: %w", err)
		}
	}
	return m.CarriedOver, context.Cause(ctx)
}

func (m *trustMerger) warnAboutLosses(keys, database bool) {
	if keys {
		m.warnf(`CA keys that were retired or replaced after the backup may be trusted again, and newer keys may be missing, because no ` +
			`readable data of this server was replaced. Check "pinnace ca list", and retire or replace those keys again`)
	}
	if database {
		m.warnf(`certificates that were revoked after the backup may be valid again, because no complete database of this server ` +
			`was replaced. Revoke them again. Machines that enrolled or changed their key after the backup need a new token. ` +
			`RBAC is rolled back too, so repeat any removal of access`)
	}
}

// replacedDirs returns the directories into which earlier restores moved the old data, newest first.
func replacedDirs(dataDir string) (dirs []string) {
	entries, _ := os.ReadDir(dataDir)
	for _, entry := range slices.Backward(entries) {
		if entry.IsDir() && strings.HasPrefix(entry.Name(), replacedPrefix) {
			dirs = append(dirs, filepath.Join(dataDir, entry.Name()))
		}
	}
	return dirs
}

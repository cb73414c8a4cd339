// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func lineageFixture(release string) string { return filepath.Join("testdata", release, "lineage.zip") }

// recordLineage archives a data directory that was lost, and restored from the second of three backups. It has a hold.
// own.tar.gz is a backup of its new lineage.
func recordLineage(t *testing.T) {
	t.Helper()
	r := newGrantRecorder(t, `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
  authorities: [{name: web}], signers: [{signerName: example.com/web, authority: web, maxDuration: 438000h}]}`)
	r.writeLongLivedCA(t, serverPKI)
	s := startGrantServer(t, r)
	for _, name := range []string{"acme-resumed", "acme-withdrawn-early", "acme-withdrawn-late", "acme-withdrawn-here"} {
		s.createAccount(t, name, webSignerFlag)
	}
	s.run(t, "backup", "earlier.tar.gz", "--data-dir=data")
	s.run(t, "acme", "withdraw", s.id(t, "acme-withdrawn-early"))
	restored := filepath.Join(t.TempDir(), "backup.tar.gz")
	s.run(t, "backup", restored, "--data-dir=data")
	s.run(t, "acme", "withdraw", s.id(t, "acme-withdrawn-late"))
	s.createAccount(t, "acme-created-late", webSignerFlag)
	s.run(t, "backup", "later.tar.gz", "--data-dir=data")
	s.stop(t)

	require.NoError(t, os.RemoveAll(filepath.Join(r.dir, "data")))
	r.run(t, "restore", restored, "--data-dir=data")
	s = startGrantServer(t, r)
	s.run(t, "acme", "resume", s.id(t, "acme-resumed"))
	s.run(t, "backup", "own.tar.gz", "--data-dir=data")
	s.run(t, "acme", "withdraw", s.id(t, "acme-withdrawn-here"))
	s.stop(t)
	pack(t, lineageFixture(*recordRelease), r.dir)
}

// Markers prove each withdrawal and creation. v0.6.0 has only a baseline, which proves the withdrawal in this database. It cannot
// rule out that a backup is from a copy, so other differences are disputed. Only the ID of the hold says which one was lifted.
func TestReleasedLineage(t *testing.T) {
	const held = "Suspended (Restored)"
	const disputed = "Suspended (Disputed)"
	eachRelease(t, releasesWithLineages, func(t *testing.T, release string) {
		withdrawn, created := disputed, disputed
		if releasesWithMarkers.includes(t, release) {
			withdrawn, created = "", held
		}
		for name, test := range map[string]struct{ archive, resumed, withdrawnEarly, withdrawnLate, createdLate string }{
			"no restore":           {resumed: active, withdrawnLate: held},
			"an earlier backup":    {archive: "earlier.tar.gz", resumed: held, withdrawnEarly: withdrawn, withdrawnLate: held},
			"a later backup":       {archive: "later.tar.gz", resumed: held, withdrawnLate: withdrawn, createdLate: created},
			"the lineage's backup": {archive: "own.tar.gz", resumed: held, withdrawnLate: held},
		} {
			t.Run(name, func(t *testing.T) {
				r := &recorder{dir: unpack(t, lineageFixture(release)), program: ts.Binary(t)}
				if test.archive != "" {
					r.run(t, "restore", test.archive, "--data-dir=data", "--overwrite")
				}
				r.extendExpiration(t, "acmecredentials")
				s := startGrantServer(t, r)
				want := map[string]string{
					"acme-resumed": test.resumed, "acme-withdrawn-late": test.withdrawnLate, "acme-created-late": test.createdLate,
					"acme-withdrawn-early": test.withdrawnEarly, "acme-withdrawn-here": "",
				}
				duringHold, afterHold := maps.Clone(want), maps.Clone(want)
				for grant, state := range want {
					switch state {
					case disputed:
						duringHold[grant] = held // only the first reason is compared
					case held:
						afterHold[grant] = active
					}
				}
				s.wantStates(t, duringHold)
				s.run(t, "certificate", "resume-renewals")
				s.wantStates(t, afterHold)
			})
		}
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

func TestMergedLogins(t *testing.T) {
	t.Parallel()
	day := func(n int) time.Time { return time.Date(2027, time.January, n, 0, 0, 0, 0, time.UTC) }
	first, second := rollback.Logins{ID: "first", RestoredAt: day(2)}, rollback.Logins{ID: "second", RestoredAt: day(4), Held: true}
	newHold := rollback.Logins{ID: "new", RestoredAt: day(9), Held: true}
	bump := day(2).UnixMicro()
	backupOf := func(n int) stagedBackup { return stagedBackup{CreatedAt: day(n), Revision: 10} }
	for name, test := range map[string]struct {
		loginStates
		want rollback.Logins
	}{
		"lost database":          {loginStates{backup: backupOf(1)}, newHold},
		"own database":           {loginStates{backup: backupOf(1), storedRevision: 10}, rollback.Logins{}},
		"earlier copy":           {loginStates{backup: backupOf(1), storedRevision: 9}, newHold},
		"backup before the loss": {loginStates{backup: backupOf(1), stored: first, storedRevision: 20}, first},
		"backup after the loss":  {loginStates{backup: backupOf(3), archived: first, stored: first, storedRevision: 20}, first},
		"between two losses":     {loginStates{backup: backupOf(3), archived: first, stored: second, storedRevision: 20}, second},
		"over a rehearsal":       {loginStates{backup: backupOf(3), stored: first, storedRevision: 20}, newHold},
		"copy before a loss":     {loginStates{backup: backupOf(3), archived: first, storedRevision: 20}, newHold},
		"snapshot without time":  {loginStates{archived: second, stored: first, storedRevision: 20}, newHold},
		"over a moved copy":      {loginStates{backup: backupOf(3), storedRevision: bump + 5, lastBump: bump}, newHold},
		"before a restore":       {loginStates{backup: backupOf(1), storedRevision: bump + 5, lastBump: bump}, rollback.Logins{}},
		"after a restore":        {loginStates{backup: stagedBackup{CreatedAt: day(3), Revision: bump}, storedRevision: bump + 5, lastBump: bump}, rollback.Logins{}},
		"snapshot over a drill":  {loginStates{backup: stagedBackup{Revision: 10}, stored: first, storedRevision: bump + 5, lastBump: bump}, newHold},
		"final":                  {loginStates{backup: stagedBackup{Final: true}, archived: first, stored: second}, first},
	} {
		got := test.merged(day(9))
		if got.RestoredAt.Equal(day(9)) && got.ID != "" {
			got.ID = newHold.ID // it is random
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

func backupAt(lineage string, revision int64, created time.Time, objects map[string][]byte) baseline {
	return baseline{Lineage: lineage}.ofBackup(revision, created, objects)
}

func TestMergeGrants(t *testing.T) {
	t.Parallel()
	object := func(uid, spec, approval string) string {
		return fmt.Sprintf(`{"metadata": {"uid": %q, "annotations": {"approval": %q}}, "spec": {%s}}`, uid, approval, spec)
	}
	var (
		original, lifted, recreated = object("1", "", ""), object("1", "", "lifted"), object("2", "", "")
		renamed, rekeyed            = object("1", `"names": ["a"]`, ""), object("1", `"publicKey": "a"`, "")
		deactivated                 = object("1", `"deactivated": true`, "")
		noon                        = time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)
		hold                        = rollback.Timestamp(noon.Add(2 * time.Hour))
	)
	objects := func(value string) map[string][]byte {
		if value == "" {
			return nil
		}
		return map[string][]byte{"web": []byte(value)}
	}
	// The database has lost its data, and was restored from a backup at revision 100 and at noon.
	later := backupAt("", 200, noon.Add(time.Hour), nil)
	earlier := backupAt("", 50, noon.Add(-time.Hour), nil)
	wrongClock := backupAt("", 200, noon.Add(-time.Hour), nil)
	sinceLoss := backupAt("new", 300, noon.Add(3*time.Hour), nil)
	// The same backup was also restored on another host, which has bumped its revision.
	ofOtherCopy := backupAt("other", 9000, noon.Add(time.Hour), nil)
	// The backup's database had itself been restored, from a backup at revision 20.
	ancestor := Position{Lineage: "ancestor", Revision: 20, Time: noon.Add(-5 * time.Hour)}
	beforeFork := backupAt("ancestor", 10, noon.Add(-6*time.Hour), nil)
	afterFork := backupAt("ancestor", 30, noon.Add(-4*time.Hour), nil)
	type result struct {
		Value        string
		Held, Warned bool
	}
	for name, test := range map[string]struct {
		backup                 baseline
		base, archived, stored string
		// byEarlierRelease is true if that restore has left no baseline.
		byEarlierRelease bool
		want             result
	}{
		"withdrawn in a later archive":     {backup: later, base: original, stored: lifted},
		"withdrawn there, changed here":    {backup: later, base: original, stored: renamed},
		"changed there, withdrawn here":    {backup: later, base: original, archived: renamed},
		"withdrawn there, recreated here":  {backup: later, base: original, stored: recreated, want: result{Value: recreated}},
		"recreated there, withdrawn here":  {backup: later, base: original, archived: recreated, want: result{recreated, true, true}},
		"created in a later archive":       {backup: later, archived: original, want: result{Value: original, Held: true}},
		"created since the restore":        {backup: later, stored: original, want: result{Value: original}},
		"changed there, resumed here":      {backup: later, base: original, archived: renamed, stored: lifted, want: result{Value: renamed, Held: true}},
		"changed on both sides":            {backup: later, base: original, archived: renamed, stored: rekeyed, want: result{rekeyed, true, true}},
		"deactivated there, changed here":  {backup: later, base: original, archived: deactivated, stored: rekeyed, want: result{Value: deactivated, Held: true}},
		"changed there, deactivated here":  {backup: later, base: original, archived: rekeyed, stored: deactivated, want: result{Value: deactivated}},
		"only in an earlier archive":       {backup: earlier, archived: original},
		"not yet in an earlier archive":    {backup: earlier, base: original, stored: original, want: result{Value: original}},
		"created and withdrawn since":      {backup: sinceLoss, archived: original},
		"in doubt, only in the archive":    {backup: wrongClock, archived: original, want: result{original, true, true}},
		"in doubt, only in the database":   {backup: wrongClock, base: original, stored: original, want: result{original, true, true}},
		"in doubt, withdrawn here":         {backup: wrongClock, base: original, archived: original},
		"from before a hold of v0.5.0":     {backup: later, byEarlierRelease: true, stored: original, want: result{original, true, true}},
		"from after it, and withdrawn now": {backup: baseline{Lineage: hold}, byEarlierRelease: true, archived: original},
		"from the old host, after that hold": {
			backup: backupAt("", 200, noon.Add(3*time.Hour), nil), byEarlierRelease: true, archived: original, want: result{original, true, true},
		},
		"only in an ancestor, before it was copied": {backup: beforeFork, archived: original},
		"only in an ancestor, after it was copied":  {backup: afterFork, archived: original, want: result{original, true, true}},
		"only in another copy":                      {backup: ofOtherCopy, archived: original, want: result{original, true, true}},
		"missing from another copy":                 {backup: ofOtherCopy, base: original, stored: original, want: result{original, true, true}},
	} {
		s := grantStates{archived: objects(test.archived), stored: objects(test.stored), backup: test.backup, lastHold: hold, complete: true}
		if !test.byEarlierRelease {
			s.base = baseline{
				Lineage: "new", History: []Position{{Revision: 100, Time: noon}, ancestor},
				Versions: versionsOf(objects(test.base)), Hold: hold,
			}
		}
		merged := mergeGrants(s, noon.Add(4*time.Hour))
		got := result{Value: string(merged.objects["web"]), Held: merged.hold != "", Warned: len(merged.Warnings) > 0}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// The backup of a restored server has a higher revision than any of the original's, but has not seen their changes.
func TestMergeGrantsAfterRestoringACopy(t *testing.T) {
	t.Parallel()
	noon := time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)
	withdrawn := map[string][]byte{"a": []byte(`{"metadata": {"uid": "a"}}`)}
	created := map[string][]byte{"b": []byte(`{"metadata": {"uid": "b"}}`)}
	first := mergeGrants(grantStates{
		archived: withdrawn, backup: backupAt("copy", 9000, noon, withdrawn),
	}, noon)
	second := mergeGrants(grantStates{
		archived: created, backup: backupAt("", 200, noon.Add(-time.Hour), created),
		stored: first.objects, base: first.base, lastHold: first.hold, complete: true,
	}, noon)
	if len(second.objects) != 2 || second.hold == "" || len(second.Warnings) != 1 || !strings.HasSuffix(second.Warnings[0], "a, b") {
		t.Errorf("got the objects %q, the hold %q and the warnings %q; want both kept, held and named", second.objects, second.hold, second.Warnings)
	}
}

// The objects of v0.6.0 have no markers, so only the order of the backups decides.
func TestMergeGrantsOfAnEarlierBackupWithoutMarkers(t *testing.T) {
	t.Parallel()
	noon := time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)
	at := func(hours time.Duration) time.Time { return noon.Add(hours * time.Hour) }
	object := map[string][]byte{"a": []byte(`{"metadata": {"uid": "a", "creationTimestamp": "2030-01-01T12:30:00Z"}}`)}
	restore := func(d mergedGrants, backup baseline, archived map[string][]byte) mergedGrants {
		return mergeGrants(grantStates{
			archived: archived, backup: backup, stored: d.objects, revision: 100, base: d.base, lastHold: d.base.Hold, complete: true,
		}, at(9))
	}

	copied := restore(mergedGrants{}, backupAt("", 200, at(2), nil), nil)
	if got := restore(copied, backupAt("", 50, at(1), object), object); len(got.objects) != 0 || got.hold != "" {
		t.Errorf("a copy got the objects %q and the hold %q, want the withdrawal to stay", got.objects, got.hold)
	}

	moved := mergeGrants(grantStates{backup: backupAt("", 10, at(0), nil)}, at(2))
	own := moved.base.ofBackup(90, at(3), nil)
	moved = restore(moved, backupAt("", 20, at(1), object), object)
	if got := restore(moved, own, nil); len(got.objects) != 1 || got.hold != "" {
		t.Errorf("a moved server got the objects %q and the hold %q, want its object and no hold", got.objects, got.hold)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
)

// modelDatabase has what a restore reads of a database, and what only the model knows.
type modelDatabase struct {
	objects   map[string][]byte
	revisions map[string]revisions
	revision  int64
	base      baseline
	hold      string
	// withdrawn has every credential that this database, or one that it descends from, has withdrawn.
	withdrawn sets.Set[string]
}

func newModelDatabase() *modelDatabase {
	return &modelDatabase{objects: map[string][]byte{}, revisions: map[string]revisions{}, revision: 1, withdrawn: sets.New[string]()}
}

func (d *modelDatabase) clone() *modelDatabase {
	c := *d
	c.objects = maps.Clone(d.objects)
	c.revisions = maps.Clone(d.revisions)
	c.withdrawn = d.withdrawn.Clone()
	return &c
}

func (d *modelDatabase) create(name string, value []byte) {
	d.revision++
	d.objects[name] = value
	d.revisions[name] = revisions{d.revision, d.revision}
}

func (d *modelDatabase) remove(name string) {
	d.revision++
	delete(d.objects, name)
	delete(d.revisions, name)
}

// restore returns a description of what the merge got wrong, or "". The base of an archive describes the backup.
func (d *modelDatabase) restore(archive *modelDatabase, complete, hasCopies bool, now time.Time) string {
	merged := mergeGrants(grantStates{
		archived: archive.objects, backup: archive.base,
		stored: d.objects, revision: d.revision, revisions: d.revisions, base: d.base, lastHold: d.hold, complete: complete,
	}, now)
	d.withdrawn = d.withdrawn.Union(archive.withdrawn)
	d.base = merged.base
	d.hold = merged.base.Hold
	d.revision++
	for _, name := range sets.List(sets.KeySet(d.objects).Union(sets.KeySet(archive.objects))) {
		switch kept := merged.objects[name] != nil; {
		case kept && d.withdrawn.Has(name) && merged.hold == "":
			return name + " was withdrawn, and works again"
		case !kept && !d.withdrawn.Has(name) && !hasCopies:
			return name + " is lost"
		case !kept, d.withdrawn.Has(name): // an administrator repeats withdrawals during a hold
			d.remove(name)
		case d.objects[name] == nil:
			d.create(name, merged.objects[name])
		}
	}
	return ""
}

// What either side has withdrawn never works again without a hold. Unless a database was copied, nothing else is lost.
func TestRestoresAgainstAModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2000) {
		random, hasCopies := rand.New(rand.NewPCG(seed, 0)), seed%2 == 0
		databases := []*modelDatabase{newModelDatabase(), newModelDatabase()}
		var archives []*modelDatabase
		var steps []string
		for step := range 30 {
			now := time.Date(2030, time.January, 1, 0, step, 0, 0, time.UTC)
			host := 0
			if hasCopies {
				host = random.IntN(len(databases))
			}
			d := databases[host]
			var action, problem string
			switch choice := random.IntN(10); {
			case choice < 2:
				name := fmt.Sprint("c", step)
				action = "create " + name
				d.create(name, fmt.Appendf(nil, `{"metadata": {"uid": %q, "creationTimestamp": %q}}`, name, now.Format(time.RFC3339)))
			case choice < 4 && len(d.objects) > 0:
				name := sets.List(sets.KeySet(d.objects))[random.IntN(len(d.objects))]
				action = "withdraw " + name
				d.remove(name)
				d.withdrawn.Insert(name)
			case choice < 6 || len(archives) == 0:
				action = fmt.Sprint("back up to ", len(archives))
				d.revision += random.Int64N(5) // other writes
				archive := d.clone()
				archive.base = d.base.ofBackup(d.revision, now, d.objects)
				archives = append(archives, archive)
			case choice == 6 && hasCopies:
				action = "copy to the other host"
				databases[1-host] = d.clone()
			default:
				archive, complete := random.IntN(len(archives)), choice != 7
				action = fmt.Sprintf("restore %d, with the data: %t", archive, complete)
				if !complete {
					*d = *newModelDatabase()
				}
				problem = d.restore(archives[archive], complete, hasCopies, now)
			}
			steps = append(steps, fmt.Sprintf("host %d: %s", host, action))
			if problem != "" {
				t.Fatalf("seed %d: %s after:\n%s", seed, problem, strings.Join(steps, "\n"))
			}
		}
	}
}

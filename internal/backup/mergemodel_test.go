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

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// modelDatabase has what a restore reads of a database or an archive, and what only the model knows.
type modelDatabase struct {
	entries map[string][]byte
	// The base of an archive describes the backup.
	base     baseline
	revision int64
	// created and withdrawn have what happened in this database, and in all that it descends from.
	created, withdrawn sets.Set[string]
}

func newModelDatabase() modelDatabase {
	return modelDatabase{entries: map[string][]byte{}, created: sets.New[string](), withdrawn: sets.New[string]()}
}

func (d modelDatabase) clone() modelDatabase {
	d.entries = maps.Clone(d.entries)
	d.created = d.created.Clone()
	d.withdrawn = d.withdrawn.Clone()
	return d
}

func (d modelDatabase) credentials() []string {
	names := sets.New[string]()
	for key := range d.entries {
		if name, found := strings.CutPrefix(key, credentialKey); found {
			names.Insert(name)
		}
	}
	return sets.List(names)
}

func (d *modelDatabase) create(name string, encrypted bool) {
	value := fmt.Sprintf(`{"metadata": {"uid": %q}}`, name)
	if encrypted {
		value = "k8s:enc:" + name
	}
	d.entries[credentialKey+name] = []byte(value)
	d.entries[rollback.MarkerKey(credentialKey+name, name)] = []byte(rollback.MarkerValue)
	d.created.Insert(name)
}

func (d *modelDatabase) restore(archive modelDatabase, complete bool, now time.Time) {
	merged := mergeGrants(grantStates{
		archived: archive.entries, backup: archive.base,
		stored: d.entries, revision: d.revision, base: d.base, lastHold: d.base.Hold, complete: complete,
	}, now)
	d.entries = merged.objects
	d.base = merged.base
	d.created = d.created.Union(archive.created)
	d.withdrawn = d.withdrawn.Union(archive.withdrawn)
}

// After a restore, a database has exactly the credentials that either side has created and neither has withdrawn.
func TestRestoresAgainstAModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		hosts := []modelDatabase{newModelDatabase(), newModelDatabase()}
		var archives []modelDatabase
		var steps []string
		for step := range 30 {
			now := time.Date(2030, time.January, 1, 0, step, 0, 0, time.UTC)
			host := random.IntN(len(hosts))
			d := &hosts[host]
			d.revision += 1 + random.Int64N(5)
			var action string
			switch choice, names := random.IntN(10), d.credentials(); {
			case choice < 2:
				name := fmt.Sprint("c", step)
				action = "create " + name
				d.create(name, seed%2 == 0)
			case choice < 4 && len(names) > 0:
				name := names[random.IntN(len(names))]
				action = "withdraw " + name
				delete(d.entries, credentialKey+name)
				d.withdrawn.Insert(name)
			case choice < 6 || len(archives) == 0:
				action = fmt.Sprint("back up to ", len(archives))
				archive := d.clone()
				archive.base = d.base.ofBackup(d.revision, now, d.entries)
				archives = append(archives, archive)
			case choice == 6:
				action = "copy to the other host"
				hosts[1-host] = d.clone()
			default:
				archive, complete := random.IntN(len(archives)), choice != 7
				action = fmt.Sprintf("restore %d, over the data: %t", archive, complete)
				if !complete {
					*d = newModelDatabase()
				}
				d.restore(archives[archive], complete, now)
			}
			steps = append(steps, fmt.Sprintf("host %d: %s", host, action))
			if diff := cmp.Diff(sets.List(d.created.Difference(d.withdrawn)), d.credentials()); diff != "" {
				t.Fatalf("seed %d: credentials (-want +got):\n%safter:\n%s", seed, diff, strings.Join(steps, "\n"))
			}
		}
	}
}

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

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// modelVersion is what a stored value means. The model keeps it apart, because the value may be encrypted.
type modelVersion struct {
	uid string
	// respects has the restrictions that are part of this version, or that a named resume has overruled.
	respects sets.Set[string]
	// settled has the keys of the disputes that a named resume has ended.
	settled sets.Set[string]
}

// modelDatabase is a database or an archive.
type modelDatabase struct {
	side
	baseline []byte
	// created and restrictions have what happened in this database, and in all that it descends from. A restriction is
	// "<uid>/withdrawn" or "<uid>/<narrowing>".
	created, restrictions sets.Set[string]
}

func newModelDatabase() modelDatabase {
	return modelDatabase{entries: map[string][]byte{}, created: sets.New[string](), restrictions: sets.New[string]()}
}

func (d modelDatabase) clone() modelDatabase {
	d.entries = maps.Clone(d.entries)
	d.created = d.created.Clone()
	d.restrictions = d.restrictions.Clone()
	return d
}

func (d modelDatabase) at(now time.Time) side {
	d.markersSince = markersSince(d.baseline, []byte(rollback.Timestamp(d.markersSince)), now)
	return d.side
}

func (d modelDatabase) disputes(name string) sets.Set[string] {
	return withPrefix(sets.KeySet(d.entries), rollback.Dispute{Object: credentialKey + name}.Key())
}

func withPrefix(all sets.Set[string], prefix string) sets.Set[string] {
	found := all.Clone()
	maps.DeleteFunc(found, func(item string, _ sets.Empty) bool { return !strings.HasPrefix(item, prefix) })
	return found
}

// model runs two hosts. Its checks ignore holds, as if a bulk resume followed every step.
type model struct {
	random   *rand.Rand
	now      time.Time
	hosts    []modelDatabase
	archives []modelDatabase
	versions map[string]modelVersion
	// downgrades lets v0.6.0 run some steps. changes allows updates, without which the two sides cannot conflict.
	encrypted, downgrades, changes bool
}

// write stores a version, or deletes the credential if that is nil.
func (m *model) write(d *modelDatabase, name string, version *modelVersion, byV060 bool) {
	before := string(d.entries[credentialKey+name])
	delete(d.entries, credentialKey+name)
	var value string
	if version != nil {
		value = fmt.Sprintf(`{"metadata": {"uid": %q, "generation": %d}, "spec": %q}`, version.uid, len(m.versions), fmt.Sprint(sets.List(version.respects)))
		if m.encrypted {
			value = "k8s:enc:" + value
		}
		m.versions[value] = *version
		d.entries[credentialKey+name] = []byte(value)
	}
	if !byV060 {
		d.entries[markerKey(name, before, value)] = []byte(rollback.Timestamp(m.now))
	}
}

// change creates a credential, or changes one that exists.
func (m *model) change(d *modelDatabase, byV060 bool) string {
	event := m.now.Format("t1504")
	names := append(sets.List(d.created), event)
	name := names[m.random.IntN(len(names))]
	version, exists := m.versions[string(d.entries[credentialKey+name])]
	var action string
	switch choice := m.random.IntN(5); {
	case !exists:
		d.created.Insert(event)
		m.write(d, event, &modelVersion{uid: event}, byV060)
		return "create " + event
	case choice == 0 || !m.changes:
		d.restrictions.Insert(name + "/withdrawn")
		m.write(d, name, nil, byV060)
		return "withdraw " + name
	case choice == 1:
		action = "resume in bulk, which rewrites "
	case version.settled.IsSuperset(d.disputes(name)):
		action = "narrow "
		d.restrictions.Insert(name + "/" + event)
		version.respects = version.respects.Clone().Insert(name + "/" + event)
	default:
		action = "resume by name "
		version.settled = d.disputes(name)
		version.respects = withPrefix(d.restrictions, name+"/")
	}
	m.write(d, name, &version, byV060)
	return action + name
}

func (m *model) restore(d *modelDatabase, archive modelDatabase, complete bool) {
	if !complete {
		*d = newModelDatabase()
	}
	d.side = mergeGrants(grantStates{archived: archive.at(archive.backedUp), stored: d.at(m.now), complete: complete}, m.now).side
	d.baseline = nil
	d.created = d.created.Union(archive.created)
	d.restrictions = d.restrictions.Union(archive.restrictions)
}

// restoreWithV060 keeps the objects of the database, and takes the markers of the archive. The model keeps the disputes, because
// users must settle those before a downgrade.
func (m *model) restoreWithV060(d *modelDatabase, archive modelDatabase) {
	maps.DeleteFunc(d.entries, func(key string, _ []byte) bool { return isMarkerOrDispute(key) && !isDispute(key) })
	for key, value := range archive.entries {
		if isMarkerOrDispute(key) {
			d.entries[key] = value
		}
	}
	d.markersSince = archive.markersSince
	d.baseline = []byte("{}")
}

func (m *model) step(host int, byV060 bool) string {
	d, choice := &m.hosts[host], m.random.IntN(12)
	switch {
	case choice < 5:
		return m.change(d, byV060)
	case choice < 7 || len(m.archives) == 0:
		archive := d.clone()
		archive.backedUp = m.now
		m.archives = append(m.archives, archive)
		return fmt.Sprint("back up to ", len(m.archives)-1)
	case choice == 7:
		m.hosts[1-host] = d.clone()
		return "copy to the other host"
	}
	archive, complete := m.random.IntN(len(m.archives)), choice != 8
	if byV060 && complete {
		m.restoreWithV060(d, m.archives[archive])
	} else {
		m.restore(d, m.archives[archive], complete)
	}
	return fmt.Sprintf("restore %d, over the data: %t", archive, complete)
}

// check takes the restrictions of all hosts so far.
func (m *model) check(d modelDatabase, anywhere sets.Set[string]) error {
	for name := range d.created {
		version, exists := m.versions[string(d.entries[credentialKey+name])]
		works := exists && version.settled.IsSuperset(d.disputes(name))
		withdrawn := d.restrictions.Has(name + "/withdrawn")
		switch undone := withPrefix(d.restrictions, name+"/").Difference(version.respects); {
		case works && len(undone) > 0:
			return fmt.Errorf("%s works despite %v", name, sets.List(undone))
		case !exists && !anywhere.Has(name+"/withdrawn"):
			return fmt.Errorf("%s is lost", name)
		case m.downgrades:
		case exists == withdrawn:
			return fmt.Errorf("%s exists: %t, was withdrawn: %t", name, exists, withdrawn)
		case exists && !works && !m.changes:
			return fmt.Errorf("%s is disputed without a conflict", name)
		}
	}
	return nil
}

// What either side has withdrawn or narrowed never works again without a named resume, and nothing else is lost.
func TestRestoresAgainstAModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2000) {
		m := model{
			random: rand.New(rand.NewPCG(seed, 0)), hosts: []modelDatabase{newModelDatabase(), newModelDatabase()},
			versions: map[string]modelVersion{}, encrypted: seed&1 != 0, downgrades: seed&2 != 0, changes: seed&12 != 0,
		}
		anywhere := sets.New[string]()
		var steps []string
		for step := range 50 {
			m.now = time.Date(2030, time.January, 1, 0, step, 0, 0, time.UTC)
			host, byV060 := m.random.IntN(len(m.hosts)), m.downgrades && m.random.IntN(3) == 0
			steps = append(steps, fmt.Sprintf("host %d, v0.6.0: %t: %s", host, byV060, m.step(host, byV060)))
			anywhere = anywhere.Union(m.hosts[host].restrictions)
			if err := m.check(m.hosts[host], anywhere); err != nil {
				t.Fatalf("seed %d: %v after:\n%s", seed, err, strings.Join(steps, "\n"))
			}
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

func daemonSet(uid types.UID, revision int64, value string) Object {
	return Object{Key: Key{DaemonSets, "x"}, UID: uid, Revision: revision, Value: value}
}

// valid returns a history in which a DaemonSet is created, changed twice, deleted and created again; a CSR is signed; and
// one of two ConfigMaps is garbage collected.
func valid() *History {
	created, appended, updated, recreated := daemonSet("1", 1, "a"), daemonSet("1", 2, "a b"), daemonSet("1", 3, "c"), daemonSet("2", 5, "e")
	csr := func(revision int64) Object {
		return Object{Key: Key{CSRs, "x"}, UID: "csr", Revision: revision, Approved: true, Certificate: "first"}
	}
	kept, garbage := Object{Key: Key{ConfigMaps, "kept"}, UID: "kept", Revision: 8}, Object{Key: Key{ConfigMaps, "garbage"}, UID: "garbage", Revision: 9}
	final := func(item Object) List {
		return List{Interval: Interval{100, 101}, Resource: item.Resource, Consistent: true, Revision: 10, Items: []Object{item}}
	}
	return &History{
		Operations: []Operation{
			{Interval: Interval{10, 11}, Name: "x", Verb: Create, ID: "a", Outcome: OK, Value: "a"},
			{Interval: Interval{20, 21}, Name: "x", Verb: Append, ID: "b", Outcome: OK, Value: "a b"},
			{Interval: Interval{30, 31}, Name: "x", Verb: Get, Outcome: OK, Value: "a b"},
			{Interval: Interval{40, 41}, Name: "x", Verb: Update, ID: "c", Precondition: appended, Outcome: OK, Value: "c"},
			{Interval: Interval{40, 51}, Name: "x", Verb: Update, ID: "d", Precondition: appended, Outcome: Conflict},
			{Interval: Interval{60, 61}, Name: "x", Verb: Delete, Precondition: updated, Outcome: OK},
			{Interval: Interval{70, 71}, Name: "x", Verb: Create, ID: "e", Outcome: OK, Value: "e"},
		},
		Responses: []Object{created, appended, updated, recreated, csr(6), kept, garbage},
		Lists: []List{
			{Interval: Interval{55, 56}, Resource: DaemonSets, Exact: true, MinRevision: 2, Revision: 2, Items: []Object{appended}},
			{Interval: Interval{65, 66}, Resource: DaemonSets, Consistent: true, Revision: 4},
		},
		Watches: []Watch{{Resource: DaemonSets, Events: []Event{
			{watch.Added, created}, {watch.Modified, appended}, {watch.Modified, updated}, {watch.Deleted, daemonSet("1", 4, "c")},
			{watch.Added, recreated}, {watch.Bookmark, Object{Revision: 5}},
		}}},
		Deletions: []Deletion{{"1", true}, {"garbage", true}},
		Backups:   []Backup{{MinRevision: 2, Lists: []List{{Resource: DaemonSets, Items: []Object{updated}}, {Resource: CSRs}}}},
		Final:     []List{final(recreated), final(csr(7)), final(kept)},
	}
}

func TestValidHistoriesPass(t *testing.T) {
	for name, vary := range map[string]func(*History){
		"unchanged":                         func(*History) {},
		"a concurrent read is older":        func(h *History) { h.Operations[2].Call, h.Operations[2].Value = 20, "a" },
		"a failed write did not commit":     func(h *History) { h.Operations[4].Outcome = Unknown },
		"a failed write committed later":    func(h *History) { h.Operations[3].Outcome, h.Operations[3].Interval = Unknown, Interval{22, 23} },
		"the watch ended before a deletion": func(h *History) { h.Watches[0].Events = h.Watches[0].Events[:2] },
		"a backup ends with a deletion":     func(h *History) { h.Backups[0].Lists[0].Items = nil },
		"a failed delete left the object":   func(h *History) { h.Deletions = append(h.Deletions, Deletion{UID: "kept"}) },
		"one of three failed deletes committed": func(h *History) {
			h.Operations[5].Outcome = Unknown
			late, stale := h.Operations[5], h.Operations[5]
			late.Interval = Interval{80, 81}
			stale.Interval, stale.Precondition = Interval{12, 13}, h.Responses[0]
			h.Operations = slices.Insert(h.Operations, 0, late, stale)
		},
	} {
		h := valid()
		vary(h)
		if violations := h.Check(); len(violations) > 0 {
			t.Errorf("%s: got %v, want no violations", name, violations)
		}
	}
}

func TestTamperedHistoriesFail(t *testing.T) {
	dropEvent := func(i int) func(*History) {
		return func(h *History) { h.Watches[0].Events = slices.Delete(h.Watches[0].Events, i, i+1) }
	}
	for name, tc := range map[string]struct {
		property Property
		message  string
		tamper   func(*History)
	}{
		"stale get":                {Linearizability, "Illegal", func(h *History) { h.Operations[2].Value = "a" }},
		"stale consistent list":    {Linearizability, "Illegal", func(h *History) { h.Lists[0].Consistent = true }},
		"both updates win":         {Linearizability, "Illegal", func(h *History) { h.Operations[4].Outcome, h.Operations[4].Value = OK, "d" }},
		"rejected write committed": {Linearizability, "Illegal", func(h *History) { h.Operations[3].Outcome = Conflict }},
		"patch applied twice":      {Linearizability, "Illegal", func(h *History) { h.Operations[1].Outcome, h.Operations[2].Value = Unknown, "a b b" }},
		"reused revision":          {Revisions, "revision 2", func(h *History) { h.Responses = append(h.Responses, daemonSet("1", 2, "z")) }},
		"corrupt list item":        {Revisions, "revision 2", func(h *History) { h.Lists[0].Items[0].Digest = "corrupt" }},
		"lost create":              {Durability, "kept@8 is gone", func(h *History) { h.Final[2].Items = nil }},
		"lost update":              {Durability, "reverted", func(h *History) { h.Responses = append(h.Responses, daemonSet("2", 11, "f")) }},
		"collected despite owner":  {Durability, "garbage@9 is gone", func(h *History) { h.Deletions = h.Deletions[:1] }},
		"missed update":            {Watches, "missed daemonsets/x@2", dropEvent(1)},
		"missed deletion":          {Watches, "missed the deletion", dropEvent(3)},
		"bookmark skips an event":  {Watches, "missed daemonsets/x@5", dropEvent(4)},
		"duplicate event":          {Watches, "after revision 5", func(h *History) { h.Watches[0].Events[5] = h.Watches[0].Events[4] }},
		"reordered events":         {Watches, "after revision 3", func(h *History) { slices.Reverse(h.Watches[0].Events[1:3]) }},
		"event before the start":   {Watches, "after revision 1", func(h *History) { h.Watches[0].From = 1 }},
		"wrong event type":         {Watches, "first version", func(h *History) { h.Watches[0].Events[1].Type = watch.Added }},
		"missing item":             {Lists, "lacks", func(h *History) { h.Lists[0].Items = nil }},
		"missing item, no watch":   {Lists, "lacks", func(h *History) { h.Lists[0].Items, h.Watches = nil, nil }},
		"old item":                 {Lists, "x@1", func(h *History) { h.Lists[0].Items = h.Responses[:1] }},
		"future item":              {Lists, "x@3", func(h *History) { h.Lists[0].Items = h.Responses[2:3] }},
		"deleted item":             {Lists, "x@3", func(h *History) { h.Lists[1].Items = h.Responses[2:3] }},
		"duplicate item":           {Lists, "x@2", func(h *History) { h.Lists[0].Items = slices.Repeat(h.Lists[0].Items, 2) }},
		"inexact revision":         {Lists, "asked for", func(h *History) { h.Lists[0].MinRevision = 1 }},
		"second certificate":       {Certificates, "does not have", func(h *History) { h.Final[1].Items[0].Certificate = "second" }},
		"signed without approval":  {Certificates, "not approved", func(h *History) { h.Responses[4].Approved = false }},
		"never signed":             {Convergence, "no certificate", func(h *History) { h.Final[1].Items[0].Certificate = "" }},
		"never collected":          {Convergence, "garbage", func(h *History) { h.Final[2].Items = h.Responses[5:] }},
		"outdated backup":          {Backups, "x@3", func(h *History) { h.Backups[0].MinRevision = 5 }},
		"torn backup":              {Backups, "x@3", func(h *History) { h.Backups[0].Lists[1] = h.Final[1] }},
	} {
		h := valid()
		tc.tamper(h)
		if got := h.Check(); !strings.Contains(strings.Join(got[tc.property], "\n"), tc.message) {
			t.Errorf("%s: got %v, want a violation of %s that contains %q", name, got, tc.property, tc.message)
		}
	}
}

func TestVisualize(t *testing.T) {
	h, dir := valid(), t.TempDir()
	h.Operations[2].Value = "never-written"
	if err := h.Visualize(dir); err != nil {
		t.Fatal(err)
	}
	if page, err := os.ReadFile(filepath.Join(dir, "x.html")); !strings.Contains(string(page), "never-written") {
		t.Errorf("the timeline lacks the illegal read; error: %v", err)
	}
}

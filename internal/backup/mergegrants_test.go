// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// markerKey takes "" for a credential that does not exist.
func markerKey(name, from, to string) string {
	version := func(value string) rollback.Version { return rollback.VersionOf(append([]byte(nil), value...)) }
	return rollback.Marker{Object: credentialKey + name, From: version(from), To: version(to)}.Key()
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
		afternoon                   = `{"metadata": {"uid": "3", "creationTimestamp": "2030-01-01T12:30:00Z"}}`
		noon                        = time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)
	)
	// had returns a side that has had these values in turn. unmarked separates those that v0.6.0 has replaced.
	const unmarked = "unmarked"
	had := func(values ...string) side {
		s := side{entries: map[string][]byte{}}
		var last string
		for _, value := range values {
			if last != unmarked && value != unmarked {
				s.entries[markerKey("web", last, value)] = []byte(rollback.Timestamp(noon))
			}
			last = value
		}
		if last != "" {
			s.entries[credentialKey+"web"] = []byte(last)
		}
		return s
	}
	type result struct {
		Value          string
		Held, Disputed bool
	}
	for name, test := range map[string]struct {
		archived, stored side
		want             result
	}{
		"created there":                     {had(original), had(), result{original, true, false}},
		"created here":                      {had(), had(original), result{Value: original}},
		"changed there":                     {had("x", "y", "z"), had("x"), result{"z", true, false}},
		"changed here":                      {had("x"), had("x", "y", "z"), result{Value: "z"}},
		"changed and changed back":          {had("x", "y", "x"), had("x", "y"), result{"y", false, true}},
		"changed on both sides":             {had(original, renamed), had(original, rekeyed), result{rekeyed, false, true}},
		"withdrawn there, changed here":     {had("x", "y", ""), had("x", "z"), result{}},
		"changed there, withdrawn here":     {had("x", "z"), had("x", ""), result{}},
		"withdrawn there, recreated here":   {had(original, ""), had(original, "", recreated), result{Value: recreated}},
		"recreated there":                   {had("x", "", "y"), had("x"), result{"y", true, false}},
		"deactivated there, changed here":   {had(original, deactivated), had(original, rekeyed), result{deactivated, true, false}},
		"changed there, deactivated here":   {had(original, rekeyed), had(original, deactivated), result{Value: deactivated}},
		"v0.6.0 has lifted a hold":          {had(original), had(original, unmarked, lifted), result{Value: lifted}},
		"v0.6.0 has changed it there":       {had(original, unmarked, renamed), had(original), result{original, false, true}},
		"v0.6.0 has withdrawn it there":     {had("x", unmarked, ""), had("x"), result{"x", false, true}},
		"v0.6.0 has withdrawn it here":      {had("x"), had("x", unmarked, ""), result{"x", true, true}},
		"v0.6.0 has created it there":       {had(unmarked, "x"), had(), result{"x", true, true}},
		"v0.6.0 has created it since":       {had(), had(unmarked, afternoon), result{Value: afternoon}},
		"v0.6.0 has encrypted it since":     {had(), had(unmarked, "x"), result{"x", false, true}},
		"v0.6.0 has registered it again":    {had("x", ""), had("x", "", unmarked, "y"), result{"y", false, true}},
		"withdrawn after v0.6.0 changed it": {had(original), had(original, unmarked, renamed, ""), result{}},
	} {
		test.archived.backedUp = noon
		merged := mergeGrants(grantStates{archived: test.archived, stored: test.stored, complete: true}, noon.Add(time.Hour))
		got := result{Value: string(merged.entries[credentialKey+"web"]), Held: merged.hold != "", Disputed: len(merged.Warnings) > 0}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

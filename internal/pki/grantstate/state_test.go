// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"slices"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// adaRevoked has one revoked login, of the user "ada".
type adaRevoked struct {
	Revocations
	at time.Time
}

func (r adaRevoked) LoginsOf(users, _ []string) []revocation.Login {
	if slices.Contains(users, "unknown") {
		return []revocation.Login{{Revocation: "u", Unreadable: true}}
	} else if !slices.Contains(users, "ada") {
		return nil
	}
	return []revocation.Login{{Revocation: "r", RevokedAt: r.at}}
}

// The events of these cases happen at one time. A grant without an approval is from an earlier release.
func TestOrderOfGrantsAndEvents(t *testing.T) {
	event := time.Now().Truncate(time.Second)
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	root, err := certs.NewRoot(certs.DefaultRoot("ca", event, 0), key)
	require.NoError(t, err)
	for name, test := range map[string]struct {
		kind              Kind
		creator, approval string
		createdAfter      time.Duration
		held, replaced    bool
		holdID            string
		lostPermission    string
		want              string
	}{
		"in the second of a revocation":   {creator: "ada", want: "Suspended (CreatorRevoked)"},
		"after a revocation":              {creator: "ada", createdAfter: time.Second, want: "Active"},
		"approved with a clock ahead":     {approval: `{"users": ["ada"]}`, createdAfter: time.Hour, want: "Suspended (CreatorRevoked)"},
		"approved with a clock behind":    {approval: `{"users": ["ada"], "revocations": ["r"]}`, createdAfter: -time.Hour, want: "Active"},
		"a damaged approval":              {creator: "ada", approval: `{}`, want: "Suspended (CreatorRevoked)"},
		"an approval without the creator": {creator: "ada", approval: `{"users": ["bob"]}`, want: "Suspended (CreatorRevoked)"},
		"a lifted revocation":             {approval: `{"users": ["ada"], "lifted": ["r"]}`, want: "Active"},
		"an enrollment token":             {kind: EnrollmentToken, creator: "ada", held: true, want: "Withdrawn (CreatorRevoked)"},
		"an unreadable revocation":        {creator: "unknown", want: "Suspended (RevocationUnreadable)"},
		"resumed despite that":            {approval: `{"users": ["unknown"], "revocations": ["u"]}`, want: "Active"},
		"before a hold":                   {held: true, want: "Suspended (Restored)"},
		"resumed during this hold":        {held: true, holdID: "b", approval: `{"users": ["bob"], "holdID": "b"}`, want: "Active"},
		"another hold at its revision":    {held: true, holdID: "b", approval: `{"users": ["bob"], "holdID": "a", "hold": 7}`, want: "Suspended (Restored)"},
		"resumed by v0.5.0, before this":  {held: true, holdID: "b", approval: `{"users": ["bob"], "hold": 7}`, want: "Suspended (Restored)"},
		"resumed during a v0.5.0 hold":    {held: true, approval: `{"users": ["bob"], "hold": 7}`, want: "Active"},
		"resumed during an earlier one":   {held: true, approval: `{"users": ["bob"], "hold": 6}`, want: "Suspended (Restored)"},
		"a record with a forged approval": {kind: Series, held: true, approval: `{"users": ["bob"], "hold": 7}`, want: "Suspended (Restored)"},
		"a token before a replacement":    {kind: BootstrapToken, replaced: true, want: "Withdrawn (CAReplaced)"},
		"a token after a replacement":     {kind: BootstrapToken, replaced: true, createdAfter: time.Second, want: "Active"},
		"a suspension hides no end":       {creator: "ada", held: true, replaced: true, want: "Withdrawn (CAReplaced)"},
		"several causes":                  {creator: "ada", held: true, lostPermission: "x", want: "Suspended (CreatorRevoked, Restored, NotPermitted)"},
	} {
		view := View{Server: &Server{Catalog: &cacontroller.Catalog{}, Revocations: adaRevoked{at: event}, Clock: clock.RealClock{}}}
		if test.held {
			view.hold = rollback.Restore{Time: event, Revision: 7, ID: test.holdID}
		}
		if test.replaced {
			view.Catalog.Own = func() keyring.Ring { return keyring.Ring{Replacement: root.ID(), Keys: []keyring.Key{{CA: root}}} }
		}
		object := &metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(event.Add(test.createdAfter))}
		setAnnotation(object, pkiv1alpha1.ApprovalAnnotation, test.approval)
		creator := &pkiv1alpha1.Requester{Username: test.creator}
		grant := Grant{Kind: test.kind, Object: object, Creator: creator, LostPermission: test.lostPermission}
		if got := DescribeState(view.StateOf(grant)); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
		// A lift gives a credential from an earlier release an approval, which must change nothing by itself.
		if test.kind == "" {
			require.NoError(t, view.completeApproval(grant).storeIn(object))
			if got := DescribeState(view.StateOf(grant)); got != test.want {
				t.Errorf("%s: got %s with a complete approval, want %s", name, got, test.want)
			}
		}
	}
}

func TestOldBootstrapTokenAfterTheReplacementIsRetired(t *testing.T) {
	rotated := time.Now()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	root, err := certs.NewRoot(certs.DefaultRoot("ca", rotated, 0), key)
	require.NoError(t, err)
	own := func() keyring.Ring { return keyring.Ring{Replacement: "retired", Keys: []keyring.Key{{CA: root}}} }
	server := &Server{Catalog: &cacontroller.Catalog{Own: own}}
	for age, want := range map[time.Duration]pkiv1alpha1.GrantState{-time.Hour: pkiv1alpha1.GrantSuspended, time.Hour: pkiv1alpha1.GrantActive} {
		token := &metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(rotated.Add(age))}
		if got := server.Cached().StateOf(Grant{Kind: BootstrapToken, Object: token}); got.State != want {
			t.Errorf("created %s after the rotation: got %+v, want %s", age, got, want)
		}
	}
}

func TestRefusedSeriesAreRemembered(t *testing.T) {
	start := time.Now()
	server := &Server{Catalog: &cacontroller.Catalog{}, Clock: clock.RealClock{}}
	for i := range 4 * maxRefusals {
		server.Cached().Decide(Grant{Kind: Series, Name: strconv.Itoa(i / 2), Object: &metav1.ObjectMeta{}, MissingSigner: "example.com/web"})
	}
	server.Cached().Decide(Grant{Kind: Series, Name: "active", Object: &metav1.ObjectMeta{}})
	if got := server.refusals.since(start); len(got) != maxRefusals || got[0].Name != "199" || got[1].Name != "198" {
		t.Errorf("got %v, want the latest %d, each once", got, maxRefusals)
	}
	if got := server.refusals.since(time.Now().Add(time.Second)); len(got) > 0 {
		t.Errorf("old refusals are reported: %v", got)
	}
}

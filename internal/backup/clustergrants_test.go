// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/etcd"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const credentialKey = "pki.pinnace.dev/acmecredentials/"

// inNewEtcd returns an installation whose etcd starts at the first revision.
func inNewEtcd(t *testing.T) testDatabase {
	t.Helper()
	embedded, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir(), CompactionInterval: -1})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, embedded.Close(context.WithoutCancel(t.Context()))) })
	return testDatabase{Database{KV: embedded.KV(), Prefix: "/db", GroupSuffix: "pinnace.dev", Groups: registry.Groups()}, t}
}

func (d testDatabase) withdraw(name string) {
	d.t.Helper()
	_, err := d.KV.Delete(d.t.Context(), d.key(credentialKey+name))
	require.NoError(d.t, err)
}

func (d testDatabase) wantCredentials(want ...string) {
	d.t.Helper()
	stored, err := d.KV.Get(d.t.Context(), d.key(credentialKey), clientv3.WithPrefix())
	require.NoError(d.t, err)
	var got []string
	for _, kv := range stored.Kvs {
		got = append(got, path.Base(string(kv.Key)))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		d.t.Errorf("credentials (-want +got):\n%s", diff)
	}
}

type noRevocations struct{}

func (noRevocations) Confirm(context.Context) error             { return nil }
func (noRevocations) LoginsOf(_, _ []string) []revocation.Login { return nil }

func (d testDatabase) grants() *grantstate.Server {
	hold := rollback.Hold{KV: d.KV, Prefix: d.StatePrefix()}
	return &grantstate.Server{Catalog: &cacontroller.Catalog{}, Revocations: noRevocations{}, Hold: hold}
}

func TestHoldsAtTheSameRevisionDiffer(t *testing.T) {
	t.Parallel()
	first, second := inNewEtcd(t), inNewEtcd(t)
	first.restore(inNewEtcd(t).put(tree{credentialKey + "web": "{}"}).archive(), ClusterRestore{})
	credential := &pkiv1alpha1.ACMECredential{}
	require.NoError(t, grantstate.Admission{Server: first.grants()}.Admit(t.Context(), admission.NewAttributesRecord(
		credential, nil, schema.GroupVersionKind{}, "", "web", schema.GroupVersionResource{}, "",
		admission.Create, nil, false, &user.DefaultInfo{Name: "ada"}), nil))
	approved, err := json.Marshal(credential)
	require.NoError(t, err)
	second.restore(first.put(tree{credentialKey + "web": string(approved)}).archive(), ClusterRestore{})

	var states []pkiv1alpha1.GrantState
	var revisions []int64
	for _, d := range []testDatabase{first, second} {
		view, viewErr := d.grants().Current(t.Context())
		require.NoError(t, viewErr)
		hold, holdErr := view.Hold.Current(t.Context())
		require.NoError(t, holdErr)
		states = append(states, view.StateOf(grantstate.Grant{Kind: grantstate.ACMECredential, Object: credential}).State)
		revisions = append(revisions, hold.Revision)
	}
	if states[0] != pkiv1alpha1.GrantActive || states[1] != pkiv1alpha1.GrantSuspended || revisions[0] != revisions[1] {
		t.Errorf("got %v with holds at the revisions %v, want Active and Suspended at one revision", states, revisions)
	}
}

// A database has seen all that its ancestors had seen when they were backed up, however often it has moved since.
func TestClusterRestoreOfAnAncestor(t *testing.T) {
	t.Parallel()
	d := inNewEtcd(t).put(tree{sourceKey + "same": "1", credentialKey + "a": "a", credentialKey + "b": "b"})
	oldest := d.archive()
	d.withdraw("a")
	for range 3 {
		archive := d.archive()
		d = inNewEtcd(t)
		d.restore(archive, ClusterRestore{})
	}
	_, holdBefore, err := d.readBaseline(t.Context())
	require.NoError(t, err)
	d.restore(oldest, ClusterRestore{})
	d.wantCredentials("b")
	if _, hold, err := d.readBaseline(t.Context()); hold != holdBefore || err != nil {
		t.Errorf("got the hold %q and the error %v, want the hold %q to stay", hold, err, holdBefore)
	}
}

func TestClusterRestoresInEitherOrder(t *testing.T) {
	t.Parallel()
	lost := inNewEtcd(t).put(tree{sourceKey + "same": "1", credentialKey + "a": "a", credentialKey + "c": "c"})
	archives := [][]byte{lost.archive()}
	lost.withdraw("a")
	archives = append(archives, lost.put(tree{credentialKey + "b": "b"}).archive())
	for first := range archives {
		t.Run(fmt.Sprint("archive ", first, " first"), func(t *testing.T) {
			d := inNewEtcd(t)
			d.restore(archives[first], ClusterRestore{})
			d.withdraw("c")
			own := d.put(tree{credentialKey + "d": "d", credentialKey + "e": "e"}).archive()
			d.withdraw("e")
			for _, archive := range [][]byte{archives[1-first], own, archives[first]} {
				d.restore(archive, ClusterRestore{})
				d.wantCredentials("b", "d")
			}
		})
	}
}

// Two new etcds that get the same writes stand for a database and a copy of its volumes.
func TestClusterRestoreOverACopy(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		markers     bool
		laterWrites int
		want        []string
	}{
		"untouched":              {true, 0, []string{"b", "c"}},
		"with a higher revision": {true, 10, []string{"b", "c"}},
		"from v0.6.0":            {false, 0, []string{"a", "b", "c"}},
		"from v0.6.0, and used":  {false, 10, []string{"a", "b", "c"}},
	} {
		t.Run(name, func(t *testing.T) {
			create := func(d testDatabase, names ...string) testDatabase {
				for _, name := range names {
					d.put(tree{credentialKey + name: name})
					if test.markers {
						d.put(tree{rollback.MarkerKey(credentialKey+name, name): rollback.MarkerValue})
					}
				}
				return d
			}
			original, copied := create(inNewEtcd(t), "a", "c"), create(inNewEtcd(t), "a", "c")
			original.withdraw("a")
			archive := create(original, "b").archive()
			for range test.laterWrites {
				copied.put(tree{sourceKey + "other": "1"})
			}
			warnings := strings.Join(copied.restore(archive, ClusterRestore{}).Warnings, "\n")
			copied.wantCredentials(test.want...)
			if disputed := strings.Contains(warnings, "before you resume: a, b"); disputed == test.markers || !strings.Contains(warnings, "suspended") {
				t.Errorf("got the warnings %q, want a hold, and names only without markers", warnings)
			}
		})
	}
}

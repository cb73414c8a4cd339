// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/etcd"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const credentialKey = "pki.pinnace.dev/acmecredentials/"

// inNewEtcd returns an installation whose etcd starts at the first revision.
func inNewEtcd(t *testing.T) testDatabase {
	t.Helper()
	embedded, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir(), CompactionInterval: -1})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, embedded.Close(context.WithoutCancel(t.Context()))) })
	return testDatabase{Database{KV: embedded.KV(), Prefix: "/db", GroupSuffix: "pinnace.dev", Groups: builtingroups.Aggregated()}, t}
}

// create stores credentials that cannot be read, as if they were encrypted.
func (d testDatabase) create(names ...string) testDatabase {
	d.t.Helper()
	for _, name := range names {
		d.put(tree{credentialKey + name: name, markerKey(name, "", name): rollback.Timestamp(time.Now())})
	}
	return d
}

func (d testDatabase) withdraw(name string) {
	d.t.Helper()
	d.withdrawUnmarked(name)
	d.put(tree{markerKey(name, name, ""): rollback.Timestamp(time.Now())})
}

func (d testDatabase) withdrawUnmarked(name string) {
	d.t.Helper()
	_, err := d.KV.Delete(d.t.Context(), d.key(credentialKey+name))
	require.NoError(d.t, err)
}

func (d testDatabase) hold() string {
	d.t.Helper()
	hold, err := d.readState(d.t.Context(), rollback.HoldKey)
	require.NoError(d.t, err)
	return string(hold)
}

func (d testDatabase) wantDisputed(want ...string) {
	d.t.Helper()
	disputes, err := rollback.ReadDisputes(d.t.Context(), d.KV, d.key(pkiv1alpha1.GroupName))
	require.NoError(d.t, err)
	var got []string
	for _, dispute := range disputes {
		got = append(got, dispute.Name())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		d.t.Errorf("disputes (-want +got):\n%s", diff)
	}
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
	d := inNewEtcd(t).put(tree{sourceKey + "same": "1"}).create("a", "b")
	oldest := d.archive()
	d.withdraw("a")
	for range 3 {
		archive := d.archive()
		d = inNewEtcd(t)
		d.restore(archive, ClusterRestore{})
	}
	holdBefore := d.hold()
	d.restore(oldest, ClusterRestore{})
	d.wantCredentials("b")
	if hold := d.hold(); hold != holdBefore {
		t.Errorf("got the hold %q, want %q to stay", hold, holdBefore)
	}
}

func TestClusterRestoresInEitherOrder(t *testing.T) {
	t.Parallel()
	lost := inNewEtcd(t).put(tree{sourceKey + "same": "1"}).create("a", "c")
	archives := [][]byte{lost.archive()}
	lost.withdraw("a")
	archives = append(archives, lost.create("b").archive())
	for first := range archives {
		t.Run(fmt.Sprint("archive ", first, " first"), func(t *testing.T) {
			d := inNewEtcd(t)
			d.restore(archives[first], ClusterRestore{})
			d.withdraw("c")
			own := d.create("d", "e").archive()
			d.withdraw("e")
			for _, archive := range [][]byte{archives[1-first], own, archives[first]} {
				d.restore(archive, ClusterRestore{})
				d.wantCredentials("b", "d")
				d.wantDisputed()
			}
		})
	}
}

// Two new etcds that get the same writes stand for a database and a copy of its volumes.
func TestClusterRestoreOverACopy(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		withdraw       func(testDatabase, string)
		restoredByV060 bool
		want, disputed []string
	}{
		"with markers":        {withdraw: testDatabase.withdraw, want: []string{"b", "c"}},
		"withdrawn by v0.6.0": {withdraw: testDatabase.withdrawUnmarked, want: []string{"a", "b", "c"}, disputed: []string{"a"}},
		"restored by v0.6.0":  {withdraw: testDatabase.withdraw, restoredByV060: true, want: []string{"b", "c"}, disputed: []string{"b"}},
	} {
		t.Run(name, func(t *testing.T) {
			original, copied := inNewEtcd(t).create("a", "c"), inNewEtcd(t).create("a", "c")
			test.withdraw(original, "a")
			archive := original.create("b").archive()
			for range 10 {
				copied.put(tree{sourceKey + "other": "1"})
			}
			if test.restoredByV060 {
				copied.put(tree{"backup.pinnace.dev/" + baselineKey: "{}"})
				// The doubt must outlast another restore.
				copied.restore(inNewEtcd(t).create("a", "c").archive(), ClusterRestore{})
			}
			copied.restore(archive, ClusterRestore{})
			copied.wantCredentials(test.want...)
			copied.wantDisputed(test.disputed...)
			if copied.hold() == "" {
				t.Error("no hold has begun")
			}
			moved := inNewEtcd(t)
			moved.restore(copied.archive(), ClusterRestore{})
			moved.wantDisputed(test.disputed...)
		})
	}
}

func TestRepeatedClusterRestoreFindsDisputes(t *testing.T) {
	t.Parallel()
	d := inNewEtcd(t).put(tree{sourceKey + "same": "1", credentialKey + "a": "a"})
	archive := d.archive()
	d.withdrawUnmarked("a")
	require.NoError(t, d.BeginRestore(t.Context(), "first"))
	if _, err := d.Restore(t.Context(), bytes.NewReader(nil), ClusterRestore{ID: "first", SameDatabase: true}, nil); err == nil {
		t.Fatal("the restore was not interrupted")
	}
	d.restore(archive, ClusterRestore{})
	d.wantDisputed("a")
}

func TestClusterRestoreKeepsTheHoldOfItsArchive(t *testing.T) {
	t.Parallel()
	copied, held := inNewEtcd(t).create("a"), inNewEtcd(t)
	held.restore(copied.archive(), ClusterRestore{})
	copied.restore(held.archive(), ClusterRestore{})
	if copied.hold() == "" {
		t.Error("no hold has begun")
	}
}

func TestClusterRestoreKeepsTheWiderRevocation(t *testing.T) {
	t.Parallel()
	revoked := func(reason string) tree {
		return tree{revocationKey + "01": fmt.Sprintf(`{"kind": "CertificateRevocation", "metadata": {"name": "01"}, "spec": {"reason": %q}}`, reason)}
	}
	d := inNewEtcd(t)
	wider, narrower := d.put(revoked("keyCompromise")).archive(), d.put(revoked("superseded")).archive()
	for _, archive := range [][]byte{wider, narrower} {
		d.restore(archive, ClusterRestore{})
		d.want(revoked("keyCompromise"))
	}
}

func TestMarkersAreNotCountedAsObjects(t *testing.T) {
	t.Parallel()
	dispute := rollback.Dispute{Object: credentialKey + "a", ID: "1"}
	archive := inNewEtcd(t).create("a").put(tree{dispute.Key(): "1"}).archive()
	contents, err := Verify(t.Context(), bytes.NewReader(archive), nil)
	require.NoError(t, err)
	changes := inNewEtcd(t).restore(archive, ClusterRestore{})
	if contents.Objects != 1 || changes.Written != 1 {
		t.Errorf("got %d archived and %d written objects, want 1 and 1", contents.Objects, changes.Written)
	}
}

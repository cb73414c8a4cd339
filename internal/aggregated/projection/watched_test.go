// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	eventrecord "k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// pausedInformer has what the test puts into its store.
type pausedInformer struct {
	cache.SharedIndexInformer
	store cache.Store
}

func (pausedInformer) HasSynced() bool         { return true }
func (i pausedInformer) GetStore() cache.Store { return i.store }

// leaderTest has one source, and a leader whose informers see changes only when the test delivers them.
type leaderTest struct {
	*testing.T
	*controller
	stored *storedSource
	fake   *fake.Clientset
	name   cache.ObjectName
}

// newLeaderTest stores a new source.
func newLeaderTest(t *testing.T) *leaderTest {
	source := signedSource(t, record{})
	l := &leaderTest{T: t, fake: fake.NewClientset(&corev1.Namespace{Name: source.Namespace}), name: cache.MetaObjectToName(source)}
	l.fake.PrependReactor("*", daemonSets, l.checkVersion)
	p := &Projector{key: testKey, host: l.fake, namespaces: namespaceList{source.Namespace}}
	p.sources, l.stored = serveSource(t, &appsv1.DaemonSet{})
	l.elect(p)
	l.request(source)
	return l
}

// checkVersion does what the fake client leaves out.
func (l *leaderTest) checkVersion(action clienttesting.Action) (bool, runtime.Object, error) {
	write, isWrite := action.(clienttesting.UpdateAction)
	if !isWrite {
		return false, nil, nil
	}
	next, current := write.GetObject().(*appsv1.DaemonSet), l.native()
	if action.GetVerb() == "update" && current != nil && next.ResourceVersion != current.ResourceVersion {
		return true, nil, apierrors.NewConflict(appsv1.Resource(daemonSets), next.Name, errors.New("modified"))
	}
	next.UID, next.ResourceVersion = "copy", nextVersion(current)
	next.Generation++
	return false, nil, nil
}

func (l *leaderTest) native() *appsv1.DaemonSet {
	object, _ := l.fake.Tracker().Get(appsv1.SchemeGroupVersion.WithResource(daemonSets), l.name.Namespace, l.name.Name)
	native, _ := object.(*appsv1.DaemonSet)
	return native
}

func (l *leaderTest) elect(p *Projector) {
	l.controller = &controller{Projector: p, events: &eventrecord.FakeRecorder{}, watched: watched{
		sources: cache.NewStore(cache.MetaNamespaceKeyFunc),
		natives: map[string]cache.SharedIndexInformer{l.name.Namespace: pausedInformer{store: cache.NewStore(cache.MetaNamespaceKeyFunc)}},
	}}
}

// request stores a source as a request does whose dry run has succeeded.
func (l *leaderTest) request(source *appsv1.DaemonSet) {
	ctx, state := withRequestState(l.Context())
	revision, err := testKey.revision(source)
	require.NoError(l, err)
	state.accepted.Store(revision, true)
	require.NoError(l, signingStorage{Projector: l.Projector}.prepareWrite(ctx, source, l.stored.source.Load()))
	l.stored.store(source)
}

func (l *leaderTest) setImage(image string) {
	source := l.stored.source.Load().DeepCopy()
	source.Generation++
	source.Spec.Template.Spec.Containers[0].Image = image
	l.request(source)
}

func (l *leaderTest) deliver() {
	require.NoError(l, l.watched.sources.Add(&metav1.PartialObjectMetadata{ObjectMeta: l.stored.source.Load().ObjectMeta}))
	if native := l.native(); native != nil {
		require.NoError(l, l.watched.natives[l.name.Namespace].GetStore().Add(native))
	}
}

// wantSync runs a sync, and checks its requests.
func (l *leaderTest) wantSync(want ...string) {
	l.Helper()
	l.fake.ClearActions()
	err := l.sync(l.Context(), l.name)
	var got []string
	for range l.stored.reads.Swap(0) {
		got = append(got, "read the source")
	}
	for _, action := range l.fake.Actions() {
		got = append(got, action.GetVerb()+" "+action.GetResource().Resource)
	}
	for range l.stored.writes.Swap(0) {
		got = append(got, "write the source")
	}
	if err != nil {
		got = append(got, string(apierrors.ReasonForError(err)))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		l.Errorf("the sync's requests and error (-want +got):\n%s", diff)
	}
}

func (l *leaderTest) wantState(reason, image string) {
	l.Helper()
	got := [2]string{findCondition(&l.stored.source.Load().Status, conditionProjected).Reason}
	if native := l.native(); native != nil {
		got[1] = native.Spec.Template.Spec.Containers[0].Image
	}
	if want := [2]string{reason, image}; got != want {
		l.Errorf("got the reason and the copy's image %q, want %q", got, want)
	}
}

// newSyncedTest returns after the leader has created the copy, and its informers have seen that.
func newSyncedTest(t *testing.T) *leaderTest {
	l := newLeaderTest(t)
	l.deliver()
	l.wantSync("read the source", "get namespaces", "create daemonsets", "write the source")
	l.deliver()
	return l
}

func TestRoutineSyncsReadNoCopy(t *testing.T) {
	l := newSyncedTest(t)
	l.wantSync()
	l.setImage("agent:2")
	l.deliver()
	l.wantSync("read the source", "update daemonsets", "write the source")
	l.wantSync() // before the informers see its writes
	l.deliver()
	l.wantSync()
	l.wantState(reasonSynced, "agent:2")

	source := l.stored.source.Load().DeepCopy()
	source.DeletionTimestamp = new(metav1.Now())
	l.request(source)
	l.deliver()
	l.wantSync("read the source", "delete daemonsets", "write the source")
}

func TestStaleCopyIsReadAgain(t *testing.T) {
	l := newSyncedTest(t)
	detached := l.native()
	delete(detached.Labels, sourceUIDLabel)
	_, err := l.fake.AppsV1().DaemonSets(l.name.Namespace).Update(t.Context(), detached, metav1.UpdateOptions{})
	require.NoError(t, err)
	l.setImage("agent:2")
	require.NoError(t, l.watched.sources.Add(&metav1.PartialObjectMetadata{ObjectMeta: l.stored.source.Load().ObjectMeta}))
	l.wantSync("read the source", "update daemonsets", "Conflict")
	l.wantSync("read the source", "get daemonsets", "write the source")
	l.wantState(reasonNameConflict, "agent:1")
}

// The user may have deleted both on purpose, before a restore brought the source back.
func TestNewLeaderDoesNotTrustItsInformer(t *testing.T) {
	l := newSyncedTest(t)
	l.elect(l.Projector)
	l.deliver()
	require.NoError(t, l.fake.AppsV1().DaemonSets(l.name.Namespace).Delete(t.Context(), l.name.Name, metav1.DeleteOptions{}))
	l.wantSync("read the source", "get daemonsets", "get namespaces", "write the source")
	l.wantState(reasonCopyMissing, "")
}

// The leader writes the copy and stops. A second change is stored before the next leader starts.
func TestPendingRevisionOutlastsTheNextRequest(t *testing.T) {
	l := newSyncedTest(t)
	l.setImage("agent:2")
	l.deliver()
	l.stored.conflict.Store(true)
	l.wantSync("read the source", "update daemonsets", "Conflict")
	l.stored.conflict.Store(false)
	l.setImage("agent:3")
	l.elect(l.Projector)
	l.wantSync("read the source", "get daemonsets", "update daemonsets", "write the source", "write the source")
	l.wantState(reasonSynced, "agent:3")
}

func TestFirstCopyOfAnEarlierLeaderIsFound(t *testing.T) {
	l := newLeaderTest(t)
	l.stored.conflict.Store(true)
	l.wantSync("read the source", "get namespaces", "create daemonsets", "Conflict")
	l.stored.conflict.Store(false)
	l.elect(l.Projector)
	l.wantSync("read the source", "get namespaces", "create daemonsets", "AlreadyExists")
	l.wantSync("read the source", "get daemonsets", "get namespaces", "update daemonsets", "write the source", "write the source")
	l.wantState(reasonSynced, "agent:1")
}

func TestFirstCopyOfAnEarlierRevisionIsFound(t *testing.T) {
	l := newLeaderTest(t)
	l.stored.conflict.Store(true)
	l.wantSync("read the source", "get namespaces", "create daemonsets", "Conflict")
	l.stored.conflict.Store(false)
	l.setImage("agent:2")
	l.elect(l.Projector)
	l.wantSync("read the source", "get daemonsets", "get namespaces", "update daemonsets", "write the source", "write the source")
	l.wantState(reasonSynced, "agent:2")
}

// A write could make mutating admission restart the pods, and without one only a read shows the copy's state.
func TestChangeThatIsNotCopied(t *testing.T) {
	l := newSyncedTest(t)
	source := l.stored.source.Load().DeepCopy()
	source.Annotations["argocd.argoproj.io/tracking-id"] = "new"
	l.request(source)
	l.deliver()
	l.wantSync("read the source", "get daemonsets", "write the source")
}

func TestResyncDuringASync(t *testing.T) {
	l := newSyncedTest(t)
	l.setImage("agent:2")
	l.deliver()
	l.fake.PrependReactor("update", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) {
		l.lastSyncs.Delete(l.name)
		return false, nil, nil
	})
	l.wantSync("read the source", "update daemonsets", "write the source")
	l.deliver()
	l.wantSync("read the source", "get daemonsets")
}

func TestUnstoredRecordOutlastsTheNextRequest(t *testing.T) {
	c, name := &controller{}, cache.ObjectName{Name: "agent"}
	c.unstoredRecords.Store(name, recordUpdate{stored: record{Applied: "a", CopyGeneration: 1}, next: record{Applied: "a", CopyGeneration: 3}})
	got := c.latestRecord(name, record{Applied: "a", Pending: "b", CopyGeneration: 1})
	if diff := cmp.Diff(record{Applied: "a", Pending: "b", CopyGeneration: 3}, got); diff != "" {
		t.Errorf("record (-want +got):\n%s", diff)
	}
}

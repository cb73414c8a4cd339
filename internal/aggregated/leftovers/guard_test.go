// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/client-go/kubernetes/fake"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

type object = corev1.ConfigMap

type permissive struct {
	strategy.Base[runtime.Object]
	runtime.ObjectTyper
	names.NameGenerator
}

func (permissive) NamespaceScoped() bool                         { return true }
func (permissive) AllowUnconditionalUpdate(context.Context) bool { return true }

// fixture is a registry on a custom server's own store, whose view removes the creation time. The user "admin" has cluster-wide
// access, and the reviews for the user "unknown" fail.
type fixture struct {
	generic.RESTOptionsGetter
	t        *testing.T
	guard    Guard
	registry *view.Store[*object]
	store    handlers.Store[object]
	cache    cache.Indexer
	host     *fake.Clientset
	offset   time.Duration
	reviews  int
}

func (f *fixture) LimitStore(d generic.StorageDecorator) (generic.StorageDecorator, int64) {
	return f.guard.Decorate(d, map[string]bool{"configmaps": true}), 0
}

func (f *fixture) Authorize(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	f.reviews++
	switch name := a.GetUser().GetName(); {
	case name == "unknown":
		return authorizer.DecisionNoOpinion, "", errors.New("no response")
	case name == "admin" || a.GetNamespace() != "":
		return authorizer.DecisionAllow, "", nil
	}
	return authorizer.DecisionNoOpinion, "", nil
}

func newFixture(t *testing.T, edits ...func(*handlers.Store[object])) *fixture {
	f := &fixture{t: t, host: fake.NewClientset(), cache: cache.NewIndexer(cache.MetaNamespaceKeyFunc, nil)}
	f.guard.Host = Host{
		Cache: corev1listers.NewNamespaceLister(f.cache), Client: f.host.CoreV1().Namespaces(), Authorizer: f,
		ClockOffset: func() time.Duration { return f.offset },
	}
	f.store = new(memstore.Memory[object, *object]).Store()
	for _, edit := range edits {
		edit(&f.store)
	}
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	rules := permissive{ObjectTyper: scheme, NameGenerator: names.SimpleNameGenerator}
	registry := &genericregistry.Store{
		NewFunc: func() runtime.Object { return &object{} }, NewListFunc: func() runtime.Object { return &corev1.ConfigMapList{} },
		DefaultQualifiedResource: corev1.Resource("configmaps"), SingularQualifiedResource: corev1.Resource("configmap"),
		CreateStrategy: rules, UpdateStrategy: rules, DeleteStrategy: rules,
		TableConvertor: rest.NewDefaultTableConvertor(corev1.Resource("configmaps")),
	}
	options := handlers.StoreOptions(f.store, handlers.StoreConfig{Scheme: scheme, Namespaced: true, Server: f})
	require.NoError(t, registry.CompleteWithOptions(&generic.StoreOptions{RESTOptions: options}))
	f.registry = view.New(scheme, func(_ context.Context, _ user.Info, obj *object) *object {
		obj.CreationTimestamp = metav1.Time{}
		return obj
	}).Store(registry)
	return f
}

// replaceNamespace creates the namespace "ns" at some time from now, by the local clock.
func (f *fixture) replaceNamespace(in time.Duration, cached bool) *corev1.Namespace {
	namespace := &corev1.Namespace{Name: "ns", CreationTimestamp: metav1.NewTime(time.Now().Add(in)).Rfc3339Copy()}
	_ = f.host.Tracker().Delete(corev1.SchemeGroupVersion.WithResource("namespaces"), "", "ns") // it may not exist
	require.NoError(f.t, f.host.Tracker().Add(namespace))
	if cached {
		require.NoError(f.t, f.cache.Update(namespace))
	}
	return namespace
}

func (f *fixture) as(name, verb string) context.Context {
	ctx := request.WithUser(request.WithNamespace(f.t.Context(), "ns"), &user.DefaultInfo{Name: name})
	return request.WithRequestInfo(ctx, &request.RequestInfo{Verb: verb, Namespace: "ns", Resource: "configmaps"})
}

func named(name string) *object {
	return &object{Namespace: "ns", Name: name}
}

func aged(name string, age time.Duration) *object {
	obj := named(name)
	obj.UID, obj.CreationTimestamp = types.UID(name), metav1.NewTime(time.Now().Add(-age))
	return obj
}

func (f *fixture) storeOld(name string) {
	_, err := f.store.Create(f.t.Context(), aged(name, 24*time.Hour))
	require.NoError(f.t, err)
}

func (f *fixture) create(obj *object) {
	f.t.Helper()
	_, err := f.registry.Create(f.as("tenant", "create"), obj, nil, &metav1.CreateOptions{})
	require.NoError(f.t, err)
}

func (f *fixture) get(user, name string) error {
	_, err := f.registry.Get(f.as(user, "get"), name, &metav1.GetOptions{})
	return err
}

func (f *fixture) keep(user, name, value string) error {
	obj := named(name)
	obj.Annotations = map[string]string{KeepAnnotation: value}
	_, _, err := f.registry.Update(f.as(user, "update"), name, rest.DefaultUpdatedObjectInfo(obj), nil, nil, true, &metav1.UpdateOptions{})
	return err
}

func (f *fixture) want(what string, err error, reason metav1.StatusReason) {
	f.t.Helper()
	if (err == nil) != (reason == "") || apierrors.ReasonForError(err) != reason {
		f.t.Errorf("%s: got %v, want the reason %q", what, err, reason)
	}
}

func namesOf(list runtime.Object) (names []string) {
	for _, item := range list.(*corev1.ConfigMapList).Items {
		names = append(names, item.Name)
	}
	return names
}

func TestClockSkew(t *testing.T) {
	for _, hostAhead := range []time.Duration{0, time.Hour, -time.Hour} {
		t.Run(hostAhead.String(), func(t *testing.T) {
			f := newFixture(t)
			f.offset = hostAhead
			f.replaceNamespace(hostAhead, false)
			f.create(named("created"))
			require.NoError(t, f.keep("tenant", "applied", "true"))
			for _, name := range []string{"created", "applied"} {
				f.replaceNamespace(hostAhead-time.Minute, false)
				f.want("in its namespace", f.get("tenant", name), "")
				f.replaceNamespace(hostAhead+6*time.Second, false)
				f.want("in the next namespace", f.get("tenant", name), metav1.StatusReasonForbidden)
			}
		})
	}
}

func TestNamespaceFromAFasterClock(t *testing.T) {
	f := newFixture(t)
	f.replaceNamespace(time.Hour, true)
	f.create(named("new"))
	f.want("get", f.get("tenant", "new"), "")
}

func TestOrdinaryRequestsAskNobody(t *testing.T) {
	f := newFixture(t)
	f.replaceNamespace(-time.Minute, true)
	f.create(named("new"))
	require.NoError(t, f.get("tenant", "new"))
	_, err := f.registry.DeleteCollection(f.as("tenant", "deletecollection"), rest.ValidateAllObjectFunc, &metav1.DeleteOptions{}, nil)
	require.NoError(t, err)
	if f.reviews != 0 || len(f.host.Actions()) != 0 {
		t.Errorf("sent %d access reviews, and %v", f.reviews, f.host.Actions())
	}
}

func TestOutdatedCache(t *testing.T) {
	f := newFixture(t)
	f.storeOld("old")
	f.want("without a namespace", f.get("tenant", "old"), metav1.StatusReasonForbidden)
	terminating := f.replaceNamespace(-48*time.Hour, true).DeepCopy()
	terminating.DeletionTimestamp = new(metav1.Now())
	require.NoError(t, f.cache.Update(terminating))
	f.want("in its terminating namespace", f.get("tenant", "old"), "")
	f.replaceNamespace(0, false)
	f.want("in a successor that the cache lacks", f.get("tenant", "old"), metav1.StatusReasonForbidden)
}

func TestOwnStore(t *testing.T) {
	f := newFixture(t)
	f.replaceNamespace(-time.Minute, true)
	f.storeOld("a")
	f.create(named("b"))
	f.storeOld("c")
	for user, want := range map[string][]string{"tenant": {"b"}, "admin": {"a", "b", "c"}} {
		list, err := f.registry.List(f.as(user, "list"), &metainternalversion.ListOptions{Limit: 5})
		require.NoError(t, err)
		if diff := cmp.Diff(want, namesOf(list)); diff != "" {
			t.Errorf("%s lists (-want +got):\n%s", user, diff)
		}
	}
	_, err := f.registry.List(f.as("unknown", "list"), &metainternalversion.ListOptions{})
	f.want("a list without a review", err, metav1.StatusReasonServiceUnavailable)
	f.want("keeping as the tenant", f.keep("tenant", "c", "true"), metav1.StatusReasonForbidden)
	f.want("another value", f.keep("admin", "c", "false"), metav1.StatusReasonBadRequest)
	f.want("keeping", f.keep("admin", "c", "true"), "")
	f.want("the kept object", f.get("tenant", "c"), "")

	w, err := f.registry.Watch(f.as("tenant", "watch"), &metainternalversion.ListOptions{ResourceVersion: "1"})
	require.NoError(t, err)
	defer w.Stop()
	for _, want := range []string{"ADDED b", "ADDED c"} {
		event := <-w.ResultChan()
		if obj := event.Object.(*object); fmt.Sprint(event.Type, " ", obj.Name) != want || len(obj.Annotations) > 0 {
			t.Errorf("got %s %v, want %s", event.Type, obj, want)
		}
	}
}

func TestKeepingFails(t *testing.T) {
	f := newFixture(t, func(s *handlers.Store[object]) {
		update := s.Update
		s.Update = func(ctx context.Context, obj *object) (*object, error) {
			obj.CreationTimestamp = aged("", 24*time.Hour).CreationTimestamp
			return update(ctx, obj)
		}
	})
	f.storeOld("old")
	for _, want := range []string{"does not exist", "does not update"} {
		if err := f.keep("admin", "old", "true"); !apierrors.IsBadRequest(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		f.replaceNamespace(0, true)
	}
}

// pagedStorage has the objects "a" to "h", of which the vowels and "b" are old. Its continue token is the last name of a page.
type pagedStorage struct{ storage.Interface }

func (pagedStorage) GetList(_ context.Context, _ string, opts storage.ListOptions, out runtime.Object) error {
	list := out.(*corev1.ConfigMapList)
	for name := range strings.SplitSeq("abcdefgh", "") {
		switch {
		case name <= opts.Predicate.Continue:
		case len(list.Items) == int(opts.Predicate.Limit):
			list.Continue = list.Items[len(list.Items)-1].Name
		case strings.Contains("abe", name):
			list.Items = append(list.Items, *aged(name, time.Hour))
		default:
			list.Items = append(list.Items, *aged(name, 0))
		}
	}
	return nil
}

func TestPagesShowNoLeftover(t *testing.T) {
	f := newFixture(t)
	f.replaceNamespace(-time.Minute, true)
	s := guardedStorage{Interface: pagedStorage{}, guard: f.guard}
	var got []string
	for next := ""; len(got) == 0 || next != ""; {
		list := &corev1.ConfigMapList{}
		require.NoError(t, s.GetList(f.as("tenant", "list"), "", storage.ListOptions{Predicate: storage.SelectionPredicate{Limit: 2, Continue: next}}, list))
		next = list.Continue
		got = append(got, strings.Join(namesOf(list), "")+">"+next)
	}
	if diff := cmp.Diff([]string{"cd>d", "fg>g", "h>"}, got); diff != "" {
		t.Errorf("pages (-want +got):\n%s", diff)
	}
}

// fullEtcd is empty, and refuses writes.
type fullEtcd struct{ clientv3.KV }

func (fullEtcd) Get(context.Context, string, ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	return &clientv3.GetResponse{}, nil
}

func (fullEtcd) Txn(context.Context) clientv3.Txn { return refusedTxn{} }

type refusedTxn struct{ clientv3.Txn }

func (t refusedTxn) If(...clientv3.Cmp) clientv3.Txn      { return t }
func (t refusedTxn) Then(...clientv3.Op) clientv3.Txn     { return t }
func (refusedTxn) Commit() (*clientv3.TxnResponse, error) { return nil, errors.New("no space") }

func TestFullDatabaseOfAnEarlierRelease(t *testing.T) {
	f := newFixture(t)
	f.replaceNamespace(-time.Minute, true)
	require.NoError(t, f.cache.Add(&corev1.Namespace{Name: metav1.NamespaceSystem, UID: "cluster"}))
	f.guard.Record = NewClusterRecord(fullEtcd{}, nil, "/registry", "example.com")
	for age, want := range map[time.Duration]bool{0: false, time.Hour: true} {
		if got, err := f.guard.accessOf(f.as("tenant", "get")).hides(time.Now().Add(-age)); got != want || err != nil {
			t.Errorf("at the age of %s: got %t and %v, want %t", age, got, err, want)
		}
	}
}

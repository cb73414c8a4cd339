// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers/storetest"
	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

type (
	object      = corev1.ConfigMap
	store       = handlers.Store[object]
	listOptions = metainternalversion.ListOptions
)

type permissive struct {
	runtime.ObjectTyper
	names.NameGenerator
}

func (permissive) NamespaceScoped() bool                                                 { return true }
func (permissive) AllowCreateOnUpdate(context.Context) bool                              { return true }
func (permissive) AllowUnconditionalUpdate(context.Context) bool                         { return true }
func (permissive) Canonicalize(runtime.Object)                                           {}
func (permissive) PrepareForCreate(context.Context, runtime.Object)                      {}
func (permissive) PrepareForUpdate(_ context.Context, _, _ runtime.Object)               {}
func (permissive) Validate(context.Context, runtime.Object) field.ErrorList              { return nil }
func (permissive) ValidateUpdate(_ context.Context, _, _ runtime.Object) field.ErrorList { return nil }
func (permissive) WarningsOnCreate(context.Context, runtime.Object) []string             { return nil }
func (permissive) WarningsOnUpdate(_ context.Context, _, _ runtime.Object) []string      { return nil }

type smallLimit struct{ generic.RESTOptionsGetter }

func (smallLimit) LimitStore(open generic.StorageDecorator) (generic.StorageDecorator, int64) {
	return open, 1000
}

// fixture is a registry on a store in memory, with a view that hides black objects.
type fixture struct {
	*view.Store[*object]
	t    *testing.T
	ctx  context.Context
	good store
}

func newFixture(t *testing.T, edit func(*store)) fixture { return newFixtureOn(t, smallLimit{}, edit) }

func newFixtureOn(t *testing.T, server generic.RESTOptionsGetter, edit func(*store)) fixture {
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	good := new(memstore.Memory[object, *object]).Store()
	s := good
	if edit != nil {
		edit(&s)
	}
	f := newRegistry(t, scheme, handlers.StoreOptions(s, handlers.StoreConfig{Scheme: scheme, Namespaced: true, Server: server}))
	f.good = good
	return f
}

func newRegistry(t *testing.T, scheme *runtime.Scheme, options generic.RESTOptionsGetter) fixture {
	rules := permissive{scheme, names.SimpleNameGenerator}
	registry := &genericregistry.Store{
		NewFunc:                  func() runtime.Object { return &object{} },
		NewListFunc:              func() runtime.Object { return &corev1.ConfigMapList{} },
		DefaultQualifiedResource: corev1.Resource("configmaps"), SingularQualifiedResource: corev1.Resource("configmap"),
		CreateStrategy: rules, UpdateStrategy: rules, DeleteStrategy: rules,
		TableConvertor: rest.NewDefaultTableConvertor(corev1.Resource("configmaps")),
	}
	require.NoError(t, registry.CompleteWithOptions(&generic.StoreOptions{RESTOptions: options}))
	viewed := view.New(scheme, func(_ context.Context, _ user.Info, obj *object) *object {
		if obj.Labels["color"] == "black" {
			return nil
		}
		return obj
	}).Store(registry)
	ctx := request.WithUser(request.WithNamespace(t.Context(), "ns"), &user.DefaultInfo{Name: "guest"})
	return fixture{Store: viewed, t: t, ctx: ctx}
}

func colored(name, color string) *object {
	return &object{Namespace: "ns", Name: name, Labels: labels.Set{"color": color}}
}

func (f fixture) put(obj *object, dryRun ...string) error {
	info := rest.DefaultUpdatedObjectInfo(obj)
	_, _, err := f.Update(f.ctx, obj.Name, info, nil, nil, false, &metav1.UpdateOptions{DryRun: dryRun})
	return err
}

func (f fixture) remove(name string, options metav1.DeleteOptions) error {
	_, _, err := f.Delete(f.ctx, name, rest.ValidateAllObjectFunc, &options)
	return err
}

func (f fixture) wantRevision(want int64) {
	f.t.Helper()
	if got, _ := f.good.Revision(f.ctx); got != want {
		f.t.Errorf("the store has the revision %d, want %d", got, want)
	}
}

func (f fixture) wantEvents(options listOptions, want ...string) {
	f.t.Helper()
	w, err := f.Watch(f.ctx, &options)
	require.NoError(f.t, err)
	defer w.Stop()
	var got []string
	for range want {
		event := <-w.ResultChan()
		if obj, ok := event.Object.(*object); ok {
			got = append(got, fmt.Sprint(event.Type, " ", obj.Name, obj.Labels["color"], "@", obj.ResourceVersion))
		} else {
			got = append(got, fmt.Sprint(watch.Error, " ", event.Object.(*metav1.Status).Code))
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		f.t.Errorf("events (-want +got):\n%s", diff)
	}
}

func wantCode(t *testing.T, want int32, err error) {
	t.Helper()
	if status, ok := errors.AsType[*apierrors.StatusError](err); !ok || status.ErrStatus.Code != want {
		t.Errorf("got %v, want status %d", err, want)
	}
}

func TestClusterScopedStoreFollowsTheConventions(t *testing.T) {
	require.NoError(t, storetest.Check(t.Context(), new(memstore.Memory[object, *object]).Store(), &object{}))
}

func TestDryRunsAndUnchangedObjectsDoNotReachTheStore(t *testing.T) {
	f := newFixture(t, nil)
	require.NoError(t, f.put(colored("a", "red")))
	dryRun := []string{metav1.DryRunAll}
	_, err := f.Create(f.ctx, colored("b", "red"), nil, &metav1.CreateOptions{DryRun: dryRun})
	require.NoError(t, errors.Join(err, f.put(colored("a", "red")), f.put(colored("a", "blue"), dryRun...),
		f.put(colored("c", "red"), dryRun...), f.remove("a", metav1.DeleteOptions{DryRun: dryRun})))
	f.wantRevision(2)
}

func TestStoreWrites(t *testing.T) {
	f, obj := newFixture(t, nil), colored("a", "red")
	obj.Finalizers = []string{"example.com/f"}
	require.NoError(t, f.put(obj.DeepCopy()))
	_, err := f.Create(f.ctx, colored("a", "red"), nil, &metav1.CreateOptions{})
	wantCode(t, 409, err)
	stale, large := colored("b", "blue"), colored("a", "red")
	stale.ResourceVersion, large.Data = "1", map[string]string{"a": strings.Repeat("x", 1000)}
	_, err = f.Create(f.ctx, stale.DeepCopy(), nil, &metav1.CreateOptions{})
	wantCode(t, 400, err)
	stale.Name = "a"
	wantCode(t, 409, f.put(stale))
	large.Finalizers = obj.Finalizers
	wantCode(t, 413, f.put(large.DeepCopy()))
	large.Name = "b"
	wantCode(t, 413, f.put(large))
	wantCode(t, 400, f.put(colored("\x00", "red")))
	wantCode(t, 409, f.remove("a", *metav1.NewRVDeletionPrecondition("1")))
	wantCode(t, 404, f.remove("b", metav1.DeleteOptions{}))
	require.NoError(t, f.remove("a", metav1.DeleteOptions{}))
	require.NoError(t, f.put(colored("a", "red")))
	f.wantEvents(listOptions{ResourceVersion: "2"}, "MODIFIED ared@3", "DELETED ared@4")
}

func TestStoreFailures(t *testing.T) {
	for name, c := range map[string]struct {
		update func(context.Context, *object) (*object, error)
		code   int32
	}{
		"a lasting conflict": {func(context.Context, *object) (*object, error) { return nil, handlers.ErrConflict }, 409},
		"no object":          {func(context.Context, *object) (*object, error) { return nil, nil }, 500},
		"no version":         {func(context.Context, *object) (*object, error) { return &object{}, nil }, 500},
		"panic":              {func(context.Context, *object) (*object, error) { panic("broken") }, 500},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, func(s *store) { s.Update = c.update })
			require.NoError(t, f.put(colored("a", "red")))
			wantCode(t, c.code, f.put(colored("a", "blue")))
		})
	}
}

func TestStoreWithoutUpdateAndWatch(t *testing.T) {
	f := newFixture(t, func(s *store) { s.Update, s.Watch, s.Revision = nil, nil, nil })
	for _, obj := range []*object{colored("a", "red"), colored("b", "black"), colored("c", "red")} {
		_, err := f.Create(f.ctx, obj, nil, &metav1.CreateOptions{})
		require.NoError(t, err)
	}
	options := &listOptions{Limit: 1}
	for _, want := range []string{"a", "c"} {
		page, err := f.List(f.ctx, options)
		require.NoError(t, err)
		list := page.(*corev1.ConfigMapList)
		options.Continue = list.Continue
		if len(list.Items) != 1 || list.Items[0].Name != want {
			t.Errorf("got %v, want %s", list.Items, want)
		}
	}
	held := colored("d", "red")
	held.Finalizers = []string{"example.com/f"}
	_, err := f.Create(f.ctx, held, nil, &metav1.CreateOptions{})
	wantCode(t, 422, err)
	wantCode(t, 422, f.remove("a", metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationOrphan)}))
	wantCode(t, 404, f.remove("b", metav1.DeleteOptions{}))
	require.NoError(t, f.remove("a", metav1.DeleteOptions{}))
}

func TestStoreReadErrors(t *testing.T) {
	f := newFixture(t, nil)
	for code, all := range map[int32][]listOptions{
		400: {{ResourceVersion: "x"}, {ResourceVersion: "-1"}, {Continue: "x"}, {ResourceVersionMatch: "Exact"}},
		504: {{ResourceVersion: "9"}},
	} {
		for _, options := range all {
			_, err := f.List(f.ctx, &options)
			wantCode(t, code, err)
		}
	}
	_, err := f.Get(f.ctx, "a", &metav1.GetOptions{ResourceVersion: "9"})
	wantCode(t, 504, err)
	_, err = f.Watch(request.WithNamespace(f.ctx, "\xff"), &listOptions{})
	wantCode(t, 400, err)
}

func TestStoreWatch(t *testing.T) {
	f := newFixture(t, nil)
	for _, obj := range []*object{colored("a", "red"), colored("a", "blue"), colored("b", "red"), colored("a", "black")} {
		require.NoError(t, f.put(obj))
	}
	red := labels.Set{"color": "red"}.AsSelector()
	f.wantEvents(listOptions{ResourceVersion: "2"}, "MODIFIED ablue@3", "ADDED bred@4", "DELETED ablue@5")
	f.wantEvents(listOptions{ResourceVersion: "1", LabelSelector: red, AllowWatchBookmarks: true},
		"ADDED ared@2", "DELETED ared@3", "ADDED bred@4", "BOOKMARK @5")
	f.wantEvents(listOptions{SendInitialEvents: new(true), AllowWatchBookmarks: true}, "ADDED bred@4", "BOOKMARK @5")

	newFixture(t, func(s *store) {
		s.Watch = func(context.Context, handlers.Query, func(handlers.Change[object]) error) error {
			return fmt.Errorf("reading the log: %w", handlers.ErrExpired)
		}
	}).wantEvents(listOptions{ResourceVersion: "1"}, "ERROR 410")
}

func TestBrokenStoresEndAWatch(t *testing.T) {
	type change = handlers.Change[object]
	sending := func(c change) func(*store) {
		return func(s *store) {
			s.Watch = func(_ context.Context, _ handlers.Query, send func(change) error) error { return send(c) }
		}
	}
	for name, edit := range map[string]func(*store){
		"no revision":     sending(change{New: colored("a", "red")}),
		"another version": sending(change{Revision: 5, New: colored("a", "red")}),
		"no old version":  sending(change{Revision: 5, Old: colored("a", "red")}),
		"List fails": func(s *store) {
			s.List = func(context.Context, handlers.Query) ([]object, error) { return nil, errors.New("down") }
		},
	} {
		t.Run(name, func(t *testing.T) { newFixture(t, edit).wantEvents(listOptions{}, "ERROR 500") })
	}
}

func TestUnavailableStore(t *testing.T) {
	down := apierrors.NewServiceUnavailable("down")
	f := newFixture(t, func(s *store) {
		s.Get = func(context.Context, string, string) (*object, error) { return nil, down }
		s.List = func(context.Context, handlers.Query) ([]object, error) { return nil, down }
	})
	_, err := f.Get(f.ctx, "a", &metav1.GetOptions{})
	wantCode(t, 503, err)
	_, err = f.List(f.ctx, nil)
	wantCode(t, 503, err)
	wantCode(t, 503, f.put(colored("a", "red")))

	f = newFixture(t, func(s *store) { s.Revision = func(context.Context) (int64, error) { return 0, nil } })
	_, err = f.Watch(f.ctx, &listOptions{})
	wantCode(t, 500, err)
}

func TestListWithOptions(t *testing.T) {
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	scheme.AddTypeDefaultingFunc(&corev1.PodLogOptions{}, func(o any) { o.(*corev1.PodLogOptions).Container = "default" })
	list := handlers.ListWithOptions(scheme, corev1.SchemeGroupVersion.WithResource("configmaps"),
		func(_ context.Context, _ handlers.Query, o *corev1.PodLogOptions) ([]string, error) {
			return []string{o.Container}, nil
		})
	sent := requestctx.With(t.Context(), requestctx.ListOptions{Object: &corev1.PodLogOptions{Container: "sent"}})
	for want, ctx := range map[string]context.Context{"default": t.Context(), "sent": sent} {
		if got, err := list(ctx, handlers.Query{}); err != nil || got[0] != want {
			t.Errorf("got %v, %v, want %s", got, err, want)
		}
	}
}

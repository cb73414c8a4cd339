// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	root = "/configmaps/ns"
	// hiddenValue must not occur in anything that a guest receives.
	hiddenValue = "s3cret"
)

// byState hides the label "secret", unless the label "state" says otherwise.
func byState(m *corev1.ConfigMap) *corev1.ConfigMap {
	switch m.Labels["state"] {
	case "hidden":
		return nil
	case "panic":
		panic(m.Labels["secret"])
	case "public":
		return m
	}
	delete(m.Labels, "secret")
	return m
}

// object parses "NAME" or "NAME LABEL=VALUE,...".
func object(t *testing.T, text string) *corev1.ConfigMap {
	t.Helper()
	name, pairs, _ := strings.Cut(text, " ")
	set, err := labels.ConvertSelectorToLabelsMap(pairs)
	require.NoError(t, err)
	return &corev1.ConfigMap{Namespace: "ns", Name: name, UID: types.UID(name), Labels: set}
}

// summary is the inverse of object.
func summary(obj runtime.Object) string {
	m := obj.(*corev1.ConfigMap)
	return strings.TrimSpace(m.Name + " " + labels.Set(m.Labels).String())
}

func wantEqual[T any](t *testing.T, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// wantError checks the reason and the message of err, and that no part of its status has the hidden value.
func wantError(t *testing.T, err error, reason metav1.StatusReason, message string) {
	t.Helper()
	status, _ := json.Marshal(err)
	if err == nil || apierrors.ReasonForError(err) != reason || !strings.Contains(err.Error(), message) || strings.Contains(string(status), hiddenValue) {
		t.Errorf("got %v (%s), want %s with %q and no hidden value", err, status, reason, message)
	}
}

// fixture is a Store with the view byState.
type fixture struct {
	*Store[*corev1.ConfigMap]
	memory   *memoryStorage
	warnings []string
}

func newFixture(t *testing.T, objects ...string) *fixture {
	v, memory := newView(t, byState), &memoryStorage{}
	for _, text := range objects {
		memory.put(object(t, text))
	}
	rules := testStrategy{ObjectTyper: v.scheme, NameGenerator: names.SimpleNameGenerator}
	return &fixture{memory: memory, Store: v.Store(&genericregistry.Store{
		NewFunc:                  func() runtime.Object { return &corev1.ConfigMap{} },
		NewListFunc:              func() runtime.Object { return &corev1.ConfigMapList{} },
		DefaultQualifiedResource: corev1.Resource("configmaps"),
		KeyRootFunc:              func(context.Context) string { return root },
		KeyFunc: func(ctx context.Context, name string) (string, error) {
			return genericregistry.NamespaceKeyFunc(ctx, "/configmaps", name)
		},
		ObjectNameFunc: func(obj runtime.Object) (string, error) { return obj.(*corev1.ConfigMap).Name, nil },
		PredicateFunc: func(label labels.Selector, field fields.Selector) storage.SelectionPredicate {
			return storage.SelectionPredicate{Label: label, Field: field, GetAttrs: storage.DefaultNamespaceScopedAttr}
		},
		CreateStrategy: rules, UpdateStrategy: rules, DeleteStrategy: rules,
		Storage: genericregistry.DryRunnableStorage{Storage: memory},
	})}
}

func (f *fixture) AddWarning(_, text string) { f.warnings = append(f.warnings, text) }

func (f *fixture) guest(t *testing.T) context.Context {
	return warning.WithWarningRecorder(request.WithNamespace(as(t, "guest"), "ns"), f)
}

func (f *fixture) controller(t *testing.T) context.Context {
	return request.WithUser(f.guest(t), &user.DefaultInfo{Name: user.KubeControllerManager})
}

// stored returns the summaries of the whole objects.
func (f *fixture) stored() (all []string) {
	objects := f.memory.at(len(f.memory.events))
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		all = append(all, summary(objects[key]))
	}
	return all
}

// testStrategy quotes the secret in an error if the label "color" is "invalid", and in a warning if it is "odd".
type testStrategy struct {
	runtime.ObjectTyper
	names.NameGenerator
}

func (testStrategy) NamespaceScoped() bool                                     { return true }
func (testStrategy) AllowCreateOnUpdate(context.Context) bool                  { return false }
func (testStrategy) AllowUnconditionalUpdate(context.Context) bool             { return true }
func (testStrategy) Canonicalize(runtime.Object)                               {}
func (testStrategy) PrepareForCreate(context.Context, runtime.Object)          {}
func (testStrategy) PrepareForUpdate(_ context.Context, _, _ runtime.Object)   {}
func (testStrategy) Validate(context.Context, runtime.Object) field.ErrorList  { return nil }
func (testStrategy) WarningsOnCreate(context.Context, runtime.Object) []string { return nil }

func (testStrategy) ValidateUpdate(_ context.Context, obj, _ runtime.Object) field.ErrorList {
	if set := obj.(*corev1.ConfigMap).Labels; set["color"] == "invalid" {
		return field.ErrorList{field.Forbidden(field.NewPath("color"), "conflicts with "+strconv.Quote(set["secret"]))}
	}
	return nil
}

func (testStrategy) WarningsOnUpdate(_ context.Context, obj, _ runtime.Object) []string {
	if set := obj.(*corev1.ConfigMap).Labels; set["color"] == "odd" {
		return []string{"odd with " + strconv.Quote(set["secret"])}
	}
	return nil
}

// memoryStorage keeps every write. The resource version is the number of writes.
type memoryStorage struct {
	storage.Interface
	events []watch.Event
	// beforeList is optional, and can make a list fail.
	beforeList func(storage.ListOptions) error
}

func (*memoryStorage) Versioner() storage.Versioner { return storage.APIObjectVersioner{} }

func (s *memoryStorage) at(revision int) map[string]*corev1.ConfigMap {
	objects := map[string]*corev1.ConfigMap{}
	for _, event := range s.events[:revision] {
		m := event.Object.(*corev1.ConfigMap)
		objects[root+"/"+m.Name] = m
		if event.Type == watch.Deleted {
			delete(objects, root+"/"+m.Name)
		}
	}
	return objects
}

func (s *memoryStorage) record(eventType watch.EventType, m *corev1.ConfigMap) {
	m.ResourceVersion = strconv.Itoa(len(s.events) + 1)
	s.events = append(s.events, watch.Event{Type: eventType, Object: m.DeepCopy()})
}

func (s *memoryStorage) current(key string) *corev1.ConfigMap {
	return s.at(len(s.events))[key].DeepCopy()
}

func (s *memoryStorage) put(m *corev1.ConfigMap) {
	if s.current(root+"/"+m.Name) == nil {
		s.record(watch.Added, m)
	} else {
		s.record(watch.Modified, m)
	}
}

func (s *memoryStorage) Get(_ context.Context, key string, _ storage.GetOptions, out runtime.Object) error {
	m := s.current(key)
	if m == nil {
		return storage.NewKeyNotFoundError(key, 0)
	}
	m.DeepCopyInto(out.(*corev1.ConfigMap))
	return nil
}

func (s *memoryStorage) Create(ctx context.Context, key string, obj, out runtime.Object, _ uint64) error {
	if s.current(key) != nil {
		return storage.NewKeyExistsError(key, 0)
	}
	s.put(obj.(*corev1.ConfigMap))
	return s.Get(ctx, key, storage.GetOptions{}, out)
}

func (s *memoryStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, _ bool, preconditions *storage.Preconditions, update storage.UpdateFunc, _ runtime.Object,
) error {
	old := &corev1.ConfigMap{}
	if err := s.Get(ctx, key, storage.GetOptions{}, old); err != nil {
		return err
	}
	if err := preconditions.Check(key, old); err != nil {
		return err
	}
	revision, err := s.Versioner().ObjectResourceVersion(old)
	if err != nil {
		return err
	}
	updated, _, err := update(old, storage.ResponseMeta{ResourceVersion: revision})
	if err != nil {
		return err
	}
	s.put(updated.(*corev1.ConfigMap))
	return s.Get(ctx, key, storage.GetOptions{}, out)
}

func (s *memoryStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions, validate storage.ValidateObjectFunc,
	_ runtime.Object, _ storage.DeleteOptions,
) error {
	if err := s.Get(ctx, key, storage.GetOptions{}, out); err != nil {
		return err
	}
	if err := preconditions.Check(key, out); err != nil {
		return err
	}
	if err := validate(ctx, out); err != nil {
		return err
	}
	s.record(watch.Deleted, out.(*corev1.ConfigMap))
	return nil
}

// GetList ignores selectors.
func (s *memoryStorage) GetList(_ context.Context, key string, opts storage.ListOptions, out runtime.Object) (err error) {
	if s.beforeList != nil {
		if err := s.beforeList(opts); err != nil {
			return err
		}
	}
	from, revision := "", int64(len(s.events))
	if opts.Predicate.Continue != "" {
		from, revision, err = storage.DecodeContinue(opts.Predicate.Continue, key+"/")
	} else if opts.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
		revision, err = strconv.ParseInt(opts.ResourceVersion, 10, 64)
	}
	if err != nil {
		return err
	}
	list, objects := out.(*corev1.ConfigMapList), s.at(int(revision))
	list.ListMeta = metav1.ListMeta{ResourceVersion: strconv.FormatInt(revision, 10)}
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(objects)), func(k string) bool { return k < from || (!opts.Recursive && k != key) })
	if limit := opts.Predicate.Limit; limit > 0 && int64(len(keys)) > limit {
		remaining := int64(len(keys)) - limit
		keys, list.RemainingItemCount = keys[:limit], &remaining
		list.Continue, err = storage.EncodeContinue(keys[limit-1]+"\x00", key+"/", revision)
	}
	for _, k := range keys {
		list.Items = append(list.Items, *objects[k].DeepCopy())
	}
	return err
}

// Watch sends the writes after the resource version, and then ends. It ignores selectors.
func (s *memoryStorage) Watch(_ context.Context, _ string, opts storage.ListOptions) (watch.Interface, error) {
	revision, err := strconv.Atoi(opts.ResourceVersion)
	if err != nil {
		return nil, err
	}
	events := make(chan watch.Event, len(s.events))
	for _, event := range s.events[revision:] {
		events <- event
	}
	close(events)
	return watch.NewProxyWatcher(events), nil
}

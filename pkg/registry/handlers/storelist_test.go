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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/metadataview"
)

const (
	memoryLimit = 400 << 10
	largeSize   = 10_000
)

// smallMemory is a server with a thousandth of a realistic memory limit and object size.
type smallMemory struct{ generic.RESTOptionsGetter }

func (smallMemory) LimitStore(open generic.StorageDecorator) (generic.StorageDecorator, int64) {
	return open, 16 << 10
}
func (smallMemory) MemoryLimit() int64                                    { return memoryLimit }
func (smallMemory) ObserveStore(schema.GroupResource, int64)              {}
func (smallMemory) AdmitListItem(context.Context, int64) error            { return nil }
func (smallMemory) ReserveResponse(context.Context, runtime.Object) error { return nil }

func (smallMemory) WatchReservation(context.Context) func(int64) error {
	return func(int64) error { return nil }
}

func checkFits(t *testing.T, what string, items []object) {
	t.Helper()
	var size int
	for _, item := range items {
		size += len(item.Data["content"])
	}
	if size > memoryLimit/4 {
		t.Errorf("%s has %d bytes, with a memory limit of %d", what, size, memoryLimit)
	}
}

// newLargeFixture has 40 small objects and then 60 large ones, and a history of 5 changes. Every other object is hidden.
func newLargeFixture(t *testing.T) (f fixture, visible []string) {
	f = newFixtureOn(t, smallMemory{}, func(s *store) {
		good := *s
		s.List = func(ctx context.Context, q handlers.Query) ([]object, error) {
			if revision, _ := good.Revision(ctx); q.Revision != 0 && q.Revision < revision-5 {
				return nil, handlers.ErrExpired
			}
			items, err := good.List(ctx, q)
			checkFits(t, "a result of List", items)
			return items, err
		}
	})
	for i := range 100 {
		obj := colored(fmt.Sprintf("%02d", i), []string{"red", "black"}[i%2])
		if i >= 40 {
			obj.Data = map[string]string{"content": strings.Repeat("x", largeSize)}
		}
		if i%2 == 0 {
			visible = append(visible, obj.Name)
		}
		require.NoError(t, f.put(obj))
	}
	return f, visible
}

func checkNames(t *testing.T, want []string, items []object) {
	t.Helper()
	var got []string
	for _, item := range items {
		got = append(got, item.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("names (-want +got):\n%s", diff)
	}
}

func (f fixture) page(options listOptions) *corev1.ConfigMapList {
	f.t.Helper()
	list, err := f.List(f.ctx, &options)
	require.NoError(f.t, err)
	checkFits(f.t, "a response", list.(*corev1.ConfigMapList).Items)
	return list.(*corev1.ConfigMapList)
}

func TestPagesAreBoundedByBytes(t *testing.T) {
	f, visible := newLargeFixture(t)
	page := f.page(listOptions{Limit: 500})
	items := page.Items
	for page.Continue != "" {
		if key, _, _ := storage.DecodeContinue(page.Continue, "/"); key != "/"+items[len(items)-1].Name+"\x00" {
			t.Errorf("the token names %q, which is not the last visible object", key)
		}
		page = f.page(listOptions{Limit: 500, Continue: page.Continue})
		items = append(items, page.Items...)
	}
	checkNames(t, visible, items)
}

func TestUnpagedListsFitOrAreRefused(t *testing.T) {
	f, visible := newLargeFixture(t)
	_, err := f.List(f.ctx, nil)
	wantCode(t, 507, err)
	require.NoError(t, f.put(colored("98", "blue")))
	checkNames(t, []string{"98"}, f.page(listOptions{LabelSelector: labels.Set{"color": "blue"}.AsSelector()}).Items)
	f.ctx = metadataview.With(f.ctx)
	checkNames(t, visible, f.page(listOptions{}).Items)
}

func TestDeleteCollectionKeepsNoLargeObjects(t *testing.T) {
	f, visible := newLargeFixture(t)
	ctx := request.WithRequestInfo(f.ctx, &request.RequestInfo{Verb: "deletecollection"})
	deleted, err := f.DeleteCollection(ctx, rest.ValidateAllObjectFunc, &metav1.DeleteOptions{}, nil)
	require.NoError(t, err)
	checkFits(t, "the response", deleted.(*corev1.ConfigMapList).Items)
	checkNames(t, visible, deleted.(*corev1.ConfigMapList).Items)
	f.wantRevision(151)
}

func TestExpiredPageHasAToken(t *testing.T) {
	f, _ := newLargeFixture(t)
	first := f.page(listOptions{Limit: 1})
	for i := range 6 {
		require.NoError(t, f.put(colored("00", fmt.Sprint(i))))
	}
	_, err := f.List(f.ctx, &listOptions{Limit: 1, Continue: first.Continue})
	wantCode(t, 410, err)
	status, _ := errors.AsType[*apierrors.StatusError](err)
	checkNames(t, []string{"02"}, f.page(listOptions{Limit: 1, Continue: status.ErrStatus.Continue}).Items)
}

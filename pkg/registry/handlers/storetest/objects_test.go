// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCheckWithChangesOnlyTheGivenFields(t *testing.T) {
	s := new(memstore.Memory[object, *object]).Store()
	editUpdate(func(obj, old *object) { obj.Immutable = old.Immutable })(&s, s)
	require.NoError(t, CheckWith(t.Context(), s, &object{}, &object{Data: map[string]string{"a": "b"}}))
	if err := CheckWith(t.Context(), s, &object{}, &object{Immutable: new(true)}); !strings.Contains(fmt.Sprint(err), "immutable") {
		t.Errorf("got %v, want the field that was not updated", err)
	}
}

func TestMadeUpValuesReachNestedFields(t *testing.T) {
	s := new(memstore.Memory[appsv1.DaemonSet, *appsv1.DaemonSet]).Store()
	require.NoError(t, Check(t.Context(), s, &appsv1.DaemonSet{}))
	update := s.Update
	s.Update = func(ctx context.Context, obj *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
		obj.Status.Conditions = nil
		return update(ctx, obj)
	}
	if err := Check(t.Context(), s, &appsv1.DaemonSet{}); !strings.Contains(fmt.Sprint(err), "lastTransitionTime") {
		t.Errorf("got %v, want the dropped condition", err)
	}
}

func TestConstraintExcusesOnlyItsField(t *testing.T) {
	s := new(memstore.Memory[object, *object]).Store()
	create := s.Create
	s.Create = func(ctx context.Context, obj *object) (*object, error) {
		if obj.Immutable != nil {
			return nil, errors.New("violates a constraint")
		}
		return create(ctx, obj)
	}
	require.NoError(t, Check(t.Context(), s, &object{}))
	editUpdate(func(obj, old *object) { obj.Data = old.Data })(&s, s)
	if err := Check(t.Context(), s, &object{}); !strings.Contains(fmt.Sprint(err), "value2") {
		t.Errorf("got %v, want the data that was not updated", err)
	}
}

func TestWatchThatIgnoresItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := new(memstore.Memory[object, *object])
		s := memory.Store()
		s.Watch = func(_ context.Context, q query, send func(change) error) error {
			return memory.Watch(t.Context(), q, send)
		}
		if err := Check(t.Context(), s, &object{}); !strings.Contains(fmt.Sprint(err), "must return when its context is done") {
			t.Errorf("got %v, want an error about the context", err)
		}
	})
}

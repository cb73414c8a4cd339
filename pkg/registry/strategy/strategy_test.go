// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

type labelingStrategy struct {
	strategy.Base[*corev1.Namespace]
}

func (labelingStrategy) Canonicalize(ns *corev1.Namespace) {
	ns.Labels = map[string]string{"canonical": "yes"}
}

func TestBaseDefaults(t *testing.T) {
	t.Parallel()
	object := func(label string) *corev1.Namespace {
		return &corev1.Namespace{
			Name: "x", Labels: map[string]string{"a": label}, Generation: 3,
			Spec:   corev1.NamespaceSpec{Finalizers: []corev1.FinalizerName{"f"}},
			Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive},
		}
	}
	var base strategy.Base[*corev1.Namespace]
	ctx := t.Context()
	created, updated, old := object("created"), object("updated"), object("old")

	base.PrepareForCreate(ctx, created)
	base.Canonicalize(created)
	base.PrepareForUpdate(ctx, updated, old)
	if errs := base.Validate(ctx, created); len(errs) > 0 {
		t.Errorf("Validate returned %v, want no errors", errs)
	}
	if errs := base.ValidateUpdate(ctx, updated, old); len(errs) > 0 {
		t.Errorf("ValidateUpdate returned %v, want no errors", errs)
	}
	if warnings := base.WarningsOnCreate(ctx, created); len(warnings) > 0 {
		t.Errorf("WarningsOnCreate returned %q, want no warnings", warnings)
	}
	if warnings := base.WarningsOnUpdate(ctx, updated, old); len(warnings) > 0 {
		t.Errorf("WarningsOnUpdate returned %q, want no warnings", warnings)
	}
	for label, got := range map[string]*corev1.Namespace{"created": created, "updated": updated, "old": old} {
		if diff := cmp.Diff(object(label), got); diff != "" {
			t.Errorf("the %s object was changed (-before +after):\n%s", label, diff)
		}
	}
	if base.AllowCreateOnUpdate(ctx) {
		t.Error("AllowCreateOnUpdate = true, want false")
	}
	if base.AllowUnconditionalUpdate(ctx) {
		t.Error("AllowUnconditionalUpdate = true, want false")
	}
	if config := base.DeclarativeValidationConfig(); !reflect.ValueOf(config).IsZero() {
		t.Errorf("DeclarativeValidationConfig = %+v, want the zero value", config)
	}
}

func TestBaseIsOverridden(t *testing.T) {
	t.Parallel()
	ns := &corev1.Namespace{}
	labelingStrategy{}.Canonicalize(ns)
	if ns.Labels["canonical"] != "yes" {
		t.Error("the overriding Canonicalize was not called")
	}
}

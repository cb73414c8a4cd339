// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"context"
	"testing"

	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

func TestEmptyStatusIsValidOnCreate(t *testing.T) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	scheme.AddValidationFunc(&corev1.Pod{}, func(context.Context, operation.Operation, any, any) field.ErrorList {
		return field.ErrorList{field.Required(field.NewPath("spec", "nodeName"), ""), field.Required(field.NewPath("status", "phase"), "")}
	})
	ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{APIVersion: "v1"})
	for name, c := range map[string]struct {
		kind    operation.Type
		message string
		want    int
	}{
		"create":               {operation.Create, "", 1},
		"create with a status": {operation.Create, "set", 2},
		"update":               {operation.Update, "", 2},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Message: c.message}}
		errs := strategy.NewGeneratedValidation(scheme, "v1").ValidateDeclaratively(ctx, pod, pod, nil, c.kind, rest.DeclarativeValidationConfig{})
		if len(errs) != c.want || errs[0].Field != "spec.nodeName" {
			t.Errorf("%s: got %v, want %d errors", name, errs, c.want)
		}
	}
}

func TestMetadataErrorIsNotLoggedAsMismatch(t *testing.T) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	ctx := klog.NewContext(t.Context(), funcr.New(func(_, message string) { t.Errorf("logged %s", message) }, funcr.Options{}))
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{APIVersion: "v1"})
	pod := &corev1.Pod{Name: "a", Generation: -1}
	errs := strategy.Default[*corev1.Pod]{}.Validate(ctx, pod)
	errs = strategy.NewGeneratedValidation(scheme, "v1").ValidateDeclaratively(ctx, pod, nil, errs, operation.Create, rest.DeclarativeValidationConfig{})
	if len(errs) != 1 || errs[0].Field != "metadata.generation" {
		t.Errorf("got %v, want an error for metadata.generation", errs)
	}
}

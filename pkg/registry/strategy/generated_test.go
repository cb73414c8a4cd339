// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"testing"

	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

func TestMetadataErrorIsNotLoggedAsMismatch(t *testing.T) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	ctx := klog.NewContext(t.Context(), funcr.New(func(_, message string) { t.Errorf("logged %s", message) }, funcr.Options{}))
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{APIVersion: "v1"})
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a", Generation: -1}}
	errs := strategy.Default[*corev1.Pod]{}.Validate(ctx, pod)
	errs = strategy.NewGeneratedValidation(scheme, "v1").ValidateDeclaratively(ctx, pod, nil, errs, operation.Create, rest.DeclarativeValidationConfig{})
	if len(errs) != 1 || errs[0].Field != "metadata.generation" {
		t.Errorf("got %v, want an error for metadata.generation", errs)
	}
}

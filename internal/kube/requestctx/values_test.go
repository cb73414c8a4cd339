// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package requestctx

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestValuesAreKeyedByType(t *testing.T) {
	want := ListOptions{&metav1.ListOptions{}}
	ctx := With(With(t.Context(), want), Schemas{})
	if got, ok := From[ListOptions](ctx); !ok || got != want {
		t.Errorf("got %v, %t, want the options", got, ok)
	}
	if _, ok := From[Selection](ctx); ok {
		t.Error("got a Selection that was not set")
	}
}

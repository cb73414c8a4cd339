// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/storage"
)

// failFastStorage embeds storage.Interface, so a new method would compile, but hang during an outage.
func TestFailFastKnowsEveryStorageMethod(t *testing.T) {
	t.Parallel()
	want := map[string]bool{}
	for _, wrapped := range []string{"Create", "Delete", "Get", "GetList", "GuaranteedUpdate", "Watch"} {
		want[wrapped] = true
	}
	for _, notARequest := range []string{
		"CompactRevision", "EnableResourceSizeEstimation", "GetCurrentResourceVersion", "ReadinessCheck",
		"RequestWatchProgress", "Stats", "Versioner",
	} {
		want[notARequest] = true
	}
	got := map[string]bool{}
	for method := range reflect.TypeFor[storage.Interface]().Methods() {
		got[method.Name] = true
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("wrap each new method that serves requests in failfast.go, and list it here (-known +upstream):\n%s", diff)
	}
}

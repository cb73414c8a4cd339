// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategytest

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTruncateMapsKeepsTheFirstKey(t *testing.T) {
	type object struct{ Items []*map[string]int }
	got := object{Items: []*map[string]int{{"b": 2, "a": 1, "c": 3}, nil}}
	TruncateMaps(reflect.ValueOf(&got))
	if diff := cmp.Diff(object{Items: []*map[string]int{{"a": 1}, nil}}, got); diff != "" {
		t.Errorf("object (-want +got):\n%s", diff)
	}
}

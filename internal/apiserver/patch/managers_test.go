// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
)

func TestTooManyOwned(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		managers, fields int
		want             bool
	}{
		"none":                            {0, 0, false},
		"ten managers of 1000 fields":     {10, 1000, false},
		"two managers of 10,000 fields":   {2, 10_000, false},
		"three managers of 10,000 fields": {3, 10_000, true},
		"one of 20,000":                   {1, 20_000, true},
		"1000 managers of a field":        {1000, 1, false},
		"10,000 managers of a field":      {10_000, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var managers []metav1.ManagedFieldsEntry
			fields := metav1.NewFieldsV1(`{"f:spec":{` + strings.Trim(list(test.fields, `"f:#":{}`), "[]") + `}}`)
			for range test.managers {
				managers = append(managers, metav1.ManagedFieldsEntry{FieldsV1: fields})
			}
			if got := patch.TooManyOwned(managers); got != test.want {
				t.Errorf("TooManyOwned() = %t, want %t", got, test.want)
			}
		})
	}
}

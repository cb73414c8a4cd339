// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

func TestTruncateErrors(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ found, kept int }{{0, 0}, {strategy.MaxErrors, strategy.MaxErrors}, {strategy.MaxErrors + 1, strategy.MaxErrors}} {
		errs := make(field.ErrorList, test.found)
		for i := range errs {
			errs[i] = field.Required(field.NewPath("items").Index(i), "")
		}
		got := strategy.TruncateErrors(errs)
		if len(got) != test.kept || (test.kept > 0 && got[0] != errs[0]) {
			t.Errorf("%d errors were truncated to %d, want the first %d", test.found, len(got), test.kept)
		}
	}
}

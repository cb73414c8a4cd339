// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import "testing"

func TestSignatureDistinguishesPackages(t *testing.T) {
	m := method{"Back", []string{contextType, "*a.io/api/v1.DB", "*a.io/pkg/v1.Request"}, []string{"[]a.io/api/v1.DB", "net/http.Handler", "error"}}
	const want = "func (Handlers) Back(context.Context, *a.io/api/v1.DB, *a.io/pkg/v1.Request) ([]a.io/api/v1.DB, http.Handler, error)"
	if got := m.String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

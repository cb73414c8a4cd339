// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen_test

import (
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestGeneratedServerWorks(t *testing.T) {
	require.Extended(t)
	dir := newModule(t, "served")
	if out, err := generate(t, dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := goCommand(t, dir, "test", "-vet=off", "-ldflags=-s -w", "./..."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

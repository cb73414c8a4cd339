// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen_test

import (
	"os"
	"testing"
)

func TestGeneratedServerWorks(t *testing.T) {
	if os.Getenv("PINNACE_TEST_EXTENDED") == "" {
		t.Skip(`not applicable: links a server; run "make test-extended"`)
	}
	dir := newModule(t, "served")
	if out, err := generate(t, dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := goCommand(t, dir, "test", "-vet=off", "-ldflags=-s -w", "./..."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

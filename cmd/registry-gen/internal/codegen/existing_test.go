// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestExistingTypesAreServed(t *testing.T) {
	require.Extended(t)
	dir := newModule(t, "existing")
	out, err := generate(t, dir, "--strict=false")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var warnings strings.Builder
	for line := range strings.Lines(out) {
		if warning, ok := strings.CutPrefix(line, "registry-gen: warning: "); ok {
			warnings.WriteString(strings.TrimPrefix(warning, dir))
		}
	}
	want, err := os.ReadFile(filepath.Join(dir, "warnings"))
	require.NoError(t, err)
	if diff := cmp.Diff(string(want), warnings.String()); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
	// Only a package without DeepCopy methods gets a file.
	written, _ := filepath.Glob(filepath.Join(dir, "api/*/zz_*"))
	if len(written) != 2 || strings.Contains(out, "wrote api/v2") || strings.Contains(out, "wrote other/") {
		t.Errorf("existing packages were changed:\n%s", out)
	}
	if out, err := goCommand(t, dir, "test", "-vet=off", "-ldflags=-s -w", "./..."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	file := filepath.Join(dir, "api/v2/lamp_types.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), ", Status: l.State", "", 1)), 0o600))
	if out, _ := goCommand(t, dir, "test", "-vet=off", "./pkg/apis/lamps"); !strings.Contains(out, "the object changed") {
		t.Errorf("the round-trip test missed a ConvertTo that loses the status:\n%s", out)
	}
}

func TestReservedNamesAreServed(t *testing.T) {
	require.Extended(t)
	dir := newModule(t, "names")
	if out, err := generate(t, dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := goCommand(t, dir, "test", "-vet=off", "-ldflags=-s -w", "./..."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

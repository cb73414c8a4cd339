// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// buildNextRelease adds testdata/next to a copy of this module. That release has the hub v2, which renames spec.content
// to spec.body, and a second kind with the same generic store. It leaves the store of Reports as it is.
func buildNextRelease(t *testing.T) string {
	dir := t.TempDir()
	noError(t, os.CopyFS(dir, os.DirFS(".")))
	noError(t, os.Remove(filepath.Join(dir, "pkg/apis/reports/doc.go")))
	noError(t, os.CopyFS(dir, os.DirFS("testdata/next")))
	pinnace, err := exec.Command("go", "list", "-m", "-f={{.Dir}}", "github.com/pinnace-io/pinnace").Output()
	noError(t, err)
	goCommand := func(args ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		t.Logf("go %s: %s", args[0], out)
		return string(out), err
	}
	_, err = goCommand("mod", "edit", "-replace=github.com/pinnace-io/pinnace="+strings.TrimSpace(string(pinnace)))
	noError(t, err)

	store := filepath.Join(dir, "pkg/registry/reports/report/handlers.go")
	text, err := os.ReadFile(store)
	noError(t, err)
	noError(t, os.WriteFile(store, []byte(strings.Replace(string(text), "reports/v1", "reports/v2", 1)), 0o600))
	if out, err := goCommand("generate"); err == nil || !strings.Contains(out, "the store uses Report of v2, but the storage version is v1") {
		t.Fatalf("generating with a store of the hub's type: got %v, want an error that names both versions", err)
	}
	noError(t, os.WriteFile(store, text, 0o600))
	_, err = goCommand("generate")
	noError(t, err)
	_, err = goCommand("build", "-ldflags=-s -w", "-o=next")
	noError(t, err)
	return filepath.Join(dir, "next")
}

func TestNewVersionAndRollback(t *testing.T) {
	t.Parallel()
	const (
		v2       = "/apis/reports.example.com/v2/namespaces/default/reports"
		scanners = "/apis/reports.example.com/v2/scanners"
	)
	binary, db := buildNextRelease(t), startPostgres(t)
	current := startProcess(t, os.Args[0], db)
	db.seed(t, "default", "released", 1, 3)
	current.expect(t, "POST", reportsPath, `{"metadata":{"name":"old"},"spec":{"content":"xxx"}}`, "201 {")

	// Both releases run, as in a rolling update.
	next := startProcess(t, binary, db)
	next.expect(t, "POST", v2, `{"metadata":{"name":"new"},"spec":{"body":"xxx"}}`, "201 {")
	next.expect(t, "POST", scanners, `{"metadata":{"name":"old"},"image":"scan:1"}`, "201 {")
	names := []string{"/released1", "/old", "/new"}
	for _, name := range names {
		next.expect(t, "PATCH", v2+name, `{"metadata":{"labels":{"by":"next"}}}`, `"body":"xxx"`)
		next.expect(t, "PATCH", v2+name+"/status", `{"status":{"bytes":3}}`, `"body":"xxx"`)
		next.expect(t, "GET", reportsPath+name, "", `"content":"xxx"`)
	}
	current.kill()

	rolledBack := startProcess(t, os.Args[0], db)
	for _, name := range names {
		rolledBack.expect(t, "PATCH", reportsPath+name, `{"metadata":{"labels":{"by":"current"}}}`, `"content":"xxx"},"status":{"bytes":3}`)
	}
	checkEqual(t, "whole reports in v2", len(names), strings.Count(next.send(t, "GET", v2, ""), `"body":"xxx"`))
	next.expect(t, "DELETE", v2, "", "200 {")
	rolledBack.expect(t, "GET", reportsPath, "", `"items":[]`)
	next.expect(t, "GET", scanners+"/old", "", `"image":"scan:1"`)
}

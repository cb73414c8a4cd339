// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// A write is lost, and another takes its place. A client that has seen the lost one must not take it for current.
func TestLostWriteIsNotReused(t *testing.T) {
	t.Parallel()
	readme, err := os.ReadFile("README.md")
	noError(t, err)
	_, bump, _ := strings.Cut(string(readme), "```sql\n")
	bump, _, _ = strings.Cut(bump, "```")

	db := startPostgres(t)
	server := startProcess(t, os.Args[0], db)
	// After a restart, each pooled connection can fail once.
	expect := func(method, path, body, want string) (response string) {
		t.Helper()
		pollUntil(t, "the database is available", func() bool {
			response = server.send(t, method, path, body)
			return !strings.Contains(response, unavailable)
		})
		if !strings.Contains(response, want) {
			t.Fatalf("%s %s: got %s, want %s", method, path, response, want)
		}
		return response
	}
	label := func(value string) (version string) {
		response := expect(http.MethodPatch, reportsPath+"/a", `{"metadata":{"labels":{"by":"`+value+`"}}}`, "200 {")
		return regexp.MustCompile(`"resourceVersion":"(\d+)"`).FindStringSubmatch(response)[1]
	}
	whileStopped := func(script string) {
		db.stop(t)
		command := exec.CommandContext(t.Context(), "sh", "-ec", script)
		command.Dir = db.command().Dir
		noError(t, command.Run())
		db.start(t)
	}
	wantOutdated := func(version string) {
		t.Helper()
		stale := `{"metadata":{"name":"a","resourceVersion":"` + version + `"},"spec":{}}`
		expect(http.MethodGet, reportsPath+"?watch=true&timeoutSeconds=2&resourceVersion="+version, "", `"code":410`)
		expect(http.MethodPut, reportsPath+"/a", stale, "409 ")
	}
	expect(http.MethodPost, reportsPath, `{"metadata":{"name":"a"},"spec":{}}`, "201 ")

	// The server keeps running during a failover to an outdated copy.
	label("first")
	whileStopped("cp -a data copy")
	lost := label("lost")
	whileStopped("rm -r data; mv copy data")
	label("second")
	wantOutdated(lost)

	// PostgreSQL keeps running while the tables are restored.
	db.exec(t, `CREATE TABLE saved AS TABLE reports; CREATE TABLE saved_revision AS TABLE revision`)()
	lost = label("lost")
	db.exec(t, `DELETE FROM reports; INSERT INTO reports TABLE saved;
		DELETE FROM revision; INSERT INTO revision TABLE saved_revision;`+bump)()
	label("third")
	wantOutdated(lost)
}

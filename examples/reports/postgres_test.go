// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/util/wait"
)

// startPostgres starts a database that listens only on a Unix socket, and returns its URL.
func startPostgres(t *testing.T) string {
	t.Helper()
	candidates, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // Debian keeps it out of PATH
	if found, err := exec.LookPath("initdb"); err == nil {
		candidates = append(candidates, found)
	}
	if len(candidates) == 0 {
		t.Fatal("initdb was not found; install the package postgresql from Debian or conda-forge")
	}
	bin := filepath.Dir(candidates[len(candidates)-1])
	dir, err := os.MkdirTemp("/tmp", "reports-") //nolint:usetesting // another user needs access, and a short path
	noError(t, err)
	t.Cleanup(func() { noError(t, os.RemoveAll(dir)) })

	attributes := &syscall.SysProcAttr{}
	if os.Geteuid() == 0 { // PostgreSQL refuses to run as root
		nobody, err := user.Lookup("nobody")
		noError(t, err)
		uid, _ := strconv.Atoi(nobody.Uid)
		gid, _ := strconv.Atoi(nobody.Gid)
		noError(t, os.Chown(dir, uid, gid))
		attributes.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	}
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(bin, program), append(args, "-D", "data")...)
		cmd.Dir, cmd.SysProcAttr, cmd.Stderr = dir, attributes, t.Output()
		return cmd
	}
	initdb := command("initdb", "--username=reports", "--auth=trust", "--encoding=UTF8", "--no-locale", "--no-sync")
	noError(t, initdb.Run())
	server := command("postgres", "-k", dir, "-c", "listen_addresses=", "-c", "fsync=off")
	noError(t, server.Start())
	t.Cleanup(func() {
		noError(t, server.Process.Signal(syscall.SIGINT))
		noError(t, server.Wait())
	})

	url := "postgres://reports@/postgres?host=" + dir
	pollUntil(t, "PostgreSQL accepts connections", func() bool {
		conn, err := pgx.Connect(t.Context(), url)
		return err == nil && conn.Close(t.Context()) == nil
	})
	return url
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func pollUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	condition := func(context.Context) (bool, error) { return done(), nil }
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, condition); err != nil {
		t.Fatalf("waiting until %s: %v", what, err)
	}
}

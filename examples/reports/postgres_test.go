// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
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

// database is a PostgreSQL server that listens only on a Unix socket.
type database struct {
	url     string
	command func() *exec.Cmd
	// running is nil while the server is stopped.
	running *exec.Cmd
}

func startPostgres(t testing.TB) *database {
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
	db := &database{url: "postgres://reports@/postgres?host=" + dir, command: func() *exec.Cmd {
		return command("postgres", "-k", dir, "-c", "listen_addresses=", "-c", "fsync=off", "-c", "autovacuum=off", "-c", "log_min_messages=panic")
	}}
	t.Cleanup(func() { db.stop(t) })
	db.start(t)
	return db
}

func (db *database) start(t testing.TB) {
	cmd := db.command()
	noError(t, cmd.Start())
	db.running = cmd
	pollUntil(t, "PostgreSQL accepts connections", func() bool {
		conn, err := pgx.Connect(t.Context(), db.url)
		return err == nil && conn.Close(t.Context()) == nil
	})
}

func (db *database) stop(t testing.TB) {
	if db.running != nil {
		noError(t, db.running.Process.Signal(syscall.SIGINT))
		noError(t, db.running.Wait())
		db.running = nil
	}
}

// exec runs statements, and returns a function that ends their session.
func (db *database) exec(t testing.TB, statements string) (disconnect func()) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), db.url)
	noError(t, err)
	_, err = conn.Exec(t.Context(), statements)
	noError(t, err)
	return func() { noError(t, conn.Close(t.Context())) }
}

func (db *database) count(t testing.TB, query string) (n int) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), db.url)
	noError(t, err)
	defer conn.Close(t.Context())
	noError(t, conn.QueryRow(t.Context(), query).Scan(&n))
	return n
}

// seed adds the reports PREFIX1 to PREFIXn, whose content is size times "x", in the format of the first release. Open
// watches expire.
func (db *database) seed(t testing.TB, namespace, prefix string, n, size int) {
	t.Helper()
	db.exec(t, fmt.Sprintf(`INSERT INTO reports SELECT '%[1]s', '%[2]s' || i, current + i, NULL, convert_to(format(
'{"metadata":{"namespace":"%[1]s","name":"%[2]s%%s","uid":"%%s","resourceVersion":"%%s"},"spec":{"content":"%%s"}}',
i, gen_random_uuid(), current + i, repeat('x', %[4]d)), 'UTF8') FROM revision, generate_series(1, %[3]d) AS i;
UPDATE revision SET current = current + %[3]d, compacted = current + %[3]d`, namespace, prefix, n, size))()
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func pollUntil(t testing.TB, what string, done func() bool) {
	t.Helper()
	condition := func(context.Context) (bool, error) { return done(), nil }
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, condition); err != nil {
		t.Fatalf("waiting until %s: %v", what, err)
	}
}

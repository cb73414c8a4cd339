// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
)

const (
	anyReport   = `{"metadata":{"generateName":"r"},"spec":{}}`
	unavailable = `"message":"a backend of the server is unavailable; see the server's log","reason":"ServiceUnavailable"`
	lockRow     = `BEGIN; SELECT FROM revision FOR UPDATE`
	lockWaiters = `SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'`
)

func TestOutages(t *testing.T) {
	t.Parallel()
	db := startPostgres(t)
	db.url += "&pool_max_conns=2"
	server := startProcess(t, os.Args[0], db, "--database-timeout=2s")
	other := startProcess(t, os.Args[0], db, "--database-timeout=2s")
	db.url = strings.TrimSuffix(db.url, "&pool_max_conns=2")

	t.Run("a client holds the lock", func(t *testing.T) {
		defer db.exec(t, lockRow)()
		var writes sync.WaitGroup
		defer writes.Wait()
		for range 4 {
			writes.Go(func() { server.expect(t, "POST", reportsPath, anyReport, unavailable) })
		}
		pollUntil(t, "the writes use all connections", func() bool { return db.count(t, lockWaiters) >= 2 })
		server.expect(t, "GET", reportsPath, "", "200 {")
		if db.count(t, lockWaiters) == 0 {
			t.Error("the read waited for the writes")
		}
	})
	t.Run("a replica freezes with the lock", func(t *testing.T) {
		var write sync.WaitGroup
		defer write.Wait()
		defer other.kill()
		// The table's lock stops the replica after it has locked the revision.
		unlock := db.exec(t, `BEGIN; LOCK reports IN SHARE MODE`)
		write.Go(func() { other.send(t, "POST", reportsPath, anyReport) })
		pollUntil(t, "the replica is writing", func() bool { return db.count(t, lockWaiters+` AND query LIKE 'INSERT%'`) > 0 })
		noError(t, other.Process.Signal(syscall.SIGSTOP))
		unlock()
		pollUntil(t, "a write succeeds", func() bool { return strings.HasPrefix(server.send(t, "POST", reportsPath, anyReport), "201 ") })
	})

	db.stop(t)
	server.expect(t, "GET", "/readyz", "", "[-]database failed: reason withheld")
	server.expect(t, "GET", "/livez", "", "200 ok")
	for range 3 { // open connections fail differently from new ones
		server.expect(t, "POST", reportsPath, anyReport, unavailable)
		for _, suffix := range []string{"/a", "", "?watch=true"} {
			server.expect(t, "GET", reportsPath+suffix, "", unavailable)
		}
	}
	db.start(t)
	server.await(t, "/readyz", "200 ")
	server.expect(t, "POST", reportsPath, anyReport, "201 {")
}

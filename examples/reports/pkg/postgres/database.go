// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package postgres is a store for any kind. Each kind has a table, and all share one revision counter.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

const (
	// schemaLock lets replicas start at the same time.
	schemaLock     = `SELECT pg_advisory_xact_lock(hashtext('reports'));`
	revisionSchema = schemaLock + `
CREATE TABLE IF NOT EXISTS revision (current bigint NOT NULL, compacted bigint NOT NULL);
INSERT INTO revision SELECT 1, 1 WHERE NOT EXISTS (SELECT FROM revision);
CREATE TABLE IF NOT EXISTS last_writer (started timestamptz NOT NULL);
INSERT INTO last_writer SELECT pg_postmaster_start_time() WHERE NOT EXISTS (SELECT FROM last_writer)`

	// bumpRevision takes effect in the first write after PostgreSQL was restarted or replaced, which may have lost writes.
	// Their revisions must not be used again, so it skips to the Unix time in microseconds, and makes watches relist.
	bumpRevision = `WITH restarted AS (
	UPDATE last_writer SET started = pg_postmaster_start_time() WHERE started <> pg_postmaster_start_time()
	RETURNING (extract(epoch FROM now()) * 1e6)::bigint AS micros
) UPDATE revision SET current = greatest(current + 1, micros), compacted = greatest(current + 1, micros) FROM restarted;`

	// Every query has an index. A plan from the time when a table was small, or had no statistics, would read all of
	// it for each page. The penalty for scanning the revision table would turn on JIT compilation.
	useIndexes = `SET LOCAL enable_seqscan = off; SET LOCAL enable_sort = off; SET LOCAL jit = off;`
)

// Config configures a Database.
type Config struct {
	URL string
	// History is the number of revisions for which ended rows remain.
	History uint32
	// Timeout bounds connecting, and how long a replica that has stopped responding keeps the write lock. A write
	// waits twice as long for that lock.
	Timeout time.Duration
}

// Database has separate connections for each purpose, so that writes that wait for the lock delay no read, and slow
// reads do not make the server unready.
type Database struct {
	config                Config
	reads, writes, probes *pgxpool.Pool
}

// Open connects to PostgreSQL.
func Open(ctx context.Context, config Config) (*Database, error) {
	parsed, err := pgxpool.ParseConfig(config.URL)
	if err != nil {
		return nil, err
	}
	parsed.ConnConfig.ConnectTimeout = cmp.Or(parsed.ConnConfig.ConnectTimeout, config.Timeout)
	db := &Database{config: config}
	for _, pool := range []**pgxpool.Pool{&db.reads, &db.writes, &db.probes} {
		if *pool, err = pgxpool.NewWithConfig(ctx, parsed.Copy()); err != nil {
			return nil, err // only for an invalid size, and so before any pool is open
		}
	}
	if _, err := db.writes.Exec(ctx, revisionSchema); err != nil { // one transaction
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// Ping is the readiness check.
func (db *Database) Ping(ctx context.Context) error { return db.probes.Ping(ctx) }

// Close closes the connections.
func (db *Database) Close() error {
	db.reads.Close()
	db.writes.Close()
	db.probes.Close()
	return nil
}

// write runs change in a transaction with the next revision. The lock on the counter's row makes transactions commit in
// the order of their revisions. With a sequence, a watch could pass a revision that is not committed yet.
func (db *Database) write(ctx context.Context, table string, change func(tx pgx.Tx, revision int64) error) error {
	const (
		begin = `BEGIN; SET LOCAL idle_in_transaction_session_timeout = %d; SET LOCAL lock_timeout = %d;` + useIndexes + bumpRevision
		next  = `UPDATE revision SET current = current + 1, compacted = greatest(compacted, current + 1 - $1)
			RETURNING current, compacted`
	)
	idle, wait := db.config.Timeout, 2*db.config.Timeout
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	tx, err := db.writes.BeginTx(waiting, pgx.TxOptions{BeginQuery: fmt.Sprintf(begin, idle.Milliseconds(), wait.Milliseconds())})
	if err != nil {
		return fmt.Errorf("%w: starting a write: %w", handlers.ErrUnavailable, err)
	}
	defer tx.Rollback(ctx) //nolint:errcheck // a failure closes the connection, which also rolls back
	var revision, compacted int64
	if err := tx.QueryRow(waiting, next, int64(db.config.History)).Scan(&revision, &compacted); err != nil {
		return fmt.Errorf("%w: locking the table revision: %w", handlers.ErrUnavailable, err)
	}
	if err := change(tx, revision); err != nil {
		return classify(err)
	}
	if _, err := tx.Exec(ctx, `DELETE FROM `+table+` WHERE ended <= $1`, compacted); err != nil {
		return classify(err)
	}
	return classify(tx.Commit(ctx))
}

// read runs query in a snapshot that has the history since a revision, and passes it the current revision.
func (db *Database) read(ctx context.Context, since int64, query func(tx pgx.Tx, current int64) error) error {
	options := pgx.TxOptions{BeginQuery: `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;` + useIndexes}
	return classify(pgx.BeginTxFunc(ctx, db.reads, options, func(tx pgx.Tx) error {
		var current, compacted int64
		if err := tx.QueryRow(ctx, `SELECT current, compacted FROM revision`).Scan(&current, &compacted); err != nil {
			return err
		}
		// A revision is in the future after the database was restored from a backup.
		if (since != 0 && since < compacted) || since > current {
			return handlers.ErrExpired
		}
		return query(tx, current)
	}))
}

// classify marks the temporary errors that the server does not recognize by itself.
func classify(err error) error {
	const (
		lockTimeout = "55P03"
		idleTimeout = "25P03"
	)
	_, connecting := errors.AsType[*pgconn.ConnectError](err)
	reported, ok := errors.AsType[*pgconn.PgError](err)
	timedOut := ok && (reported.Code == lockTimeout || reported.Code == idleTimeout)
	if connecting || timedOut || errors.Is(err, io.ErrUnexpectedEOF) || pgconn.SafeToRetry(err) {
		return fmt.Errorf("%w: %w", handlers.ErrUnavailable, err)
	}
	return err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// schema has one row for each state of a report. The state exists from the revision "created" until before "ended".
const schema = `
SELECT pg_advisory_xact_lock(hashtext('reports')); -- replicas can start at the same time
CREATE TABLE IF NOT EXISTS revision (current bigint NOT NULL, compacted bigint NOT NULL);
INSERT INTO revision SELECT 1, 1 WHERE NOT EXISTS (SELECT FROM revision);
CREATE TABLE IF NOT EXISTS reports (
	namespace text COLLATE "C" NOT NULL, -- pages are in byte order
	name      text COLLATE "C" NOT NULL,
	created   bigint PRIMARY KEY,
	ended     bigint UNIQUE,
	object    bytea NOT NULL -- JSON; jsonb cannot hold every string
);
CREATE INDEX IF NOT EXISTS reports_by_name ON reports (namespace, name);
CREATE UNIQUE INDEX IF NOT EXISTS current_reports ON reports (namespace, name) WHERE ended IS NULL`

// Database is a connection pool.
type Database struct {
	pool *pgxpool.Pool
	// history is the number of revisions for which ended rows remain.
	history int64
}

// Open connects to PostgreSQL, and creates the tables.
func Open(ctx context.Context, url string, history uint32) (*Database, error) {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return nil, err
	}
	if _, err := pool.Exec(ctx, schema); err != nil { // one transaction
		pool.Close()
		return nil, err
	}
	return &Database{pool: pool, history: int64(history)}, nil
}

// Close closes the connections.
func (db *Database) Close() error {
	db.pool.Close()
	return nil
}

// write runs change in a transaction with the next revision. The lock on the counter's row makes transactions commit in
// the order of their revisions. With a sequence, a watch could pass a revision that is not committed yet.
func (db *Database) write(ctx context.Context, change func(tx pgx.Tx, revision int64) error) error {
	return pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		const next = `UPDATE revision SET current = current + 1, compacted = greatest(compacted, current + 1 - $1)
			RETURNING current, compacted`
		var revision, compacted int64
		if err := tx.QueryRow(ctx, next, db.history).Scan(&revision, &compacted); err != nil {
			return err
		}
		if err := change(tx, revision); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `DELETE FROM reports WHERE ended <= $1`, compacted)
		return err
	})
}

// read runs query in a snapshot that has the history since a revision, and passes it the current revision.
func (db *Database) read(ctx context.Context, since int64, query func(tx pgx.Tx, current int64) error) error {
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	return pgx.BeginTxFunc(ctx, db.pool, options, func(tx pgx.Tx) error {
		var current, compacted int64
		if err := tx.QueryRow(ctx, `SELECT current, compacted FROM revision`).Scan(&current, &compacted); err != nil {
			return err
		}
		if since != 0 && since < compacted {
			return handlers.ErrExpired
		}
		return query(tx, current)
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package postgres

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// tableSchema has one row for each state of an object. The state exists from the revision "created" until before "ended".
const tableSchema = schemaLock + `
CREATE TABLE IF NOT EXISTS %[1]s (
	namespace text COLLATE "C" NOT NULL, -- pages are in byte order
	name      text COLLATE "C" NOT NULL,
	created   bigint PRIMARY KEY,
	ended     bigint UNIQUE,
	object    bytea NOT NULL -- JSON; jsonb cannot hold every string
);
CREATE INDEX IF NOT EXISTS %[2]s ON %[1]s (namespace, name);
CREATE UNIQUE INDEX IF NOT EXISTS %[3]s ON %[1]s (namespace, name) WHERE ended IS NULL`

// Store has the methods of handlers.Store. Embed it in the Handlers of a kind.
type Store[Item any, T handlers.Pointer[Item]] struct {
	db    *Database
	codec *handlers.Codec[Item, T]
	// table is quoted for SQL.
	table string
}

// NewStore creates the kind's table unless it exists.
func NewStore[Item any, T handlers.Pointer[Item]](db *Database, table string, codec *handlers.Codec[Item, T]) (*Store[Item, T], error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) //nolint:forbidigo // NewHandlers has no context
	defer cancel()
	if _, err := db.writes.Exec(ctx, fmt.Sprintf(tableSchema, quote(table), quote(table+"_by_name"), quote("current_"+table))); err != nil {
		return nil, fmt.Errorf("creating the table %s: %w", table, err)
	}
	return &Store[Item, T]{db: db, codec: codec, table: quote(table)}, nil
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }

// Create stores a new object.
func (s *Store[Item, T]) Create(ctx context.Context, obj *Item) (*Item, error) {
	return obj, s.db.write(ctx, s.table, func(tx pgx.Tx, revision int64) error { return s.insert(ctx, tx, obj, revision) })
}

// Update replaces the state that has the object's resourceVersion.
func (s *Store[Item, T]) Update(ctx context.Context, obj *Item) (*Item, error) {
	return obj, s.db.write(ctx, s.table, func(tx pgx.Tx, revision int64) error {
		if err := s.end(ctx, tx, obj, revision); err != nil {
			return err
		}
		return s.insert(ctx, tx, obj, revision)
	})
}

// Delete ends the state that has the object's resourceVersion.
func (s *Store[Item, T]) Delete(ctx context.Context, obj *Item) error {
	return s.db.write(ctx, s.table, func(tx pgx.Tx, revision int64) error { return s.end(ctx, tx, obj, revision) })
}

func (s *Store[Item, T]) insert(ctx context.Context, tx pgx.Tx, obj T, revision int64) error {
	obj.SetResourceVersion(strconv.FormatInt(revision, 10))
	data, err := s.codec.Encode(obj)
	if err != nil {
		return err
	}
	statement := `INSERT INTO ` + s.table + ` VALUES ($1, $2, $3, NULL, $4) ON CONFLICT DO NOTHING`
	return changeOne(tx.Exec(ctx, statement, obj.GetNamespace(), obj.GetName(), revision, data))
}

func (s *Store[Item, T]) end(ctx context.Context, tx pgx.Tx, obj T, revision int64) error {
	// coalesce keeps the planner from using the index on "ended", in which all current rows are equal.
	statement := `UPDATE ` + s.table + ` SET ended = $4
		WHERE namespace = $1 AND name = $2 AND created::text = $3 AND coalesce(ended, 0) = 0`
	return changeOne(tx.Exec(ctx, statement, obj.GetNamespace(), obj.GetName(), obj.GetResourceVersion(), revision))
}

func changeOne(result pgconn.CommandTag, err error) error {
	if err == nil && result.RowsAffected() == 0 {
		return handlers.ErrConflict
	}
	return err
}

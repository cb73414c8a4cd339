// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package postgres

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// listQuery reads @limit rows, and more while they are small. octet_length does not read a large value.
const listQuery = `SELECT object FROM (
	SELECT *, row_number() OVER so_far AS objects, sum(octet_length(object)) OVER so_far AS bytes
	FROM %s WHERE %s AND int8range(created, ended) @> @revision::bigint
	WINDOW so_far AS (ORDER BY namespace, name ROWS UNBOUNDED PRECEDING) ORDER BY namespace, name LIMIT @maxObjects
) AS page WHERE objects <= @limit OR bytes <= @maxBytes`

// Revision returns the revision of the latest change.
func (s *Store[Item, T]) Revision(ctx context.Context) (revision int64, err error) {
	err = s.db.reads.QueryRow(ctx, `SELECT current FROM revision`).Scan(&revision)
	return revision, classify(err)
}

// Get returns nil if there is no such object.
func (s *Store[Item, T]) Get(ctx context.Context, namespace, name string) (*Item, error) {
	items, err := s.List(ctx, handlers.Query{Namespace: namespace, Name: name})
	if len(items) == 0 {
		return nil, err
	}
	return &items[0], err
}

// List returns one page of the snapshot at the query's revision. The server applies the selectors.
func (s *Store[Item, T]) List(ctx context.Context, q handlers.Query) (items []Item, err error) {
	limit := cmp.Or(q.Limit, math.MaxInt)
	err = s.db.read(ctx, q.Revision, func(tx pgx.Tx, current int64) error {
		rows, _ := tx.Query(ctx, fmt.Sprintf(listQuery, s.table, indexRange(q)), pgx.NamedArgs{
			"namespace": q.Namespace, "name": q.Name, "afterNamespace": q.After.Namespace, "afterName": q.After.Name,
			"revision": cmp.Or(q.Revision, current), "limit": limit, "maxObjects": max(limit, q.MaxObjects), "maxBytes": q.MaxBytes,
		})
		var data pgtype.DriverBytes
		_, err := pgx.ForEachRow(rows, []any{&data}, func() error {
			item, err := s.codec.Decode(data)
			if err == nil {
				items = append(items, *item)
			}
			return err
		})
		return err // includes the error of Query
	})
	return items, err
}

// indexRange has a condition for each kind of query. PostgreSQL plans a prepared statement once, so a single condition
// with optional parts could not use the index.
func indexRange(q handlers.Query) string {
	switch {
	case q.Name != "":
		return `namespace = @namespace AND name = @name AND name > @afterName`
	case q.Namespace != "":
		return `namespace = @namespace AND name > @afterName`
	}
	return `(namespace, name) > (@afterNamespace, @afterName)`
}

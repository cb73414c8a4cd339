// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

const (
	pollPeriod = 100 * time.Millisecond
	// A watch holds one change in memory, or as many as fit both numbers.
	batchChanges = 100
	batchBytes   = 1 << 20
)

// changesQuery has a row for each revision. One without objects moves the client past other kinds, namespaces and names.
const changesQuery = `SELECT revision, before, after FROM (
	SELECT *, sum(coalesce(octet_length(before), 0) + coalesce(octet_length(after), 0)) OVER (ORDER BY revision) AS bytes
	FROM (
		SELECT revision,
			(SELECT object FROM %[1]s WHERE ended = revision AND $1 IN ('', namespace) AND $2 IN ('', name)) AS before,
			(SELECT object FROM %[1]s WHERE created = revision AND $1 IN ('', namespace) AND $2 IN ('', name)) AS after
		FROM generate_series($3::bigint, $4::bigint) AS revision
	) AS changes
) AS batch WHERE revision = $3 OR bytes <= $5 ORDER BY revision`

// Watch polls for changes, so it also gets those of other replicas. It holds no connection while it sends them.
func (s *Store[Item, T]) Watch(ctx context.Context, q handlers.Query, send func(handlers.Change[Item]) error) error {
	for {
		changes, err := s.changes(ctx, q)
		if err != nil {
			return err
		}
		for _, change := range changes {
			if err := send(change); err != nil {
				return err
			}
			q.Revision = change.Revision
		}
		if len(changes) == 0 {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(pollPeriod):
			}
		}
	}
}

func (s *Store[Item, T]) changes(ctx context.Context, q handlers.Query) (changes []handlers.Change[Item], err error) {
	err = s.db.read(ctx, q.Revision, func(tx pgx.Tx, current int64) error {
		if current == q.Revision {
			return nil
		}
		last := min(current, q.Revision+batchChanges)
		rows, _ := tx.Query(ctx, fmt.Sprintf(changesQuery, s.table), q.Namespace, q.Name, q.Revision+1, last, batchBytes)
		changes, err = pgx.CollectRows(rows, s.scanChange)
		return err // includes the error of Query
	})
	return changes, err
}

func (s *Store[Item, T]) scanChange(row pgx.CollectableRow) (c handlers.Change[Item], err error) {
	var before, after pgtype.DriverBytes
	err = row.Scan(&c.Revision, &before, &after)
	if err == nil && before != nil {
		c.Old, err = s.codec.Decode(before)
	}
	if err == nil && after != nil {
		c.New, err = s.codec.Decode(after)
	}
	return c, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package report keeps Reports in PostgreSQL.
package report

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	reportsv1 "example.com/reports/pkg/apis/reports/v1"
	"github.com/jackc/pgx/v5"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

const (
	pollPeriod = 100 * time.Millisecond
	// watchBatch bounds the changes that a watch holds in memory.
	watchBatch = 4
	// inQuery selects the namespace $1 and the name $2, unless they are empty.
	inQuery = `$1 IN ('', namespace) AND $2 IN ('', name)`
)

// Handlers is the store of Reports. The server does everything else that the API requires.
type Handlers struct{ db *Database }

// NewHandlers receives the database from main.go.
func NewHandlers(db *Database) Handlers { return Handlers{db: db} }

// Revision returns the revision of the latest change.
func (h Handlers) Revision(ctx context.Context) (revision int64, err error) {
	err = h.db.pool.QueryRow(ctx, `SELECT current FROM revision`).Scan(&revision)
	return revision, err
}

// Get returns nil if there is no such report.
func (h Handlers) Get(ctx context.Context, namespace, name string) (*reportsv1.Report, error) {
	const query = `SELECT object FROM reports WHERE namespace = $1 AND name = $2 AND ended IS NULL`
	var object []byte
	if err := h.db.pool.QueryRow(ctx, query, namespace, name).Scan(&object); err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, err
	}
	return decode(object)
}

// List returns one page of the snapshot at the query's revision. The server applies the selectors.
func (h Handlers) List(ctx context.Context, q handlers.Query) (reports []reportsv1.Report, err error) {
	const query = `SELECT object FROM reports WHERE ` + inQuery + ` AND (namespace, name) > ($3, $4)
		AND created <= $5 AND (ended IS NULL OR ended > $5) ORDER BY namespace, name LIMIT nullif($6, 0)`
	err = h.db.read(ctx, q.Revision, func(tx pgx.Tx, current int64) error {
		revision := cmp.Or(q.Revision, current)
		rows, _ := tx.Query(ctx, query, q.Namespace, q.Name, q.After.Namespace, q.After.Name, revision, q.Limit)
		reports, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (report reportsv1.Report, err error) {
			var object []byte
			if err = row.Scan(&object); err == nil {
				err = json.Unmarshal(object, &report)
			}
			return report, err
		})
		return err // includes the error of Query
	})
	return reports, err
}

// Create stores a new report.
func (h Handlers) Create(ctx context.Context, r *reportsv1.Report) (*reportsv1.Report, error) {
	return r, h.db.write(ctx, func(tx pgx.Tx, revision int64) error { return insert(ctx, tx, r, revision) })
}

// Update replaces the state that has the report's resourceVersion.
func (h Handlers) Update(ctx context.Context, r *reportsv1.Report) (*reportsv1.Report, error) {
	return r, h.db.write(ctx, func(tx pgx.Tx, revision int64) error {
		if err := end(ctx, tx, r, revision); err != nil {
			return err
		}
		return insert(ctx, tx, r, revision)
	})
}

// Delete ends the state that has the report's resourceVersion.
func (h Handlers) Delete(ctx context.Context, r *reportsv1.Report) error {
	return h.db.write(ctx, func(tx pgx.Tx, revision int64) error { return end(ctx, tx, r, revision) })
}

func insert(ctx context.Context, tx pgx.Tx, r *reportsv1.Report, revision int64) error {
	r.ResourceVersion = strconv.FormatInt(revision, 10)
	object, err := json.Marshal(r)
	if err != nil {
		return err
	}
	const statement = `INSERT INTO reports VALUES ($1, $2, $3, NULL, $4) ON CONFLICT DO NOTHING`
	return changeOne(ctx, tx, statement, r.Namespace, r.Name, revision, object)
}

func end(ctx context.Context, tx pgx.Tx, r *reportsv1.Report, revision int64) error {
	const statement = `UPDATE reports SET ended = $4
		WHERE namespace = $1 AND name = $2 AND created::text = $3 AND ended IS NULL`
	return changeOne(ctx, tx, statement, r.Namespace, r.Name, r.ResourceVersion, revision)
}

func changeOne(ctx context.Context, tx pgx.Tx, statement string, arguments ...any) error {
	result, err := tx.Exec(ctx, statement, arguments...)
	if err == nil && result.RowsAffected() == 0 {
		return handlers.ErrConflict
	}
	return err
}

// Watch polls for changes, so it also gets those of other replicas. It holds no connection while it sends them.
func (h Handlers) Watch(
	ctx context.Context, q handlers.Query, send func(handlers.Change[reportsv1.Report]) error,
) error {
	for {
		changes, until, err := h.changes(ctx, q)
		if err != nil {
			return err
		}
		// The last item moves the client past the changes of other namespaces and names.
		for _, change := range append(changes, handlers.Change[reportsv1.Report]{Revision: until}) {
			if err := send(change); err != nil {
				return err
			}
		}
		if until == q.Revision {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(pollPeriod):
			}
		}
		q.Revision = until
	}
}

// changes returns the next batch of changes, and the revision at which it ends.
func (h Handlers) changes(
	ctx context.Context, q handlers.Query,
) (changes []handlers.Change[reportsv1.Report], until int64, err error) {
	const query = `SELECT coalesce(after.created, before.ended), before.object, after.object
		FROM (SELECT * FROM reports WHERE ` + inQuery + ` AND ended > $3 AND ended <= $4) AS before
		FULL JOIN (SELECT * FROM reports WHERE ` + inQuery + ` AND created > $3 AND created <= $4) AS after
		ON before.ended = after.created ORDER BY 1`
	err = h.db.read(ctx, q.Revision, func(tx pgx.Tx, current int64) error {
		if until = min(current, q.Revision+watchBatch); until == q.Revision {
			return nil
		}
		rows, _ := tx.Query(ctx, query, q.Namespace, q.Name, q.Revision, until)
		changes, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (c handlers.Change[reportsv1.Report], err error) {
			var before, after []byte
			if err = row.Scan(&c.Revision, &before, &after); err != nil {
				return c, err
			}
			if c.Old, err = decode(before); err == nil {
				c.New, err = decode(after)
			}
			return c, err
		})
		return err // includes the error of Query
	})
	return changes, until, err
}

// decode returns nil for NULL.
func decode(object []byte) (report *reportsv1.Report, err error) {
	if object != nil {
		err = json.Unmarshal(object, &report)
	}
	return report, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"testing"
	"time"

	reportsv1 "example.com/reports/pkg/apis/reports/v1"
	"example.com/reports/pkg/postgres"
	"example.com/reports/pkg/registry/reports/report"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers/storetest"
)

func TestStore(t *testing.T) {
	t.Parallel()
	url := startPostgres(t).url
	for _, history := range []uint32{10_000, 10} { // with 10, watches expire
		db, err := postgres.Open(t.Context(), postgres.Config{URL: url, History: history, Timeout: time.Minute})
		noError(t, err)
		defer db.Close()
		h, err := report.NewHandlers(db)
		noError(t, err)
		store := handlers.Store[reportsv1.Report]{
			List: h.List, Get: h.Get, Create: h.Create, Update: h.Update, Delete: h.Delete, Revision: h.Revision, Watch: h.Watch,
		}
		sample := &reportsv1.Report{Namespace: "default"}
		noError(t, storetest.Check(t.Context(), store, sample))

		_, err = h.List(t.Context(), handlers.Query{Revision: 1})
		if expired := errors.Is(err, handlers.ErrExpired); expired != (history == 10) {
			t.Errorf("reading the first revision with a history of %d: %v", history, err)
		}
	}
}

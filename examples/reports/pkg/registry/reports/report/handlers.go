// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package report keeps Reports in PostgreSQL.
package report

import (
	"example.com/reports/pkg/apis/reports"
	reportsv1 "example.com/reports/pkg/apis/reports/v1"
	"example.com/reports/pkg/postgres"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// Handlers is the store of Reports. The server does everything else that the API requires.
type Handlers struct {
	*postgres.Store[reportsv1.Report, *reportsv1.Report]
}

// NewHandlers receives the database from main.go.
func NewHandlers(db *postgres.Database) (Handlers, error) {
	// The first release wrote v1 without an apiVersion.
	codec, err := handlers.NewCodec[reportsv1.Report](reports.Group(), "v1")
	if err != nil {
		return Handlers{}, err
	}
	store, err := postgres.NewStore(db, "reports", codec)
	return Handlers{store}, err
}

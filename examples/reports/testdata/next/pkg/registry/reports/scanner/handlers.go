// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package scanner keeps Scanners in PostgreSQL.
package scanner

import (
	"example.com/reports/pkg/apis/reports"
	reportsv2 "example.com/reports/pkg/apis/reports/v2"
	"example.com/reports/pkg/postgres"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// Handlers is the store of Scanners. The server does everything else that the API requires.
type Handlers struct {
	*postgres.Store[reportsv2.Scanner, *reportsv2.Scanner]
}

// NewHandlers receives the database from main.go.
func NewHandlers(db *postgres.Database) (Handlers, error) {
	codec, err := handlers.NewCodec[reportsv2.Scanner](reports.Group(), "")
	if err != nil {
		return Handlers{}, err
	}
	store, err := postgres.NewStore(db, "scanners", codec)
	return Handlers{store}, err
}

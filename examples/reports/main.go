// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command reports is an API server that keeps Reports in PostgreSQL.
package main

//go:generate go tool registry-gen --all --strict ./pkg/apis/...

import (
	"context"
	"fmt"
	"os"

	"example.com/reports/pkg/registry"
	"example.com/reports/pkg/registry/reports/report"
	"github.com/spf13/pflag"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

func main() {
	os.Exit(app.Run(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr, serverOptions()))
}

func serverOptions() app.Options {
	return app.Options{
		Name:            "reports",
		Description:     "An API server for large reports",
		Groups:          registry.Groups(),
		OmitBuiltinAPIs: true,
		MaxRequestBytes: 16 << 20, // 10 MB of content, its JSON escapes, and the metadata
		Setup:           setup,
	}
}

func setup(flags *pflag.FlagSet) app.OpenFunc {
	url := flags.String("database-url", "", "URL of PostgreSQL. The PG* environment variables supply what it omits.")
	history := flags.Uint32("database-history", 1000, "Number of changes to keep for watches and paged lists.")
	return func(ctx context.Context, dependencies *dependency.Set) error {
		db, err := report.Open(ctx, *url, *history)
		if err != nil {
			return fmt.Errorf("--database-url: %w", err)
		}
		dependencies.OnShutdown(db.Close)
		dependency.Provide(dependencies, db)
		return nil
	}
}

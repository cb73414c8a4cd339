// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command reports is an API server that keeps Reports in PostgreSQL.
package main

//go:generate go run github.com/pinnace-io/pinnace/cmd/registry-gen --all ./pkg/apis/...

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"example.com/reports/pkg/postgres"
	"example.com/reports/pkg/registry"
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
	var config postgres.Config
	flags.StringVar(&config.URL, "database-url", "", "URL of PostgreSQL. The PG* environment variables supply what it omits.")
	flags.Uint32Var(&config.History, "database-history", 1000, "Number of changes to keep for watches and paged lists.")
	flags.DurationVar(&config.Timeout, "database-timeout", 5*time.Second,
		"How long a replica that has stopped responding keeps the write lock. A write waits twice as long for it.")
	return func(ctx context.Context, dependencies *dependency.Set) error {
		if config.Timeout < time.Millisecond || config.Timeout > time.Hour {
			return errors.New("--database-timeout must be between 1ms and 1h")
		}
		db, err := postgres.Open(ctx, config)
		if err != nil {
			return fmt.Errorf("--database-url: %w", err)
		}
		dependencies.OnShutdown(db.Close)
		dependencies.AddReadyCheck("database", db.Ping)
		dependency.Provide(dependencies, db)
		return nil
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// configureProcess applies the process-wide settings of a server. It must run before the database is loaded.
func configureProcess(ctx context.Context) {
	// Catch SIGPIPE, so that the server survives a closed stdout or stderr. signal.Ignore would also affect child processes.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	memory.WatchCgroupLimit(ctx)
}

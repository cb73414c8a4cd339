// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package early runs the stand-in for etcd before the program's Kubernetes packages are initialized. That process needs
// none of them, but they would take most of its memory and start time, once for each test environment.
//
// Go initializes a package as soon as its imports allow, in the order of the import paths, so this one precedes those
// of k8s.io. Only a main package should import it. A program without it runs the same stand-in as a subcommand.
package early

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"

	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
)

//nolint:gochecknoinits // main would run after all packages are initialized
func init() {
	args := os.Args
	if len(args) < 4 || args[1] != etcdrole.Command || args[2] != etcdrole.Role || slices.Contains(args, "--version") {
		return
	}
	if parent, err := strconv.Atoi(args[3]); err == nil { // otherwise the subcommand reports the error
		os.Exit(run(parent, args[4:]))
	}
}

func run(parent int, flags []string) int {
	// The output is a pipe that closes with the test, and must not end the process before it has cleaned up.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	//nolint:forbidigo // this is the root context of the process
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process
	if err := etcdrole.Run(etcdrole.WithParent(ctx, parent), flags); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		return 1
	}
	return 0
}

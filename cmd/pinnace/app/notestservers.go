// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

// ExecuteWithoutTestServers is like Execute, but the commands that run a test server say that they need the full program. The
// container image uses it.
func ExecuteWithoutTestServers(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	root := newCommands(Options{})
	for _, cmd := range root.Commands() {
		if slices.Contains([]string{"envtest", "setup-envtest", "use", standin.Command, "test-cluster"}, cmd.Name()) {
			visitCommands(cmd, requireFullProgram)
		}
	}
	return execute(ctx, root, args, stdout, stderr)
}

func requireFullProgram(cmd *cobra.Command) {
	cmd.DisableFlagParsing = true // an error about a flag would hide the cause
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return fmt.Errorf("%q needs the full program, and this is the smaller one of the container image\n"+
			`use the pinnace of a release archive, or run "go install ./cmd/pinnace" in a checkout of https://github.com/pinnace-io/pinnace`,
			cmd.CommandPath())
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/pkg/server"
)

func newRenumber() *cobra.Command {
	var dataDir string
	command := &cobra.Command{
		Use:     "bump-revision",
		Aliases: []string{"renumber"},
		Short:   "Bump the etcd revision of a restored data directory",
		Long: `Bump the etcd revision of a data directory that was restored from a file copy or
a volume snapshot. Run it before you start the server. "pinnace restore" bumps
the revision itself.

Clients that watch remember the last resourceVersion they saw. Restored data has
older versions, so these clients would miss changes. After the bump they receive
410 Gone and relist. The new revision is derived from the current time, so the
system clock must be correct.`,
		Example: "  pinnace bump-revision --data-dir=./data",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			revision, err := server.Renumber(cmd.Context(), dataDir)
			if err != nil {
				return err
			}
			cmd.Printf("The next resourceVersion in %s is greater than %d. Start the server; its clients will relist.\n", dataDir, revision)
			return nil
		},
	}
	localDataDirFlag(command.Flags(), &dataDir)
	return command
}

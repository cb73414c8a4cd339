// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func newRenumber() *cobra.Command {
	var dataDir string
	command := &cobra.Command{
		Use:     "renumber",
		Aliases: []string{"bump-revision"},
		Short:   "Bump the etcd revision after restoring a backup",
		Long: `Bump the etcd revision of a data directory that was restored from a backup.
Run it after every restore, before you start the server.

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
	// Where there is no preset, "pinnace standalone" tells why.
	if preset, err := options.NewStandalone(); err == nil {
		dataDir = preset.DataDir
	}
	command.Flags().StringVar(&dataDir, "data-dir", dataDir, "Data directory. The server must be stopped.")
	return command
}

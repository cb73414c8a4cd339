// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/pkg/server"
)

func newBumpRevision() *cobra.Command {
	var dataDir string
	command := &cobra.Command{
		Use:     "bump-revision",
		Aliases: []string{"renumber"},
		Short:   "Bump the etcd revision of a restored data directory",
		Long: `Bump the etcd revision of a data directory that was restored from a file copy or
a volume snapshot. Run it before you start the server. "{program} restore" bumps
the revision itself.

Clients that watch remember the last resourceVersion they saw. Restored data has
older versions, so these clients would miss changes. After the bump they receive
410 Gone and relist. The new revision is derived from the current time, so the
system clock must be correct.

The data lacks everything that happened after the copy. The command therefore
removes all enrollment and bootstrap tokens, and the server gets a new
admin.kubeconfig. Other client certificates can neither log in nor renew until
you run "{program} certificate resume-renewals".`,
		Example: "  {program} bump-revision --data-dir=./data",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			revision, err := server.Renumber(cmd.Context(), dataDir)
			if err != nil {
				return err
			}
			cmd.Printf("The next resourceVersion in %s is greater than %d. Start the server; its clients will relist.\n", dataDir, revision)
			cmd.PrintErrln("Enrollment and bootstrap tokens were removed, because they may have been used or deleted.")
			cmd.PrintErrln("warning: certificates that were revoked after the copy are valid again, and CA keys " +
				`that were retired or replaced are trusted again. Check "pinnace ca list"`)
			cmd.PrintErrf("warning: self-renewal is on hold. Start the server, %s\n", rollback.Remedy)
			cmd.PrintErrf("warning: logins are on hold too: %s\n", rollback.LoginsNotice)
			return nil
		},
	}
	localDataDirFlag(command.Flags(), &dataDir)
	return command
}

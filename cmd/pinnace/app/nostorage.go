// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"

	"github.com/spf13/cobra"
)

// adaptToNoStorage changes a command of a custom server that stores nothing in aggregated mode.
func adaptToNoStorage(cmd *cobra.Command, name string) {
	switch run := cmd.RunE; cmd.Name() {
	case "aggregated":
		cmd.Long += "\n\nThis server stores nothing, so it needs no etcd and no volume."
		cmd.Example = "  # Outside the cluster\n  " + name + " aggregated --kubeconfig=cluster.kubeconfig"
	case "backup", "restore":
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("service") {
				return fmt.Errorf("%s stores nothing in aggregated mode; %s applies only to the data directory of a standalone server", name, cmd.Name())
			}
			return run(cmd, args)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/version"
)

func newVersion(o Options) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:     "version",
		Short:   "Print the versions of {Program}, Kubernetes and etcd in this binary",
		Long:    "Print the versions of {Program}, Kubernetes, etcd and Go in this binary.",
		Example: "  {program} version --output=json",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return printVersion(cmd, versions{Name: o.Name, Version: o.Version, Info: version.Get()}, output)
		},
	}
	command.Flags().StringVarP(&output, "output", "o", "", "Output format: json. Defaults to text.")
	return command
}

// versions is the output of the version command. Name and Version are set only for a custom server.
type versions struct {
	Name    string `json:"name,omitempty"`
	Version string `json:"version,omitempty"`
	version.Info
}

func printVersion(cmd *cobra.Command, info versions, output string) error {
	switch output {
	case "":
		if info.Name != "" {
			cmd.Printf("%-11s %s\n", info.Name, info.Version)
		}
		cmd.Printf("pinnace     %s\n", info.Pinnace)
		cmd.Printf("kubernetes  %s\n", info.Kubernetes)
		cmd.Printf("etcd        %s\n", info.Etcd)
		cmd.Printf("go          %s %s\n", info.Go, info.Platform)
		return nil
	case "json":
		return printJSON(cmd.OutOrStdout(), info)
	default:
		return usageError{fmt.Errorf("--output %q is not supported: use json, or omit it for text", output)}
	}
}

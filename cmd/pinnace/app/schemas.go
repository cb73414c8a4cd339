// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/schemas"
	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/printable"
)

func newSchemas() *cobra.Command {
	command := &cobra.Command{
		Use:   "schemas DIRECTORY",
		Short: "Write JSON Schemas, to check manifests without a cluster",
		Long: `Write a JSON Schema for each kind that aggregated mode serves. With them,
kubeconform and editors find misspelled fields and wrong types.

The files are DIRECTORY/GROUP/KIND_VERSION.json, in lower case. Earlier ones
are replaced, and other files are left alone.`,
		Example: "  {program} schemas ./schemas",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return usageError{errors.New("name one directory for the schemas")}
			}
			return nil
		},
	}
	suffix := command.Flags().String("api-group-suffix", launcher.ChartSuffix, "The server's --api-group-suffix.")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if *suffix == "" {
			return usageError{errors.New("--api-group-suffix must not be empty; validators already have the schemas of the native kinds")}
		}
		if err := errors.Join(kubegroups.ValidateSuffix(*suffix)...); err != nil {
			return usageError{err}
		}
		count, err := schemas.Write(args[0], *suffix)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "Wrote %d schemas to %s\n", count, printable.Text(args[0]))
		return err
	}
	return command
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

func newCheckSigners() *cobra.Command {
	return &cobra.Command{
		Use:   "check-signers FILE",
		Short: "Check a signers file before a server gets it",
		Long: `Check the fields and CEL expressions of a file for --signers-config. It needs
no server, and does not read the CA files that the configuration names. Use
the version of the server that will read the file.

FILE can be - for standard input.`,
		Example: "  {program} check-signers signers.yaml",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return usageError{errors.New("name one signers file, or - for standard input")}
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			path := args[0]
			if path == stdioName {
				path = "/dev/stdin"
			}
			return checkSigners(cmd, path)
		},
	}
}

func checkSigners(cmd *cobra.Command, path string) error {
	// Empty input usually means that an earlier command of the pipeline has failed.
	content, err := userfile.ReadRequiredYAML(path)
	if err != nil {
		return err
	}
	config, err := signers.Read(content)
	if err != nil {
		return err
	}
	if errs := signing.Validate(config); len(errs) > 0 {
		return errors.Join(errs.ToAggregate().Errors()...)
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), "The signer configuration is valid.")
	return err
}

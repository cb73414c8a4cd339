// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/pkg/server"
)

func newAuditPolicy() *cobra.Command {
	return &cobra.Command{
		Use:     "audit-policy",
		Short:   "Print the default audit policy",
		Long:    "Print the audit policy that applies when --audit-policy-file is not set.",
		Example: "  {program} audit-policy > policy.yaml",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprint(cmd.OutOrStdout(), server.DefaultAuditPolicy())
			return err
		},
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"github.com/spf13/cobra"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	auditlog "k8s.io/apiserver/plugin/pkg/audit/log"

	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
)

func prepareCompletion(root *cobra.Command) error {
	oneOf := func(values ...string) cobra.CompletionFunc {
		return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
	}
	values := map[string]cobra.CompletionFunc{
		"audit-log-format":   oneOf(auditlog.AllowedFormats...),
		"audit-log-mode":     oneOf(genericoptions.AllowedModes...),
		"audit-webhook-mode": oneOf(genericoptions.AllowedModes...),
		"data-dir":           cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs),
		"key-type":           oneOf(enrollment.KeyTypes()...),
		"state":              oneOf("valid", "expired", "revoked"),
		"logging-format":     oneOf("text", "json"),
		"output":             oneOf("json"),
		"tls-min-version":    oneOf("VersionTLS12", "VersionTLS13"),
	}
	var commands []*cobra.Command
	visitCommands(root, func(cmd *cobra.Command) { commands = append(commands, cmd) })
	for _, cmd := range commands[1:] {
		if cmd.ValidArgsFunction == nil {
			cmd.ValidArgsFunction = cobra.NoFileCompletions
		}
		for name, complete := range values {
			if cmd.Flags().Lookup(name) == nil {
				continue
			}
			if err := cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
				return err
			}
		}
	}
	return nil
}

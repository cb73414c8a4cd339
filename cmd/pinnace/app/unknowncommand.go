// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addStandardCommands adds cobra's help and completion commands, and makes them reject unknown arguments.
func addStandardCommands(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	// Register --help before cobra looks up the subcommand. Otherwise cobra treats the next argument as the value of --help.
	visitCommands(root, func(cmd *cobra.Command) {
		if cmd.HasSubCommands() {
			cmd.InitDefaultHelpFlag()
		}
	})
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "help":
			cmd.Args = func(_ *cobra.Command, args []string) error {
				topic, rest, err := root.Find(args)
				if err != nil {
					return usageError{err}
				}
				return noArgs(topic, rest)
			}
		case "completion":
			cmd.SuggestionsMinimumDistance = 1
			visitCommands(cmd, func(cmd *cobra.Command) { cmd.Args = noArgs })
		}
	}
}

// findCommand returns the command that args select, or an error if the subcommand is unknown. cobra does not report an unknown
// subcommand if --help or --version is set, or if the parent command is not runnable.
func findCommand(root *cobra.Command, args []string) (*cobra.Command, error) {
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		return root, nil // cobra adds its hidden completion command later, in Execute
	}
	cmd, rest, err := root.Find(args)
	if err != nil {
		return root, usageError{err}
	}
	if !cmd.HasSubCommands() {
		return cmd, nil
	}
	// cobra parses the flags again, so setting them here would repeat the values of a list.
	cmd.Flags().AddFlagSet(cmd.PersistentFlags())
	cmd.Flags().AddFlagSet(cmd.InheritedFlags())
	if err := cmd.Flags().ParseAll(rest, func(*pflag.Flag, string) error { return nil }); err != nil {
		return cmd, flagError(cmd, err)
	}
	if cmd.ArgsLenAtDash() == 0 {
		return cmd, nil // what follows -- is no command, and cmd checks it
	}
	return cmd, noArgs(cmd, cmd.Flags().Args())
}

func visitCommands(cmd *cobra.Command, visit func(*cobra.Command)) {
	visit(cmd)
	for _, child := range cmd.Commands() {
		visitCommands(child, visit)
	}
}

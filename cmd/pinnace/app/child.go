// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"
	"os/exec"

	"github.com/spf13/cobra"
)

// childAnnotation marks a command whose arguments are another command line, which must not be altered.
const childAnnotation = "pinnace.dev/runs-command"

// childExit is the exit code of a command that has printed its own errors.
type childExit int

func (e childExit) Error() string { return fmt.Sprint("exit status ", int(e)) }

// isOnlyChildExit reports whether err is a childExit, with no other error joined to it.
func isOnlyChildExit(err error) bool {
	switch err := err.(type) { //nolint:errorlint // errors.As would skip the other errors
	case childExit:
		return true
	case interface{ Unwrap() []error }:
		return len(err.Unwrap()) == 1 && isOnlyChildExit(err.Unwrap()[0])
	}
	return false
}

// withChildArgs makes the flags of a command end at its first argument.
func withChildArgs(command *cobra.Command) *cobra.Command {
	command.Args = cobra.ArbitraryArgs
	command.Annotations = map[string]string{childAnnotation: "true"}
	command.DisableFlagsInUseLine = true
	command.Flags().SetInterspersed(false)
	return command
}

// runChild runs a command line, and returns a childExit if it fails. The first result reports whether it started.
func runChild(cmd *cobra.Command, args, environment []string) (started bool, _ error) {
	command := exec.Command(args[0], args[1:]...)
	command.Env = environment
	command.Stdin, command.Stdout, command.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	code, err := runSubprocess(cmd.Context(), command)
	if err != nil {
		printError(cmd.ErrOrStderr(), err)
	}
	if code != 0 {
		return err == nil, childExit(code)
	}
	return true, nil
}

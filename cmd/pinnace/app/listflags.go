// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// refuseLinesInLists makes the list flags of the credential commands refuse a value with several lines, such as
// --dns="$(cat names)". pflag would drop all but the first, and the certificate would lack those names.
func refuseLinesInLists(root *cobra.Command) {
	for _, group := range root.Commands() {
		if group.GroupID != credentialGroup {
			continue
		}
		visitCommands(group, func(cmd *cobra.Command) {
			cmd.Flags().VisitAll(func(flag *pflag.Flag) {
				if flag.Value.Type() == "stringSlice" && flag.DefValue == "[]" {
					flag.Value, flag.DefValue = singleLineList{flag.Value}, "" // pflag hides the empty default only of its own type
				}
			})
		})
	}
}

type singleLineList struct{ pflag.Value }

func (l singleLineList) Set(text string) error {
	if strings.Contains(strings.TrimSpace(text), "\n") {
		return errors.New("it has several lines: separate the values with commas, or repeat the flag")
	}
	return l.Value.Set(text)
}

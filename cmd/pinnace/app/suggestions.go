// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// maxSuggestions is the maximum number of suggested names, because a typed prefix can match many flags.
const maxSuggestions = 3

// withSuggestion adds similar names to the error about an unknown flag.
func withSuggestion(flags *pflag.FlagSet, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	// pflag reads a long flag with one dash as a group of shorthands.
	if name, _, _ := strings.Cut(unknown.GetSpecifiedShortnames(), "="); flags.Lookup(name) != nil {
		return fmt.Errorf("%w%s", err, didYouMean([]string{"--" + name}))
	}
	return fmt.Errorf("%w%s", err, suggestFlag(flags, unknown.GetSpecifiedName()))
}

// suggestFlag returns a suffix for the error about an unknown flag, or "" if no flag has a similar name.
func suggestFlag(flags *pflag.FlagSet, typed string) string {
	if hint := configFileHint(flags, typed); hint != "" {
		return hint
	}
	// cobra suggests similar names only for commands, so register each flag as a dummy command.
	names := &cobra.Command{SuggestionsMinimumDistance: min(len(typed)/3, 2)}
	flags.VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden {
			words := strings.Split(flag.Name, "-")
			names.AddCommand(&cobra.Command{
				Use: "--" + flag.Name, Run: func(*cobra.Command, []string) {},
				// Also suggest --secure-port for --port, and --token-auth-file for --token-file.
				SuggestFor: []string{"--" + words[len(words)-1], "--" + words[0] + "-" + words[len(words)-1]},
			})
		}
	})
	return didYouMean(names.SuggestionsFor("--" + typed))
}

// suggestCommands prefers the subcommands that are meant by a word to those that are only spelled like it.
func suggestCommands(cmd *cobra.Command, typed string) (meant []string) {
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() && slices.Contains(sub.SuggestFor, typed) {
			meant = append(meant, sub.Name())
		}
	}
	if meant == nil {
		return cmd.SuggestionsFor(typed)
	}
	return meant
}

// configFileHint returns a hint for a kube-apiserver flag that Pinnace replaces with a configuration file, or leaves to the
// cluster. It returns "" for other flags.
func configFileHint(flags *pflag.FlagSet, typed string) string {
	authorizes := typed == "authorization-mode" || typed == "authorization-webhook-config-file" || typed == "authorization-webhook-version"
	authenticates := strings.HasPrefix(typed, "oidc-") || typed == "authentication-token-webhook-config-file"
	switch {
	case authorizes && flags.Lookup("authorization-config") != nil:
		return "; RBAC is enabled by default; configure webhooks in the file for --authorization-config"
	case (authorizes || authenticates) && flags.Lookup("authorization-always-allow-paths") != nil:
		return "; in aggregated mode the cluster authenticates and authorizes requests"
	}
	return ""
}

func didYouMean(names []string) string {
	if names = slices.Compact(names); len(names) == 0 {
		return ""
	}
	return "; did you mean " + strings.Join(names[:min(len(names), maxSuggestions)], " or ") + "?"
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const day = 24 * time.Hour

// durationFlag defines a flag for a non-negative duration in the syntax of userfile.ParseDuration.
func durationFlag(flags *pflag.FlagSet, target *time.Duration, name string, value time.Duration, usage string) {
	one := pflag.NewFlagSet(name, pflag.ContinueOnError)
	one.DurationVar(target, name, value, usage)
	userfile.ExtendDurationFlags(one, userfile.RejectNegative)
	one.Lookup(name).DefValue = formatDuration(value)
	// pflag omits a default of "0" from the help, but not one of "0s".
	if value == 0 {
		one.Lookup(name).DefValue = "0"
	}
	flags.AddFlagSet(one)
}

// formatDuration formats d without trailing zero units, for example "1h" instead of "1h0m0s".
func formatDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

// mergeFlags returns the flags of all sections.
func mergeFlags(sets cliflag.NamedFlagSets) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, name := range sets.Order {
		flags.AddFlagSet(sets.FlagSets[name])
	}
	return flags
}

// parseFlags sets a server's flags from args, and returns the first error.
func parseFlags(sets cliflag.NamedFlagSets, args []string) error {
	flags := mergeFlags(sets)
	if err := flags.Parse(args); err != nil {
		return withSuggestion(flags, err)
	}
	return onlyFlags(flags.Args())
}

func onlyFlags(positional []string) error {
	if len(positional) > 0 {
		return fmt.Errorf("unexpected arguments: %q", positional)
	}
	return nil
}

func isUsage(err error) bool {
	var usage usageError
	return errors.As(err, &usage)
}

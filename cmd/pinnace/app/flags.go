// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"slices"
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

// parseFlags sets the flags from args and returns all errors, not only the first. The help result is true if --help was given.
func parseFlags(sets cliflag.NamedFlagSets, args []string) (help bool, err error) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	flags.BoolVarP(&help, "help", "h", false, "")
	for _, name := range sets.Order {
		flags.AddFlagSet(sets.FlagSets[name])
	}
	var errs []error
	unknown := map[string]bool{}
	for {
		values, err := setAll(flags, unknown, args)
		if err == nil {
			// After an invalid flag, a positional argument may be that flag's value, so do not report it separately.
			if len(errs) == 0 && flags.NArg() > 0 {
				values = append(values, fmt.Errorf("unexpected arguments: %q", flags.Args()))
			}
			errs = append(errs, values...)
			break
		}
		// pflag stops at the first argument that it cannot parse. Report it, skip it, and parse again.
		var missing *pflag.NotExistError
		var syntax *pflag.InvalidSyntaxError
		switch {
		case errors.As(err, &syntax):
			errs = append(errs, err)
			args = removeFirst(args, func(arg string) bool { return arg == syntax.GetSpecifiedFlag() })
			continue
		case errors.As(err, &missing) && missing.GetSpecifiedShortnames() != "":
			group := missing.GetSpecifiedShortnames()
			var similar []string
			if name, _, _ := strings.Cut(group, "="); flags.Lookup(name) != nil && !unknown[name] {
				similar = []string{"--" + name}
			}
			errs = append(errs, fmt.Errorf("unknown flag -%s%s", group, didYouMean(similar)))
			args = removeFirst(args, func(arg string) bool { return isShorthands(arg) && strings.HasSuffix(arg, group) })
			continue
		case errors.As(err, &missing):
			name := missing.GetSpecifiedName()
			errs = append(errs, fmt.Errorf("unknown flag --%s%s", name, suggestFlag(flags, name)))
			unknown[name] = true
			flags.Bool(name, false, "")
			flags.Lookup(name).Hidden = true // hide it, so that suggestFlag does not suggest this unknown flag
			continue
		}
		// The only other parse error is that the last argument is a flag whose value is missing.
		errs = append(append(errs, err), values...)
		break
	}
	return help, errors.Join(errs...)
}

// setAll sets the flags in args, except those in the unknown set. valueErrs has one error for each invalid flag value. err is the
// error for the first argument that cannot be parsed.
func setAll(flags *pflag.FlagSet, unknown map[string]bool, args []string) (valueErrs []error, err error) {
	err = flags.ParseAll(args, func(flag *pflag.Flag, value string) error {
		if unknown[flag.Name] {
			return nil
		}
		// Collect the error, which names the flag, and keep parsing.
		previous := flag.Value.String()
		if err := flags.Set(flag.Name, value); err != nil {
			valueErrs = append(valueErrs, err)
			// Restore the previous value. pflag overwrites a numeric flag even if parsing fails, and validation would then report
			// a second error for the same flag.
			if flag.Value.String() != previous {
				_ = flag.Value.Set(previous) // the error does not matter, because the command fails anyway
			}
		}
		return nil
	})
	return valueErrs, err
}

// removeFirst returns a copy of args without the first argument for which the predicate is true.
func removeFirst(args []string, unwanted func(string) bool) []string {
	i := slices.IndexFunc(args, unwanted)
	if i < 0 {
		return nil // unreachable: pflag has just reported this argument
	}
	return slices.Delete(slices.Clone(args), i, i+1)
}

func isShorthands(arg string) bool {
	return strings.HasPrefix(arg, "-") && !strings.HasPrefix(arg, "--")
}

func isUsage(err error) bool {
	var usage usageError
	return errors.As(err, &usage)
}

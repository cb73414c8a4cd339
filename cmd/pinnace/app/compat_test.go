// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// hack/update-compat.sh sets this flag in the released source tree.
var recordFlags = flag.String("record-flags", "", "write the commands and flags to this file, and use it as the baseline")

// describeCLI returns one line for each command, alias, flag and shorthand. Hidden and deprecated commands and flags still work,
// so they are included. A backward-compatible CLI change only adds lines.
func describeCLI(parent string, cmd *cobra.Command) []string {
	var lines []string
	for _, name := range append([]string{cmd.Name()}, cmd.Aliases...) {
		path := parent + name
		lines = append(lines, path)
		describeFlag := func(f *pflag.Flag) {
			lines = append(lines, fmt.Sprintf("%s --%s type=%s default=%q", path, f.Name, f.Value.Type(), f.DefValue))
			if f.Shorthand != "" {
				lines = append(lines, fmt.Sprintf("%s --%s shorthand=%s", path, f.Name, f.Shorthand))
			}
		}
		cmd.LocalFlags().VisitAll(describeFlag)
		cmd.InheritedFlags().VisitAll(describeFlag)
		for _, child := range cmd.Commands() {
			lines = append(lines, describeCLI(path+" ", child)...)
		}
	}
	slices.Sort(lines)
	return lines
}

// brokenCLI returns the commands and flags of the last release that the root command no longer has.
func brokenCLI(released []string, root *cobra.Command) []string {
	current := describeCLI("", root)
	return slices.DeleteFunc(slices.Clone(released), func(line string) bool { return slices.Contains(current, line) })
}

// correctedDefaults maps a released default that gave wrong results to its replacement. The changelog names each.
var correctedDefaults = map[string]string{
	`pinnace aggregated --goaway-chance type=float64 default="0.001"`: `pinnace aggregated --goaway-chance type=float64 default="0"`,
}

func TestReleasedFlags(t *testing.T) {
	// Set the environment variables that determine the default data directory.
	t.Setenv("HOME", "/home/user")
	t.Setenv("XDG_DATA_HOME", "")
	root := newRoot(nil)
	baseline := "testdata/released-flags.txt"
	if *recordFlags != "" {
		baseline = *recordFlags
		require.NoError(t, os.WriteFile(baseline, []byte(strings.Join(describeCLI("", root), "\n")+"\n"), 0o644))
	}
	released, err := os.ReadFile(baseline)
	require.NoError(t, err)
	for _, line := range brokenCLI(strings.Split(strings.TrimSpace(string(released)), "\n"), root) {
		if corrected, found := correctedDefaults[line]; found && len(brokenCLI([]string{corrected}, root)) == 0 {
			continue
		}
		t.Errorf("removed or changed since the last release: %s", line)
	}
}

func TestReleasedFlagsCheckDetectsBreaks(t *testing.T) {
	t.Parallel()
	command := func(define func(*pflag.FlagSet)) *cobra.Command {
		root, serve := &cobra.Command{Use: "app"}, &cobra.Command{Use: "serve"}
		define(serve.Flags())
		root.AddCommand(serve)
		return root
	}
	released := describeCLI("", command(func(f *pflag.FlagSet) { f.IntP("port", "p", 1, "") }))
	const (
		shorthand  = "app serve --port shorthand=p"
		definition = `app serve --port type=int default="1"`
	)
	for name, tc := range map[string]struct {
		root *cobra.Command
		want []string
	}{
		"help changed":      {command(func(f *pflag.FlagSet) { f.IntP("port", "p", 1, "new help") }), []string{}},
		"flag renamed":      {command(func(f *pflag.FlagSet) { f.IntP("listen", "p", 1, "") }), []string{shorthand, definition}},
		"shorthand removed": {command(func(f *pflag.FlagSet) { f.Int("port", 1, "") }), []string{shorthand}},
		"type changed":      {command(func(f *pflag.FlagSet) { f.UintP("port", "p", 1, "") }), []string{definition}},
		"default changed":   {command(func(f *pflag.FlagSet) { f.IntP("port", "p", 2, "") }), []string{definition}},
		"command removed":   {&cobra.Command{Use: "app"}, []string{"app serve", shorthand, definition}},
	} {
		if diff := cmp.Diff(tc.want, brokenCLI(released, tc.root)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

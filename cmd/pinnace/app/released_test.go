// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/testing/lastrelease"
)

const releasedReference = "docs/reference/cli.md"

func unchangedRoot() *cobra.Command { return newCommands(Options{}) }

// TestReleasedCommands tries the command lines that the last release's user documentation shows.
func TestReleasedCommands(t *testing.T) {
	t.Parallel()
	release := lastrelease.Open(t)
	release.Expect(t, lastrelease.Pinnace, brokenCalls(unchangedRoot, release.UserPages(t)))
}

func TestBrokenCalls(t *testing.T) {
	t.Parallel()
	// The current reference has the same form as a released one, and no deliberate breaks.
	pages := map[string]string{releasedReference: renderReference(unchangedRoot())}
	for _, test := range []struct {
		name, command string
		change        func(*cobra.Command)
		want          []string
	}{
		{"removed command", "ca rotate", removeCommand, []string{"pinnace ca rotate"}},
		{"removed group", "token", removeCommand, []string{"pinnace token"}},
		{"removed alias", "bump-revision", func(c *cobra.Command) { c.Aliases = nil }, []string{"pinnace renumber"}},
		{"removed flag", "ca rotate", withoutFlag("publish-for"), []string{"pinnace ca rotate --publish-for"}},
		{"removed connection flag", "ca list", withoutFlag("server"), []string{"pinnace ca list --server", "pinnace ca list -s"}},
		{"removed server flag", "aggregated", withoutFlag("crl-lifetime"), []string{"pinnace aggregated --crl-lifetime"}},
		{"removed flag that another command describes", "certificate request", withoutFlag("truststore"), []string{"pinnace certificate request --truststore"}},
		{"refused value", "standalone", func(c *cobra.Command) {
			withoutFlag("data-dir")(c)
			c.Flags().Int("data-dir", 0, "")
		}, []string{"pinnace standalone --data-dir"}},
		{"refused arguments", "ca list", func(c *cobra.Command) { c.Args = cobra.MinimumNArgs(3) }, []string{"pinnace ca list ARGUMENTS"}},
		{"new flag", "ca list", func(c *cobra.Command) { c.Flags().Bool("new", false, "") }, nil},
	} {
		found := brokenCalls(func() *cobra.Command {
			root := unchangedRoot()
			command, rest, err := root.Find(strings.Fields(test.command))
			if err != nil || len(rest) > 0 {
				t.Fatalf("%s: there is no command %q", test.name, test.command)
			}
			test.change(command)
			return root
		}, pages)
		if diff := cmp.Diff(test.want, slices.Sorted(maps.Keys(found))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}

func removeCommand(command *cobra.Command) { command.Parent().RemoveCommand(command) }

func withoutFlag(name string) func(*cobra.Command) {
	return func(command *cobra.Command) {
		flags := command.Flags()
		command.ResetFlags()
		flags.VisitAll(func(flag *pflag.Flag) {
			if flag.Name != name {
				command.Flags().AddFlag(flag)
			}
		})
	}
}

func brokenCalls(buildRoot func() *cobra.Command, pages map[string]string) lastrelease.Breaks {
	// A mention sets no flag, so the mentions can share their commands.
	shared := buildRoot()
	found := lastrelease.Breaks{}
	for page, text := range pages {
		calls := lastrelease.Calls(text)
		if page == releasedReference {
			calls = append(calls, referenceCalls(text)...)
		}
		for _, call := range calls {
			root := shared
			if !call.Mention {
				root = buildRoot()
			}
			if name := tryCall(root, call); name != "" {
				found[name] = page
			}
		}
	}
	return found
}

// referenceCalls returns a call for each alias and flag in the text that renderReference wrote.
func referenceCalls(reference string) []lastrelease.Call {
	sections := map[string]string{}
	for section := range strings.SplitSeq(reference, "\n## ") {
		heading, text, _ := strings.Cut(section, "\n")
		sections[strings.ToLower(heading)] = text
	}
	inherited := regexp.MustCompile(`also accepts the \[(.*?)\]`)
	flagList := regexp.MustCompile("(?m)^\\| `-[^`]*`|^Flags shared with .*")
	flagName := regexp.MustCompile("[` ](--?[a-zA-Z][a-z0-9-]*)")
	aliasList := regexp.MustCompile("(?m)^Alias: `(.*)`\\.$")
	var calls []lastrelease.Call
	for heading, text := range sections {
		command, isCommand := strings.CutPrefix(heading, "pinnace ")
		if !isCommand {
			continue
		}
		path := strings.Fields(command)
		for _, link := range inherited.FindAllStringSubmatch(text, -1) {
			text += sections[link[1]]
		}
		for _, flag := range flagName.FindAllStringSubmatch(strings.Join(flagList.FindAllString(text, -1), "\n"), -1) {
			calls = append(calls, lastrelease.Call{Args: slices.Concat(path, flag[1:]), Mention: true})
		}
		for _, aliases := range aliasList.FindAllStringSubmatch(text, -1) {
			for alias := range strings.SplitSeq(aliases[1], "`, `") {
				calls = append(calls, lastrelease.Call{Args: slices.Concat(path[:len(path)-1], []string{alias}), Mention: true})
			}
		}
	}
	return calls
}

// tryCall parses a command line without running it. It returns the name of the part that is refused, or "".
func tryCall(root *cobra.Command, call lastrelease.Call) string {
	addStandardCommands(root)
	// A refused command or flag is reported below, under its name.
	command, args, _ := root.Find(useFirst(root, call.Args))
	command.InitDefaultHelpFlag()
	path, flags := command.CommandPath(), command.Flags()
	if command.HasSubCommands() && len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		return path + " " + args[0]
	}
	var refused string
	err := flags.ParseAll(args, func(flag *pflag.Flag, value string) error {
		// A shell variable or a placeholder in capitals stands for any value.
		isLiteral := !strings.Contains(value, "$") && !regexp.MustCompile(`^[A-Z]+$`).MatchString(value)
		if isLiteral && !call.Mention && flags.Set(flag.Name, value) != nil {
			refused = path + " --" + flag.Name
		}
		return nil
	})
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		if unknown.GetSpecifiedShortnames() != "" {
			return path + " -" + unknown.GetSpecifiedName()
		}
		return path + " --" + unknown.GetSpecifiedName()
	}
	if call.Mention || refused != "" {
		return refused
	}
	hasVariable := slices.ContainsFunc(flags.Args(), func(arg string) bool { return strings.HasPrefix(arg, "$") })
	if err != nil || (!hasVariable && command.ValidateArgs(flags.Args()) != nil) {
		return path + " ARGUMENTS"
	}
	return ""
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	cliflag "k8s.io/component-base/cli/flag"
	"k8s.io/component-base/term"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	helpAllFlag = "help-all"
	// sectionAnnotation records the help section of a server flag, for the CLI reference.
	sectionAnnotation = "pinnace.dev/section"
)

// The titles of the command groups in the root command's help.
const (
	serverGroup      = "Server Commands:"
	credentialGroup  = "Certificate and Credential Commands:"
	maintenanceGroup = "Maintenance Commands:"
	testGroup        = "Test Commands:"
)

// nameProgram fills in the placeholders in the help of all commands: {program} is the name of the binary, and {Program} the name to use
// in a sentence. A custom server has its own.
func nameProgram(root *cobra.Command, o Options) {
	fill := strings.NewReplacer("{program}", programName(o), "{Program}", cmp.Or(o.Name, "Pinnace")).Replace
	visitCommands(root, func(cmd *cobra.Command) {
		cmd.Short, cmd.Long, cmd.Example = fill(cmd.Short), fill(cmd.Long), fill(cmd.Example)
		cmd.Flags().VisitAll(func(flag *pflag.Flag) { flag.Usage = fill(flag.Usage) })
	})
}

func programName(o Options) string { return cmp.Or(o.Name, "pinnace") }

// addToGroup adds commands to root under a title. The help lists the groups in the order of their first use.
func addToGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	if !root.ContainsGroup(title) {
		root.AddGroup(&cobra.Group{ID: title, Title: title})
	}
	for _, cmd := range commands {
		cmd.GroupID = title
	}
	root.AddCommand(commands...)
}

// rootExample returns the examples of the root command. They use only commands that the server has.
func rootExample(o Options) string {
	examples := []string{"  # Run a server\n  {program} standalone --data-dir=./data"}
	if !o.OmitBuiltinAPIs {
		examples = append(examples, "  # Get a certificate from it\n"+
			"  export KUBECONFIG=$PWD/data/admin.kubeconfig\n"+
			"  {program} certificate request web --dns=web.example.test --approve")
	}
	examples = append(examples, "  # Run a controller-runtime test suite\n"+
		"  {program} envtest -- make test")
	return strings.Join(examples, "\n\n")
}

// printServerHelp prints the help for a server command. It lists only a custom server's own flags and the common flags,
// unless --help-all is set.
func printServerHelp(cmd *cobra.Command, sets cliflag.NamedFlagSets, common []string) {
	cmd.Printf("%s\n\nUsage:\n  %s\n\nExamples:\n%s\n", cmd.Long, cmd.UseLine(), cmd.Example)
	columns, _, _ := term.TerminalSize(cmd.OutOrStdout()) // 0 (no wrapping) if the output is not a terminal
	if wantsAllFlags(cmd) {
		sets.Order = slices.DeleteFunc(slices.Clone(sets.Order), func(name string) bool { return !sets.FlagSets[name].HasAvailableFlags() })
		cliflag.PrintSections(cmd.OutOrStdout(), sets, columns)
		return
	}
	summaries := pflag.NewFlagSet("", pflag.ContinueOnError)
	summaries.SortFlags = false
	if own := sets.FlagSets[options.SetupSection]; own != nil && own.HasAvailableFlags() {
		cmd.Printf("\nFlags:\n%s", own.FlagUsagesWrapped(columns))
	}
	for _, name := range common {
		defined := cmd.Flags().Lookup(name)
		if defined == nil { // a custom server may lack the feature
			continue
		}
		flag := *defined
		flag.Usage, _, _ = strings.Cut(strings.TrimSuffix(flag.Usage, "."), ". ")
		summaries.AddFlag(&flag)
	}
	cmd.Printf("\nCommon flags:\n%s\nUse \"%s --%s\" to list all flags.\n", summaries.FlagUsagesWrapped(columns), cmd.CommandPath(), helpAllFlag)
}

func wantsAllFlags(cmd *cobra.Command) bool {
	all, err := cmd.Flags().GetBool(helpAllFlag)
	return err == nil && all
}

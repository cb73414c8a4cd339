// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package app implements the pinnace command line: the standalone and aggregated servers, and the certificate, CA, backup and
// diagnostic commands.
//
// Import it to build your own API server binary. Call [Run] from main with [Options] that name the server and list its API groups,
// admission plugins and controllers. The binary gets the same commands and flags as pinnace, under its own name. [Execute] runs
// pinnace itself.
//
// The server commands configure process-wide state, such as logging and feature gates, so run at most one per process. To start
// servers in tests, use package envtest.
package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	exitFailure = 1
	exitUsage   = 2
)

// usageError is an error in the command line. It is printed with a hint to run --help.
type usageError struct {
	err error
}

func (e usageError) Error() string { return e.err.Error() }
func (e usageError) Unwrap() error { return e.err }

// Execute runs the command in args until it finishes or ctx is done, and returns the exit code. It prints each error as one line
// on stderr. To serve your own API groups, use Run.
func Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return execute(ctx, newCommands(Options{}), args, stdout, stderr)
}

// ExecuteWithTestKinds is like Execute, but envtest, setup-envtest and test-cluster also serve the given kinds.
func ExecuteWithTestKinds(ctx context.Context, args []string, stdout, stderr io.Writer, kinds options.TestKinds) int {
	return execute(ctx, newCommands(Options{TestKinds: kinds}), args, stdout, stderr)
}

func execute(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	args = useFirst(root, args)
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	expandHomeDirs(root)
	refuseLinesInLists(root)
	addStandardCommands(root)
	command, err := findCommand(root, args)
	if err == nil {
		command, err = root.ExecuteContextC(ctx)
	}
	if err == nil {
		return 0
	}
	if code, ok := errors.AsType[childExit](err); ok {
		if !isOnlyChildExit(err) { // the cleanup has failed too
			printError(stderr, err)
		}
		return int(code)
	}
	printError(stderr, err)
	if isUsage(err) {
		_, _ = fmt.Fprintf(stderr, "see: %s --help\n", command.CommandPath())
		return exitUsage
	}
	return exitFailure
}

func printError(stderr io.Writer, err error) {
	for line := range strings.SplitSeq(err.Error(), "\n") {
		_, _ = fmt.Fprintf(stderr, "error: %s\n", printable.Text(strings.ReplaceAll(line, "\t", "  ")))
	}
}

func newCommands(o Options) *cobra.Command {
	root := &cobra.Command{
		Use:   programName(o),
		Short: "An API server for CertificateSigningRequests and DaemonSets",
		Long: `{Program} is an etcd-backed Kubernetes API server for CertificateSigningRequests
and DaemonSets. It runs as an extension API server in a cluster, standalone, or
in Go tests in place of the kube-apiserver and etcd of envtest.

It includes a private certificate authority (CA), which issues, renews and
revokes certificates, also through enrollment tokens and ACME.`,
		Example:                    rootExample(o),
		Version:                    version.Get().Pinnace,
		SilenceErrors:              true,
		SilenceUsage:               true,
		SuggestionsMinimumDistance: 2,
		Args:                       noArgs,
		RunE:                       func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Name() == cobra.ShellCompRequestCmd {
				return prepareCompletion(cmd.Root())
			}
			return nil
		},
	}
	// Define --version without a shorthand. cobra's default adds -v, which the server commands use for log verbosity.
	root.Flags().Bool("version", false, "print the version")
	root.SetFlagErrorFunc(flagError)
	addToGroup(root, serverGroup, newStandalone(o), newAggregated(o))
	addToGroup(root, credentialGroup, newKubeconfig(o))
	addToGroup(root, maintenanceGroup, newAuditPolicy(), newBackup(), newRestore(), newAcceptLoss(), newDoctor(o), newBumpRevision())
	addToGroup(root, testGroup, newEnvtest(o), newSetupEnvtest(o))
	if o.Name == "" || o.TestKinds != nil {
		addToGroup(root, testGroup, newTestCluster(o))
	}
	if !o.OmitBuiltinAPIs {
		addToGroup(root, credentialGroup, newCertificate(o), newCA(o), newToken(o), newACME(o))
		addToGroup(root, maintenanceGroup, newWebhook(o), newCheckSigners())
		addToGroup(root, testGroup, newSchemas())
	}
	root.AddCommand(newVersion(o))
	// Hidden commands, which other programs run.
	root.AddCommand(newBackupHelper(o), newPrepareEtcdMember(), newUseEnvtest(o, true), newEnvtestStandIn(o))
	nameProgram(root, o)
	return root
}

func flagError(cmd *cobra.Command, err error) error {
	// If the subcommand is misspelled, report that error instead of the flag error.
	if argsErr := noArgs(cmd, cmd.Flags().Args()); argsErr != nil && cmd.HasSubCommands() {
		return argsErr
	}
	return usageError{withSuggestion(cmd.Flags(), err)}
}

// noArgs rejects positional arguments, and suggests a subcommand with a similar name.
func noArgs(cmd *cobra.Command, args []string) error {
	if err := cobra.NoArgs(cmd, args); err != nil {
		return usageError{fmt.Errorf("%w%s", err, didYouMean(suggestCommands(cmd, args[0])))}
	}
	return nil
}

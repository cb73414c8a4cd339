// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

// explainOutcome returns "" if the results are from the stand-ins.
func explainOutcome(outcome standin.Outcome) string {
	const onlyCached = `Only results that "go test" marks "(cached)" can be from Pinnace.`
	switch outcome {
	case standin.StartedWithoutKey:
		return `warning: the command replaced GODEBUG or TEST_ASSET_ETCD, so "go test" can mix up these results with another server's.
  Set those variables outside the command, or pass -count=1.`
	case standin.StartedEarlier:
		return "note: this run needed no test server. " + onlyCached
	case standin.NeverStarted:
		return "warning: the command started no test server. " + onlyCached + `
  A suite that sets DownloadBinaryAssets, UseExistingCluster or the Path of a binary chooses its own server.`
	}
	return ""
}

func newEnvtest(o Options) *cobra.Command {
	command := withChildArgs(&cobra.Command{
		Use:   "envtest [flags] -- COMMAND [ARGS]",
		Short: "Run a project's envtest suites on Pinnace, with no file changed",
		Long: `Run a command in which controller-runtime's envtest starts Pinnace instead of
etcd and kube-apiserver. As with those, no controller runs unless a flag asks.

Signals and the exit code pass through. While a server runs, --kubeconfig-dir
has a kubeconfig for it, which is named after the test's directory.`,
		Example: `  pinnace envtest -- make test

  # With garbage collection and namespace deletion
  pinnace envtest --controllers=garbagecollector,namespace -- go test ./...`,
	})
	var assets standin.Assets
	flags := command.Flags()
	addStandInFlags(o, flags, &assets)
	flags.String("controllers", "", `Controllers to run, as for "pinnace standalone". The default is none, or all with simulated nodes or --aggregated.`)
	extra := flags.StringArray("server-flag", nil, serverFlagUsage)
	command.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if len(args) == 0 {
			return usageError{fmt.Errorf("a command is required, as in: %s -- make test", cmd.CommandPath())}
		}
		serverFlags := append(changedServerFlags(cmd), withDashes(*extra)...)
		aggregated, _ := flags.GetBool("aggregated")
		if nodes, _ := flags.GetInt("simulated-nodes"); nodes == 0 && !aggregated {
			serverFlags = append(serverFlags, "--controllers=") // replaces the default, and adds nothing to an explicit list
		}
		if assets.ServerFlags, err = checkServerFlags(o, serverFlags); err != nil {
			return usageError{err}
		}
		cmd.PrintErr(makefileVersionWarning(cmd, os.Getenv(makefileVersionVariable), args, assets.ServerFlags))
		assets.Kubectl = cmp.Or(assets.Kubectl, os.Getenv("TEST_ASSET_KUBECTL"))
		if err := findPrograms(&assets); err != nil {
			return err
		}
		if etcd := os.Getenv("TEST_ASSET_ETCD"); !standin.IsStandIn(etcd) {
			assets.Etcd = etcd
		}
		assets.BaseDir, _ = defaultBaseDir(o) // without one, results are not cached
		standIns, err := assets.NewRun()
		if err != nil {
			return fmt.Errorf("writing the stand-ins: %w", err)
		}
		started, err := runChild(cmd, args, append(os.Environ(), standIns.Environment()...))
		if message := explainOutcome(standIns.Outcome(args)); started && message != "" {
			cmd.PrintErrln(message)
		}
		return errors.Join(err, standIns.Close())
	}
	return command
}

// makefileVersionVariable selects the Kubernetes version in a kubebuilder Makefile.
const makefileVersionVariable = "ENVTEST_K8S_VERSION"

// makefileVersionWarning returns "" unless that variable selects a minor version that the server lacks. As in make, a
// value in the arguments replaces the selector from the environment.
func makefileVersionWarning(cmd *cobra.Command, selector string, args, serverFlags []string) string {
	for _, arg := range args {
		if value, found := strings.CutPrefix(arg, makefileVersionVariable+"="); found {
			selector = value
		}
	}
	if servesMinorVersion(selector, serverFlags) {
		return ""
	}
	warning, _ := versionWarning(cmd, selector, serverFlags) // the Makefile may interpret a value that is no selector
	return warning
}

const serverFlagUsage = `A flag of "pinnace standalone" or kube-apiserver, such as feature-gates=Name=true. Can be repeated.`

// withDashes turns the values of --server-flag into arguments.
func withDashes(values []string) (args []string) {
	for _, value := range values {
		args = append(args, "--"+strings.TrimLeft(value, "-"))
	}
	return args
}

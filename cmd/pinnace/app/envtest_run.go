// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

// explainOutcome returns "" if the results are from the stand-ins.
func explainOutcome(outcome standin.Outcome) string {
	const onlyCached = `Only results that "go test" marks "(cached)" can be from Pinnace.`
	switch outcome {
	case standin.StartedWithoutKey:
		return `warning: the command replaced GODEBUG, TEST_ASSET_ETCD or ENVTEST_K8S_VERSION, so "go test" can mix up these results with another server's.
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
		Short: "Run a project's envtest suites on {Program}, with no file changed",
		Long: `Run a command in which controller-runtime's envtest starts {Program} instead of
etcd and kube-apiserver. As with those, no controller runs unless a flag asks.

The server emulates the Kubernetes version in ENVTEST_K8S_VERSION, if that is in
the environment, the arguments or the Makefile. If it cannot, the command fails,
unless --emulated-version selects another.

Signals and the exit code pass through. While a server runs, --kubeconfig-dir
has a kubeconfig for it, which is named after the test's directory.`,
		Example: `  {program} envtest -- make test

  # With garbage collection and namespace deletion
  {program} envtest --controllers=garbagecollector,namespace -- go test ./...`,
	})
	var assets standin.Assets
	flags := command.Flags()
	addStandInFlags(o, flags, &assets)
	extra := flags.StringArray("server-flag", nil, serverFlagUsage)
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return usageError{fmt.Errorf("a command is required, as in: %s -- make test", cmd.CommandPath())}
		}
		assets.Version = commandVersion(args)
		// The scripts get the version from their environment, because the command may still change it there.
		requested := versionFlags(assets.Version)
		checked, err := checkServerFlags(o, slices.Concat(requested, changedServerFlags(cmd), withDashes(*extra)))
		if err != nil {
			return usageError{err}
		}
		assets.ServerFlags = checked[len(requested):]
		assets.EmulatedVersion = emulatedVersion(checked)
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
		if versionErr := standIns.CheckVersions(args); versionErr != nil {
			return errors.Join(versionErr, standIns.Close())
		}
		if message := explainOutcome(standIns.Outcome(args)); started && message != "" {
			cmd.PrintErrln(message)
		}
		return errors.Join(err, standIns.Close())
	}
	return command
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/printable"
)

func newSetupEnvtest(o Options) *cobra.Command {
	command := withEnvtestSetup(o, &cobra.Command{
		Use:   "setup-envtest [-- SERVER-FLAGS]",
		Short: "Print a directory for KUBEBUILDER_ASSETS, to run envtest suites on {Program}",
		Long: `Print a directory for KUBEBUILDER_ASSETS, and create it if necessary. With it,
controller-runtime's envtest starts {Program} instead of etcd and kube-apiserver.

As with those, no controller runs unless a flag asks. The server emulates the
Kubernetes version in ENVTEST_K8S_VERSION, if that is set.
Flags after -- are those of "{program} standalone" and of kube-apiserver.`,
		Example: `  KUBEBUILDER_ASSETS="$({program} setup-envtest)" go test -count=1 ./...

  # With garbage collection, namespace deletion and the other controllers
  KUBEBUILDER_ASSETS="$({program} setup-envtest --controllers='*')" go test -count=1 ./...`,
	})
	command.AddCommand(newUseEnvtest(o, false))
	return command
}

// newUseEnvtest accepts the command line of controller-runtime's setup-envtest. It is also a hidden top-level command, so
// that a link to this program can replace that one.
func newUseEnvtest(o Options, hidden bool) *cobra.Command {
	command := withEnvtestSetup(o, &cobra.Command{
		Use:    "use [VERSION] [-- SERVER-FLAGS]",
		Hidden: hidden,
		Short:  "Print the same directory, with the arguments of a kubebuilder Makefile",
		Long: `Do the same as "{program} setup-envtest", with the arguments of controller-runtime's
setup-envtest. The server emulates VERSION. If it cannot, the command fails,
unless --emulated-version selects another.`,
		Example: `  {program} setup-envtest use 1.37 --bin-dir=bin -p path`,
	})
	const ignored = "Has no effect: the result is always this program."
	flags := command.Flags()
	flags.BoolP("installed-only", "i", false, ignored)
	flags.Bool("use-env", false, ignored)
	flags.Bool("force", false, ignored)
	flags.Bool("verify", true, ignored)
	flags.String("index", "", ignored)
	flags.StringP("v", "v", "", ignored)
	for _, name := range []string{"arch", "os"} {
		flags.String(name, "", "Only changes the name of the directory k8s/VERSION-OS-ARCH in --bin-dir.")
	}
	return command
}

// useFirst moves the command "use" before its flags. controller-runtime's setup-envtest takes them on either side, but cobra would
// read the command as the value of a boolean flag.
func useFirst(root *cobra.Command, args []string) []string {
	start := 0
	if len(args) > 0 && args[0] == "setup-envtest" {
		start = 1
	}
	use, _, err := root.Find(append(slices.Clone(args[:start]), "use"))
	if err != nil || use.Name() != "use" {
		return args
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.SetInterspersed(false)
	flags.AddFlagSet(use.Flags())
	if flags.ParseAll(args[start:], func(*pflag.Flag, string) error { return nil }) != nil || flags.Arg(0) != "use" || flags.ArgsLenAtDash() >= 0 {
		return args
	}
	at := len(args) - flags.NArg()
	return slices.Concat(args[:start], args[at:at+1], args[start:at], args[at+1:])
}

const cachedResultsNote = `note: if a suite starts its server in TestMain, "go test" can report a cached result of another server. ` +
	`To prevent that, use "pinnace envtest", evaluate the output of --print=env, or set GOFLAGS=-count=1.`

func withEnvtestSetup(o Options, command *cobra.Command) *cobra.Command {
	assets := standin.Assets{Kept: func(dir string) {
		command.PrintErrf("warning: %s holds other programs, which were kept; a suite that looks there will run those\n", dir)
	}}
	var format string
	flags := command.Flags()
	flags.StringVar(&assets.BaseDir, "bin-dir", "", "Directory in which to create the stand-ins. Defaults to {program} in the user's cache directory.")
	markPaths(flags, "bin-dir")
	addStandInFlags(o, flags, &assets)
	flags.StringVarP(&format, "print", "p", "path", `What to print: "path", "env" for a shell command that exports it and a cache key, or "overview".`)
	extra := flags.StringArray("server-flag", nil, serverFlagUsage)
	command.Args = cobra.ArbitraryArgs
	command.RunE = func(cmd *cobra.Command, args []string) error {
		release, err := configureAssets(cmd, o, &assets, args, *extra)
		if format != "path" && format != "env" && format != "overview" {
			err = errors.Join(err, fmt.Errorf("--print must be path, env or overview, not %q", format))
		}
		if err != nil {
			return usageError{err}
		}
		if err := completeAssets(&assets, o); err != nil {
			return err
		}
		system, arch := requestedPlatform(cmd)
		if cmd.Name() == "use" {
			assets.Copies = []string{"pinnace", filepath.Base(release.String() + "-" + system + "-" + arch)}
		}
		result, err := assets.Write()
		if err != nil {
			return fmt.Errorf("writing the stand-ins: %w", err)
		}
		if server := os.Getenv("TEST_ASSET_KUBE_APISERVER"); server != "" && !standin.InRun() {
			cmd.PrintErrln("warning: envtest prefers TEST_ASSET_KUBE_APISERVER to this directory, so tests will run on", printable.Text(server))
		}
		if format != "env" && !standin.CachesSafely(result) {
			cmd.PrintErrln(cachedResultsNote)
		}
		if assets.Kubectl == "" {
			cmd.PrintErrln("warning: kubectl is not in PATH; tests that run it will fail")
		}
		switch format {
		case "env":
			result = standin.ExportCommand(result)
		case "overview":
			result = fmt.Sprintf("Version: %s\nOS/Arch: %s/%s\nPath: %s", release, system, arch, result)
		}
		_, err = fmt.Fprintln(cmd.OutOrStdout(), result)
		return err
	}
	return command
}

// configureAssets sets the server's flags from the arguments of setup-envtest, and returns the release that it then stands in for.
func configureAssets(cmd *cobra.Command, o Options, assets *standin.Assets, args, extra []string) (_ *utilversion.Version, err error) {
	var flags []string
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		args, flags = args[:dash], withHyphens(args[dash:])
	}
	flags = slices.Concat(flags, changedServerFlags(cmd), withDashes(extra))
	selector := standin.RequestedVersion()
	if cmd.Name() == "use" && len(args) > 0 {
		selector, args = args[0], args[1:]
	}
	if len(args) > 0 {
		return nil, fmt.Errorf(`unexpected argument %q: the only arguments are "use VERSION", and server flags after --`, args[0])
	}
	if outer := standin.RunEmulatedVersion(); outer != "" {
		selector = outer
	}
	assets.ServerFlags, err = checkServerFlags(o, append(versionFlags(selector), flags...))
	emulated := emulatedVersion(assets.ServerFlags)
	if err := errors.Join(err, standin.RecordRequest(cmp.Or(emulated, selector))); err != nil {
		return nil, err
	}
	return servedRelease(selector, emulated)
}

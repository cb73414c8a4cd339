// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/pkg/server/options"
	"github.com/pinnace-io/pinnace/pkg/version"
)

func newSetupEnvtest(o Options) *cobra.Command {
	command := withEnvtestSetup(o, &cobra.Command{
		Use:   "setup-envtest [-- SERVER-FLAGS]",
		Short: "Print a directory for KUBEBUILDER_ASSETS, to run envtest suites on Pinnace",
		Long: `Print a directory for KUBEBUILDER_ASSETS, and create it if necessary. With it,
controller-runtime's envtest starts Pinnace instead of etcd and kube-apiserver.

Unlike with "pinnace envtest", the controllers run by default.
Flags after -- are those of "pinnace standalone" and of kube-apiserver.`,
		Example: `  KUBEBUILDER_ASSETS="$(pinnace setup-envtest)" go test -count=1 ./...

  # Without garbage collection and namespace deletion, like kube-apiserver alone
  KUBEBUILDER_ASSETS="$(pinnace setup-envtest --controllers=)" go test -count=1 ./...`,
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
		Long: `Do the same as "pinnace setup-envtest", with the arguments of controller-runtime's
setup-envtest. Pinnace has one Kubernetes version, and warns if VERSION is another.`,
		Example: `  pinnace setup-envtest use 1.37 --bin-dir=bin -p path`,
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

// addStandInFlags defines the flags that the envtest and setup-envtest commands share.
func addStandInFlags(o Options, flags *pflag.FlagSet, assets *standin.Assets) {
	flags.StringVar(&assets.Kubectl, "kubectl-path", "", "The kubectl that tests run. Defaults to the one in KUBEBUILDER_ASSETS, or else in PATH.")
	flags.String("kubeconfig-dir", "", "Directory for the kubeconfigs of running servers. Defaults to pinnace/kubeconfigs in the user's cache directory.")
	if o.Name == "" || o.TestKinds != nil {
		flags.Int("simulated-nodes", 0, "Number of simulated nodes. If it is not 0, workloads get pods that become ready, but no container runs.")
		flags.String("emulated-version", "", emulatedVersionUsage)
	}
}

const emulatedVersionUsage = "Serve the APIs and feature gates of one of the three previous Kubernetes versions, such as 1.35."

// changedServerFlags returns those of the command's flags that the server has too, if the user has set them.
func changedServerFlags(cmd *cobra.Command) (flags []string) {
	for _, name := range []string{"controllers", "simulated-nodes", "emulated-version", "kubeconfig-dir", "strict-references", "skip-service-webhooks"} {
		if cmd.Flags().Changed(name) {
			flags = append(flags, "--"+name+"="+cmd.Flag(name).Value.String())
		}
	}
	return flags
}

const cachedResultsNote = `note: if a suite starts its server in TestMain, "go test" can report a cached result of another server. ` +
	`To prevent that, use "pinnace envtest", evaluate the output of --print=env, or set GOFLAGS=-count=1.`

func withEnvtestSetup(o Options, command *cobra.Command) *cobra.Command {
	assets := standin.Assets{Kept: func(dir string) {
		command.PrintErrf("warning: %s holds other programs, which were kept; a suite that looks there will run those\n", dir)
	}}
	var format string
	flags := command.Flags()
	flags.StringVar(&assets.BaseDir, "bin-dir", "", "Directory in which to create the stand-ins. Defaults to pinnace in the user's cache directory.")
	addStandInFlags(o, flags, &assets)
	flags.StringVarP(&format, "print", "p", "path", `What to print: "path", "env" for a shell command that exports it and a cache key, or "overview".`)
	flags.String("controllers", "*", `Controllers to run, as for "pinnace standalone". An empty value runs none.`)
	extra := flags.StringArray("server-flag", nil, serverFlagUsage)
	command.Args = cobra.ArbitraryArgs
	command.RunE = func(cmd *cobra.Command, args []string) error {
		serverFlags, err := envtestServerFlags(cmd, args, *extra)
		if err == nil {
			assets.ServerFlags, err = checkServerFlags(o, serverFlags)
		}
		if format != "path" && format != "env" && format != "overview" {
			err = errors.Join(err, fmt.Errorf("--print must be path, env or overview, not %q", format))
		}
		if err != nil {
			return usageError{err}
		}
		if err := completeAssets(&assets, o); err != nil {
			return err
		}
		requested, system, arch := requestedRelease(cmd, args)
		release := servedRelease(requested, assets.ServerFlags)
		nameOf := func(release string) string { return filepath.Base(release + "-" + system + "-" + arch) }
		if cmd.Name() == "use" {
			assets.Copies = []string{"pinnace", nameOf(release)}
		}
		result, err := assets.Write()
		// controller-runtime's setup-envtest would take a copy from v0.5.0 for the version in its name.
		if flags := assets.ReadCopy(nameOf(requested)); err == nil && flags != nil && servedRelease(requested, flags) != requested {
			cmd.PrintErrf("note: removing the stand-ins in k8s/%s, which do not serve that version\n", nameOf(requested))
			err = assets.RemoveCopy(nameOf(requested))
		}
		if err != nil {
			return fmt.Errorf("writing the stand-ins: %w", err)
		}
		if server := os.Getenv("TEST_ASSET_KUBE_APISERVER"); server != "" && !standin.InRun() {
			cmd.PrintErrln("warning: envtest prefers TEST_ASSET_KUBE_APISERVER to this directory, so tests will run on", printable(server))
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

// requestedRelease returns the version and platform that controller-runtime's setup-envtest would install.
func requestedRelease(cmd *cobra.Command, args []string) (release, system, arch string) {
	var selector string
	if len(args) > 0 && cmd.ArgsLenAtDash() != 0 {
		selector = args[0]
	}
	system, _ = cmd.Flags().GetString("os") // only "use" has these flags
	arch, _ = cmd.Flags().GetString("arch")
	return standin.ConcreteVersion(selector, version.Get().Kubernetes), cmp.Or(system, runtime.GOOS), cmp.Or(arch, runtime.GOARCH)
}

// servedRelease returns the requested release if the server has the API of its minor version, and otherwise the one that it has.
func servedRelease(requested string, serverFlags []string) string {
	served := strings.TrimPrefix(version.Get().Kubernetes, "v")
	if emulated := emulatedVersion(serverFlags); emulated != "" {
		served = emulated + ".0"
	}
	if minor := served[:strings.LastIndex(served, ".")+1]; strings.HasPrefix(requested, minor) {
		return requested
	}
	return served
}

// emulatedVersion returns the major and minor version that the flags select, or "".
func emulatedVersion(serverFlags []string) (emulated string) {
	for _, flag := range serverFlags {
		value, found := strings.CutPrefix(flag, "--emulated-version=")
		if parsed, err := utilversion.ParseGeneric(strings.TrimPrefix(value, "kube=")); found && err == nil {
			emulated = fmt.Sprintf("%d.%d", parsed.Major(), parsed.Minor())
		}
	}
	return emulated
}

// versionWarning returns a line that says that the server lacks the API of a version selector, or "" if it has that API.
func versionWarning(cmd *cobra.Command, selector string, serverFlags []string) (string, error) {
	actual := cmp.Or(emulatedVersion(serverFlags), version.Get().Kubernetes)
	matches, err := standin.MatchesVersion(selector, actual)
	if err != nil || matches || strings.HasPrefix(selector, actual+".") { // an emulated version has no patch number
		return "", err
	}
	warning := fmt.Sprintf("warning: Kubernetes %s was requested, but the tests will run on the API of %s", selector, actual)
	if !servesMinorVersion(selector, serverFlags) && cmd.Flags().Lookup("emulated-version") != nil {
		warning += "; --emulated-version selects one of the three previous versions"
	}
	return warning + "\n", nil
}

// servesMinorVersion ignores the patch number of a version selector.
func servesMinorVersion(selector string, serverFlags []string) bool {
	requested := standin.ConcreteVersion(selector, version.Get().Kubernetes)
	return servedRelease(requested, serverFlags) == requested
}

// envtestServerFlags checks the positional arguments, and returns the flags for the server.
func envtestServerFlags(cmd *cobra.Command, args, extra []string) (flags []string, _ error) {
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		args, flags = args[:dash], args[dash:]
	}
	flags = slices.Concat(flags, changedServerFlags(cmd), withDashes(extra))
	if cmd.Name() == "use" && len(args) > 0 {
		warning, err := versionWarning(cmd, args[0], flags)
		if err != nil {
			return nil, err
		}
		cmd.PrintErr(warning)
		args = args[1:]
	}
	if len(args) > 0 {
		return nil, fmt.Errorf(`unexpected argument %q: the only arguments are "use VERSION", and server flags after --`, args[0])
	}
	return flags, nil
}

// checkServerFlags validates the flags now, while the user sees errors. It returns them with absolute paths, because each test runs
// in the directory of its package.
func checkServerFlags(o Options, args []string) (checked []string, err error) {
	defaults, err := customDefaults(options.NewStandalone, o)
	if err != nil {
		return nil, err
	}
	server := standin.NewAPIServer(defaults)
	sets := server.Flags()
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, flags := range sets.FlagSets {
		all.AddFlagSet(flags)
	}
	err = all.ParseAll(args, func(flag *pflag.Flag, value string) (err error) {
		if slices.Contains([]string{"bind-address", "cert-dir", "data-dir", "etcd-servers", "secure-port"}, flag.Name) {
			return fmt.Errorf("--%s cannot be set, because envtest chooses it", flag.Name)
		}
		if flag.Value.Type() == "string" && pathFlag.MatchString(flag.Name) && value != "" && value != "-" {
			if value, err = expandHome(value); err == nil {
				value, err = filepath.Abs(value)
			}
		}
		checked = append(checked, "--"+flag.Name+"="+value)
		return err
	})
	if _, unknown := errors.AsType[*pflag.NotExistError](err); unknown {
		return nil, fmt.Errorf(`%w; a server flag must be one of "standalone --help", or a supported one of kube-apiserver`, err)
	}
	if err != nil {
		return nil, err
	}
	if all.NArg() > 0 {
		return nil, fmt.Errorf("unexpected arguments: %q", all.Args())
	}
	_, err = parseFlags(sets, checked)
	return checked, errors.Join(err, server.Check())
}

func completeAssets(assets *standin.Assets, o Options) (err error) {
	if assets.BaseDir == "" {
		if assets.BaseDir, err = defaultBaseDir(o); err != nil {
			return fmt.Errorf("%w; set --bin-dir", err)
		}
	}
	return findPrograms(assets)
}

func defaultBaseDir(o Options) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return filepath.Abs(filepath.Join(cache, cmp.Or(o.Name, "pinnace")))
}

func findPrograms(assets *standin.Assets) (err error) {
	if assets.Executable, err = os.Executable(); err != nil {
		return err
	}
	if dir := os.Getenv("KUBEBUILDER_ASSETS"); dir != "" && assets.Kubectl == "" {
		if kubectl, err := exec.LookPath(filepath.Join(dir, "kubectl")); err == nil && !standin.IsStandIn(kubectl) {
			assets.Kubectl = kubectl
		}
	}
	kubectl, err := exec.LookPath(cmp.Or(assets.Kubectl, "kubectl"))
	switch {
	case err == nil:
		assets.Kubectl, err = filepath.Abs(kubectl)
		return err
	case assets.Kubectl != "":
		return fmt.Errorf("--kubectl-path: %w", err)
	}
	return nil
}

// newEnvtestStandIn returns the command that the scripts of setup-envtest run.
func newEnvtestStandIn(o Options) *cobra.Command {
	return &cobra.Command{
		Use:    standin.Command + " etcd|kube-apiserver PARENT-PID [FLAGS]",
		Hidden: true,
		Short:  "Act as the etcd or kube-apiserver of an envtest suite",
		Long: `Act as the etcd or kube-apiserver of an envtest suite, until the parent process
exits. Only the scripts that "pinnace setup-envtest" writes run this command.`,
		Example:            `  "$(pinnace setup-envtest)/kube-apiserver" --version`,
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 || !slices.Contains([]string{standin.RoleEtcd, standin.RoleAPIServer, etcdrole.DatabaseRole}, args[0]) {
				return cmd.Help()
			}
			parent, err := strconv.Atoi(args[1])
			if err != nil {
				return usageError{fmt.Errorf("invalid process ID: %w", err)}
			}
			// The templates of envtest's deprecated DefaultKubeAPIServerFlags produce an empty argument.
			role, args := args[0], slices.DeleteFunc(args[2:], func(arg string) bool { return arg == "" })
			if slices.Contains(args, "--version") {
				info := version.Get()
				cmd.Println(map[string]string{standin.RoleEtcd: "etcd Version: " + strings.TrimPrefix(info.Etcd, "v"), standin.RoleAPIServer: "Kubernetes " + info.Kubernetes}[role])
				return nil
			}
			ctx := etcdrole.WithParent(cmd.Context(), parent)
			configureProcess(ctx) // the output is a pipe that closes with the test, and must not end the process before it has cleaned up
			switch role {
			case standin.RoleEtcd:
				return etcdrole.Run(ctx, args)
			case etcdrole.DatabaseRole:
				return standin.RunDatabase(ctx, args)
			}
			defaults, err := customDefaults(options.NewStandalone, o)
			if err != nil {
				return err
			}
			server := standin.NewAPIServer(defaults)
			_, err = parseFlags(server.Flags(), args)
			return server.Run(ctx, err, cmd.ErrOrStderr(), func() error {
				rest.SetDefaultWarningHandler(rest.NoWarnings{})
				return applyLogs(defaults.Logs, cmd.ErrOrStderr())
			})
		},
	}
}

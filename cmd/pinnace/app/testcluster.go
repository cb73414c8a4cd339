// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/envtest/testcluster"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

type testClusterFlags struct {
	nodes             int
	dataDir           string
	verbose           bool
	failOnAssumptions bool
	serverFlags       []string
	// last holds the settings of the previous run in dataDir.
	last testcluster.Settings
}

func newTestCluster(o Options) *cobra.Command {
	command := withChildArgs(&cobra.Command{
		Use:   "test-cluster [flags] [-- COMMAND [ARGS]]",
		Short: "Run a command against a simulated cluster, without containers",
		Long: `Start a cluster with Kubernetes' scheduler and controllers, and simulated nodes.
Pods that can be scheduled become ready, but no container runs. Helm tests
therefore fail. Jobs, Helm hooks and webhooks are assumed to work, and are listed
on stderr at the end.

The command gets KUBECONFIG, and its signals and exit code pass through. When it
ends, a summary explains what is not ready or has no pods. Without a command,
print the path of the kubeconfig, and serve on loopback until interrupted.`,
		Example: `  {program} test-cluster -- helm install web ./chart --wait

  # Keep the cluster's objects between runs
  {program} test-cluster --nodes=100 --data-dir=./cluster`,
	})
	var f testClusterFlags
	flags := command.Flags()
	flags.IntVar(&f.nodes, "nodes", 3, "Number of nodes. An existing cluster keeps its number unless you set this.")
	flags.StringVar(&f.dataDir, "data-dir", "", "Directory that keeps the cluster between runs. It must be new, empty or a test cluster's. Defaults to a temporary one.")
	markPaths(flags, "data-dir")
	flags.BoolVar(&f.verbose, "verbose", false, "Print the logs, instead of writing them to server.log in the data directory.")
	flags.BoolVar(&f.failOnAssumptions, "fail-on-assumptions", false,
		"Exit with 1 if anything was assumed, such as a Job that did not run, even if the command succeeds.")
	flags.StringArrayVar(&f.serverFlags, "server-flag", nil, serverFlagUsage)
	flags.String("controllers", "*", "Controllers to run. For example, '*,-scheduler' runs all but the scheduler.")
	flags.String("emulated-version", "", "Serve the APIs and feature gates of one of the three previous Kubernetes versions, such as 1.35.")
	addAggregatedFlags(flags)
	flags.Bool("strict-references", true, "Keep a pod pending while one of its Secrets or ConfigMaps is missing. "+
		"Set it to false if an operator or a Job would create them.")
	flags.Bool("assume-helm-tests", false, "Count Helm tests as passed, although they do not run.")
	flags.Bool("skip-service-webhooks", false, "Skip all admission webhooks that name a Service, even if it has no ready pod.")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.inherit(cmd); err != nil {
			return fmt.Errorf("--data-dir: %w", err)
		}
		serverOptions, err := f.serverOptions(cmd, o)
		if err != nil {
			return usageError{err}
		}
		if !signal.Ignored(syscall.SIGHUP) { // also clean up when the terminal closes, except under nohup
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGHUP)
			defer stop()
			cmd.SetContext(ctx)
		}
		dir, err := testcluster.OpenDirectory(f.dataDir)
		if err != nil {
			return fmt.Errorf("--data-dir: %w", err)
		}
		serverOptions.DataDir, serverOptions.Test.Etcd.NoFsync = dir.Path, dir.Temporary
		err = f.run(cmd, args, serverOptions, dir)
		return errors.Join(err, dir.Close())
	}
	return command
}

// inherit reads what an existing cluster keeps.
func (f *testClusterFlags) inherit(cmd *cobra.Command) (err error) {
	if f.dataDir == "" {
		return nil
	}
	dir := testcluster.Directory{Path: f.dataDir}
	if !cmd.Flags().Changed("nodes") {
		f.nodes = cmp.Or(dir.Nodes(), f.nodes)
	}
	f.last, err = dir.Settings()
	return err
}

func (f *testClusterFlags) serverArgs(cmd *cobra.Command) []string {
	args := append(changedServerFlags(cmd), withDashes(f.serverFlags)...)
	return append(args, f.last.Kept(args)...)
}

func (f *testClusterFlags) serverOptions(cmd *cobra.Command, o Options) (none options.CompletedOptions, _ error) {
	if o.TestKinds == nil {
		return none, errors.New("this program was built without Pods and Nodes; set TestKinds in its app.Options")
	}
	if f.nodes < 1 {
		return none, errors.New("--nodes must be at least 1")
	}
	args := f.serverArgs(cmd)
	for _, arg := range args {
		if name, _, _ := strings.Cut(arg, "="); slices.Contains([]string{"--bind-address", "--data-dir", "--etcd-servers"}, name) {
			return none, fmt.Errorf("--server-flag cannot set %s: a test cluster listens on loopback, and has its own data", name)
		}
	}
	defaults, err := customDefaults(options.NewStandalone, o)
	if err != nil {
		return none, err
	}
	defaults.ServeTestKinds(o.TestKinds)
	defaults.TestKinds().SetClusterNodes(f.nodes)
	defaults.Test.Etcd.ImmediateProgress = true
	defaults.AllowPrivileged = true
	defaults.SecureServing.BindPort = 0
	var sets cliflag.NamedFlagSets
	defaults.AddFlags(&sets)
	if err := parseFlags(sets, args); err != nil {
		return none, err
	}
	completed, err := defaults.Complete()
	if err != nil {
		return none, err
	}
	return completed, completed.Validate()
}

func (f *testClusterFlags) run(cmd *cobra.Command, args []string, o options.CompletedOptions, dir testcluster.Directory) error {
	logs := cmd.ErrOrStderr()
	if !f.verbose {
		file, err := dir.OpenLog() // stays open, because the process logs to it until it exits
		if err != nil {
			return err
		}
		logs = file
	}
	if err := applyLogs(o.Logs, logs); err != nil {
		return err
	}
	if err := testkinds.UseKubeGates(); err != nil {
		return err
	}
	rest.SetDefaultWarningHandler(rest.NoWarnings{})
	configureProcess(cmd.Context())
	settings := testcluster.SettingsOf(f.serverArgs(cmd))
	for _, change := range f.last.Changes(settings) { // before the start, which a change can prevent
		cmd.PrintErrln("warning:", printable.Text(change))
	}
	cluster, err := testcluster.Start(cmd.Context(), o, cmd.ErrOrStderr())
	if err != nil {
		// Only a failed wait needs the log. Other errors name their cause.
		waited := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) ||
			errors.Is(err, launcher.ErrExited)
		if last := dir.LastError(); last != "" && waited && dir.Temporary { // the log is about to be removed
			cmd.PrintErrln("The last error in the log:", printable.Text(last))
		}
		return err
	}
	if !dir.Temporary {
		if change := cluster.VersionChange(cmd.Context()); change != "" && f.last == nil {
			cmd.PrintErrln("warning:", printable.Text(change))
		}
		if err := dir.SaveSettings(settings); err != nil {
			return errors.Join(err, cluster.Stop(cmd.Context()))
		}
	}
	if len(args) == 0 {
		err = serveUntilInterrupted(cmd, cluster)
	} else {
		err = runInCluster(cmd, args, cluster)
	}
	if assumed := f.reportAssumptions(cmd, cluster); err == nil {
		err = assumed
	}
	return errors.Join(err, cluster.Stop(cmd.Context()))
}

// reportAssumptions returns an error only with --fail-on-assumptions.
func (f *testClusterFlags) reportAssumptions(cmd *cobra.Command, cluster *testcluster.Cluster) error {
	lines, err := cluster.Assumptions(cmd.Context())
	if err != nil {
		cmd.PrintErrln("warning: cannot list all assumptions:", printable.Text(err.Error()))
	}
	if len(lines) > 0 {
		cmd.PrintErrln("Assumed, because the test cluster runs no containers:")
	}
	for _, line := range lines {
		cmd.PrintErrln("  " + printable.Text(line))
	}
	if f.failOnAssumptions && (len(lines) > 0 || err != nil) {
		return errors.New("--fail-on-assumptions is set, and the result rests on assumptions")
	}
	return nil
}

func serveUntilInterrupted(cmd *cobra.Command, cluster *testcluster.Cluster) error {
	if _, err := fmt.Fprintln(cmd.OutOrStdout(), cluster.Kubeconfig); err != nil {
		return err
	}
	select {
	case <-cmd.Context().Done():
	case <-cluster.Exited():
	}
	return nil
}

func runInCluster(cmd *cobra.Command, args []string, cluster *testcluster.Cluster) error {
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	go func() {
		<-cluster.Exited()
		cancel() // a command that polls would otherwise wait forever
	}()
	cmd.SetContext(ctx)
	if err := cluster.RecordHistory(ctx); err != nil {
		return err
	}
	started, failure := runChild(cmd, args, cluster.Environment(os.Environ()))
	if !started {
		return failure
	}
	lines, err := cluster.Summary(cmd.Context(), failure != nil)
	if err != nil {
		cmd.PrintErrln("warning: cannot complete the summary:", printable.Text(err.Error()))
	}
	for _, line := range lines {
		cmd.PrintErrln(printable.Text(line))
	}
	return failure
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"
	metricsfeatures "k8s.io/component-base/metrics/features"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/gctuner"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// waitPeriod is how often it is told what a start waits for.
const waitPeriod = 10 * time.Second

// mode is a command that serves.
type mode struct {
	use, short, long string
	// preset returns the options that flags change.
	preset func() (*options.Options, error)
	others []registry.Group
}

func newStandalone(others []registry.Group) *cobra.Command {
	return mode{
		use:   "standalone",
		short: "Serve alone, with etcd inside and certificates of its own",
		long: "Serve alone: etcd runs inside (or outside, with --etcd-servers), the server makes its own certificate\n" +
			"authority, and <data-dir>/admin.kubeconfig is the administrator's way in. What others may do is said by roles\n" +
			"(RBAC); without one they may see health and version and, if the server knows them, which kinds there are.",
		preset: options.NewStandalone, others: others,
	}.command()
}

func newAggregated(others []registry.Group) *cobra.Command {
	return mode{
		use:   "aggregated",
		short: "Serve behind a kube-apiserver, as an API of its cluster",
		long: "Serve behind a kube-apiserver that an APIService leads from to here. The cluster says who asks and what they\n" +
			"may do, has the namespaces, and its admission webhooks and policies hold. The groups keep their names where the\n" +
			"cluster doesn't serve them itself, or get others by --api-group-suffix.",
		preset: options.NewAggregated, others: others,
	}.command()
}

func (m mode) command() *cobra.Command {
	command := &cobra.Command{
		Use: m.use, Short: m.short, Long: m.long,
		// Flags are parsed by parse, which finds every mistake where the library stops at the first.
		DisableFlagParsing: true,
	}
	command.RunE = func(cmd *cobra.Command, args []string) error {
		o, err := m.preset()
		if err != nil {
			return err
		}
		flags := sections(o)
		help, err := parse(flags, args)
		if help {
			printHelp(cmd, flags)
			return nil
		}
		completed, completeErr := o.Complete()
		if completeErr == nil {
			completeErr = completed.Validate()
		}
		if err := errors.Join(err, completeErr); err != nil {
			return usageError{err}
		}
		if err := applyLogs(o.Logs, cmd.ErrOrStderr()); err != nil {
			return err
		}
		return m.serve(cmd.Context(), completed, cmd.OutOrStdout())
	}
	// cobra knows nothing of the flags, and would help without them.
	command.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		o, err := m.preset()
		if err != nil {
			cmd.PrintErrln(err)
			return
		}
		printHelp(cmd, sections(o))
	})
	return command
}

// sections are the flags of o in the sections of the help text.
func sections(o *options.Options) cliflag.NamedFlagSets {
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	return sets
}

func (m mode) build(ctx context.Context, o options.CompletedOptions) (*server.Server, error) {
	config, err := server.NewConfig(ctx, o, m.others...)
	if err != nil {
		return nil, err
	}
	return server.New(ctx, config.Complete())
}

// serve serves until ctx ends and tells, on out, how to use what it serves as soon as it is ready.
func (m mode) serve(ctx context.Context, o options.CompletedOptions, out io.Writer) error {
	started := time.Now()
	utilfeature.DefaultMutableFeatureGate.AddMetrics()
	metricsfeatures.ApplyFeatureGates(utilfeature.DefaultFeatureGate)
	// The server is its own client; warnings that it would send itself help nobody.
	rest.SetDefaultWarningHandler(rest.NoWarnings{})

	s, err := m.build(ctx, o)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // it was told to stop as it began
	}
	if err != nil {
		return err
	}
	var kubeconfig string
	if o.Cluster == nil {
		if kubeconfig, err = s.WriteKubeconfig(o.KubeconfigPath()); err != nil {
			return errors.Join(err, s.Close(ctx))
		}
	}

	asked := ctx
	ctx, stop := context.WithCancelCause(ctx)
	var waiting sync.WaitGroup
	defer waiting.Wait() // out is the caller's again when this function returns
	defer stop(nil)
	waiting.Go(func() {
		err := awaitReady(ctx, s)
		switch {
		case ctx.Err() != nil:
		case err != nil:
			stop(err)
		default:
			gctuner.Start()
			printReady(out, s, kubeconfig, time.Since(started))
			gctuner.ReleaseWhenIdle(ctx)
			if left := s.Generic.ShutdownDelayDuration; left > 0 && asked.Err() != nil {
				_, _ = fmt.Fprintf(out, "\nStopping. Requests are answered for another %v, until whoever sends them has noticed.\n", left)
			}
		}
	})
	return s.Run(ctx)
}

// starting is a server that may not be ready yet.
type starting interface {
	WaitReady(ctx context.Context) error
}

// awaitReady waits as long as ctx lasts, and tells meanwhile what for: how long a server may take depends on the size of its
// etcd. One that fails ends by itself.
func awaitReady(ctx context.Context, s starting) error {
	for {
		period, cancel := context.WithTimeout(ctx, waitPeriod)
		err := s.WaitReady(period)
		cancel()
		if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		logger := klog.FromContext(ctx)
		var unready *server.UnreadyError
		if errors.As(err, &unready) {
			logger.Error(nil, "Still waiting to be ready", "failing", unready.Failing())
		} else {
			logger.Error(err, "Still waiting to be ready")
		}
	}
}

func printReady(out io.Writer, s *server.Server, kubeconfig string, took time.Duration) {
	if kubeconfig == "" {
		_, _ = fmt.Fprintf(out, "Pinnace is ready after %.2f s, with %s.\n\n  address  %s\n  serves   %s\n", took.Seconds(), s.StorageName(), s.URL(), strings.Join(s.GroupVersions(), ", "))
		return
	}
	_, _ = fmt.Fprintf(out, `Pinnace is ready after %.2f s, with %s.

  address     %s
  kubeconfig  %s

Try it, in another terminal:

  export KUBECONFIG=%s
  kubectl api-resources
  kubectl get csr,daemonsets --all-namespaces
`, took.Seconds(), s.StorageName(), s.URL(), kubeconfig, kubeconfig)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"
	metricsfeatures "k8s.io/component-base/metrics/features"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// waitLogInterval is how often a slow startup logs what it is waiting for.
const waitLogInterval = 10 * time.Second

type serverCommand struct {
	use, short, long, example string
	// commonFlags names the flags that --help shows.
	commonFlags []string
	preset      func() (*options.Options, error)
	extension   Options
}

func newStandalone(o Options) *cobra.Command {
	return serverCommand{
		use:   "standalone",
		short: "Run a standalone API server with embedded etcd and its own CA",
		long: `Run a standalone API server with embedded etcd and its own CA.

On first startup the server creates <data-dir>/admin.kubeconfig, which has full
access. All other users are authorized with RBAC.`,
		example: `  # Serve on https://127.0.0.1:7443
  {program} standalone --data-dir=./data

  # Store manifests that have privileged containers and CRDs
  {program} standalone --allow-privileged --enable-custom-resources

  # Accept connections from other hosts
  {program} standalone --bind-address=0.0.0.0 --serving-names=ca.example.com

  # Use custom signers and write an audit log
  {program} standalone --signers-config=signers.yaml --audit-log-path=audit.log`,
		commonFlags: []string{
			"data-dir", "bind-address", "secure-port", "serving-names", "allow-privileged", "enable-custom-resources",
			"signers-config", "token-auth-file", "client-ca-file", "authentication-config",
			"tls-cert-file", "tls-private-key-file", "etcd-servers", "acme-url", "audit-log-path", "v",
		},
		preset: options.NewStandalone, extension: o,
	}.command()
}

func newAggregated(o Options) *cobra.Command {
	var groupSuffixHelp string
	if !o.OmitBuiltinAPIs {
		groupSuffixHelp = " Without --api-group-suffix,\n{Program} serves only the API groups that the cluster does not serve itself."
	}
	return serverCommand{
		use:   "aggregated",
		short: "Run as an extension API server behind kube-apiserver",
		long: `Run as an extension API server registered by an APIService.

Authentication and authorization are delegated to the cluster. Its namespaces,
admission webhooks and admission policies apply.` + groupSuffixHelp,
		example: `  # In a pod, serve certificates.pinnace.dev and apps.pinnace.dev
  {program} aggregated --api-group-suffix=pinnace.dev --data-dir=/var/lib/{program}

  # Outside the cluster, with external etcd
  {program} aggregated --api-group-suffix=pinnace.dev \
    --kubeconfig=cluster.kubeconfig --etcd-servers=http://127.0.0.1:2379`,
		commonFlags: []string{
			"kubeconfig", "api-group-suffix", "service", "serving-secret", "data-dir", "etcd-servers", "bind-address", "secure-port",
			"tls-cert-file", "tls-private-key-file", "acme-url", "audit-log-path", "v",
		},
		preset: options.NewAggregated, extension: o,
	}.command()
}

func (c serverCommand) command() *cobra.Command {
	command := &cobra.Command{
		Use: c.use, Short: c.short, Long: c.long, Example: c.example,
		SuggestFor: []string{"serve", "server", "run", "start"},
	}
	o, err := customDefaults(c.preset, c.extension)
	if err != nil {
		command.DisableFlagParsing = true // the command has no flags, and "unknown flag" would hide the error
		command.RunE = func(*cobra.Command, []string) error { return err }
		return command
	}
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	sets.FlagSet("Help").Bool(helpAllFlag, false, "Print help with all flags.")
	for section, flags := range sets.FlagSets {
		flags.VisitAll(func(flag *pflag.Flag) {
			_ = flags.SetAnnotation(flag.Name, sectionAnnotation, []string{section}) // fails only for an unknown flag
		})
		command.Flags().AddFlagSet(flags)
	}
	markServerPaths(command.Flags())
	// Package options names Pinnace in the help of these flags.
	placeholders := strings.NewReplacer(`"pinnace `, `"{program} `, "Pinnace", "{Program}")
	for _, name := range []string{"audit-policy-file", "daemonset-exempt-webhooks", "signers-config"} {
		if flag := command.Flags().Lookup(name); flag != nil {
			flag.Usage = placeholders.Replace(flag.Usage)
		}
	}
	command.SetHelpFunc(func(cmd *cobra.Command, _ []string) { printServerHelp(cmd, sets, c.commonFlags) })
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if wantsAllFlags(cmd) {
			return cmd.Help()
		}
		err := onlyFlags(args)
		if os.Getenv(testsettings.SubprocessEnv) != "" {
			o.Test.NoEmptyLists = true
			o.Test.AllowAllNamespaces = true
			o.Test.IgnoreLosses = true
			o.Test.Etcd.ImmediateProgress = true
		} else if o.Cluster != nil {
			// A test's host has no other kube-apiserver, and a debugger may pause it.
			err = errors.Join(err, hostapi.ShortenHealthCheck())
		}
		completed, completeErr := o.Complete()
		if completeErr == nil {
			completeErr = validate(cmd.Context(), completed)
		}
		if err := errors.Join(err, completeErr); err != nil {
			return usageError{err}
		}
		if cmd.Context().Err() != nil {
			return nil // shutdown was requested during validation
		}
		if err := applyLogs(o.Logs, cmd.ErrOrStderr()); err != nil {
			return err
		}
		return c.serve(cmd.Context(), completed, cmd.OutOrStdout())
	}
	return command
}

// validate checks the options, but returns early if ctx is done. Validation can block forever if a flag names a pipe that has no
// writer.
func validate(ctx context.Context, o options.CompletedOptions) error {
	result := make(chan error, 1)
	go func() { result <- o.Validate() }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return nil
	}
}

func (c serverCommand) build(ctx context.Context, o options.CompletedOptions) (*server.Server, error) {
	config, err := server.NewConfig(ctx, o)
	if err != nil {
		return nil, err
	}
	return server.New(ctx, config.Complete())
}

// serve runs the server until ctx is canceled. When the server is ready, serve prints connection instructions.
func (c serverCommand) serve(ctx context.Context, o options.CompletedOptions, out io.Writer) error {
	started := time.Now()
	configureProcess(ctx)
	utilfeature.DefaultMutableFeatureGate.AddMetrics()
	metricsfeatures.ApplyFeatureGates(utilfeature.DefaultFeatureGate)
	// Do not log the API warnings that the server's own loopback clients receive.
	rest.SetDefaultWarningHandler(rest.NoWarnings{})
	if o.AllowPrivileged {
		// A custom server may call the validation of k8s.io/kubernetes itself. The server's contexts carry the flag even if this fails.
		_ = podtemplate.AllowPrivileged(true)
	}

	s, err := c.build(ctx, o)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // shutdown was requested during startup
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

	parent := ctx
	ctx, stop := context.WithCancelCause(ctx)
	var waiting sync.WaitGroup
	defer waiting.Wait() // wait so that nothing is printed after this function returns
	defer stop(nil)
	waiting.Go(func() {
		err := awaitReady(ctx, s)
		switch {
		case ctx.Err() != nil:
		case err != nil:
			stop(err)
		default:
			debug.FreeOSMemory() // the garbage of the startup
			c.printReady(out, s, kubeconfig, time.Since(started))
			memory.ReleaseWhenIdle(ctx)
			if left := s.Generic.ShutdownDelayDuration; left > 0 && parent.Err() != nil {
				_, _ = fmt.Fprintf(out, "\nShutting down. Serving for another %v so that clients can switch to other replicas.\n", left)
			}
		}
	})
	return s.Run(ctx)
}

type startingServer interface {
	WaitReady(ctx context.Context) error
}

// awaitReady waits until the server is ready, and periodically logs what it is waiting for. There is no timeout, because startup time
// grows with the size of etcd, and a server that fails to start exits by itself.
func awaitReady(ctx context.Context, s startingServer) error {
	for {
		period, cancel := context.WithTimeout(ctx, waitLogInterval)
		err := s.WaitReady(period)
		cancel()
		if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		logger := klog.FromContext(ctx)
		if unready, ok := errors.AsType[*server.UnreadyError](err); ok {
			logger.Error(nil, "Still waiting to be ready", "failing", unready.Failing())
		} else {
			logger.Error(err, "Still waiting to be ready")
		}
	}
}

func (c serverCommand) printReady(out io.Writer, s *server.Server, kubeconfig string, took time.Duration) {
	name := cmp.Or(c.extension.Name, "Pinnace")
	if kubeconfig == "" {
		_, _ = fmt.Fprintf(out, "%s is ready after %.2f s, with %s.\n\n  address  %s\n  serves   %s\n", name, took.Seconds(), s.StorageName(), s.URL(), strings.Join(s.GroupVersions(), ", "))
		return
	}
	_, _ = fmt.Fprintf(out, `%s is ready after %.2f s, with %s.

  address     %s
  kubeconfig  %s

Try it, in another terminal:

  export KUBECONFIG=%s
  kubectl api-resources
  kubectl get %s --all-namespaces
`, name, took.Seconds(), s.StorageName(), s.URL(), kubeconfig, kubeconfig, c.exampleResource())
	if !c.extension.OmitBuiltinAPIs {
		_, _ = fmt.Fprint(out, noPodsNote)
	}
}

const noPodsNote = `
This server stores DaemonSets, but no pods run here. They run in a cluster
(docs/operations/daemonsets.md), and "pinnace test-cluster" simulates them.
`

func (c serverCommand) exampleResource() string {
	for _, group := range c.extension.Groups {
		for _, resource := range group.Resources {
			if slices.Contains(resource.Verbs, "list") || resource.Stored() {
				return resource.Plural
			}
		}
	}
	if c.extension.OmitBuiltinAPIs {
		return "namespaces"
	}
	return "csr,daemonsets"
}

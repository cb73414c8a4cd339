// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package envtest runs a Pinnace server for a Go test. It starts the production server with embedded etcd on a free
// loopback port, either in the test process or as a subprocess. The server runs in standalone mode, or in aggregated
// mode with a kube-apiserver that the test started, such as the one from controller-runtime's envtest. In
// standalone mode, it can install CustomResourceDefinitions and webhooks. See docs/tutorials/envtest.md.
//
//	env := &envtest.Environment{}
//	config, err := env.Start(ctx)
//	…
//	defer env.Stop(ctx)
//
// This package is meant for import by other modules.
package envtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	// DefaultStartTimeout is how long Start waits by default for the server to become ready.
	DefaultStartTimeout = time.Minute
	// DefaultStopTimeout is how long Stop waits by default for the server to exit.
	DefaultStopTimeout = time.Minute
)

// DefaultGroupSuffix is the default API group suffix in aggregated mode. The suffix avoids conflicts with the groups that
// kube-apiserver serves itself.
const DefaultGroupSuffix = "pinnace.dev"

// Environment is a test server. The zero value runs in standalone mode. Start sets Config and KubeconfigPath. Set any other
// fields before calling Start.
type Environment struct {
	// Cluster, if set, selects aggregated mode. It is an admin client config for a kube-apiserver on this machine, and must contain
	// a certificate or token. That kube-apiserver must run with the flags that FrontProxy returns. Start creates the APIServices and
	// Stop deletes them, so stop the Environment before the cluster. Group names end in DefaultGroupSuffix unless Args sets
	// --api-group-suffix.
	Cluster *rest.Config
	// Program is the path of a pinnace binary to run as a subprocess. If Program is empty, the server runs in the test process.
	// Errors include the subprocess's output. On Linux, the subprocess is terminated when the test process exits.
	Program string

	// DataDir is the directory for etcd data and certificates. If empty, Start sets it to a temporary directory that Stop
	// removes. A directory set by the caller is kept.
	DataDir string
	// Args are additional flags for "pinnace standalone", or for "pinnace aggregated" if Cluster is set. Use DataDir
	// instead of --data-dir. Feature gates, --emulated-version and the default tolerations are process-wide:
	// unless Program is set, they also apply to servers started later.
	Args []string
	// Options is called, if set, to modify the options after Args is parsed. It cannot be used with Program.
	Options func(*options.Options)
	// Extension describes a custom server. Use the same value that you pass to app.Run. If Program is set, Extension only provides
	// the defaults of --service and --serving-secret.
	Extension options.Extension
	// Kinds, if set to a value of allkinds.Kinds, adds Pods, Deployments and kube-apiserver's other kinds. It implies
	// --enable-custom-resources, and cannot be used with Cluster or Program.
	Kinds options.TestKinds
	// StartTimeout and StopTimeout limit how long Start and Stop wait. Zero selects the default.
	StartTimeout, StopTimeout time.Duration

	// CRDDirectoryPaths and CRDs are added to Paths and CRDs of CRDInstallOptions. Start sets CRDs to copies of all installed CRDs.
	// Setting either, CRDInstallOptions or WebhookInstallOptions implies --enable-custom-resources, and requires standalone mode.
	CRDDirectoryPaths []string
	CRDs              []*apiextensionsv1.CustomResourceDefinition
	// ErrorIfCRDPathMissing makes a CRD path that does not exist an error, instead of a warning.
	ErrorIfCRDPathMissing bool
	// CRDInstallOptions holds further settings for installing CRDs.
	CRDInstallOptions CRDInstallOptions
	// WebhookInstallOptions selects admission webhooks. After Start, it says where the test must serve them.
	WebhookInstallOptions WebhookInstallOptions
	// Scheme determines which CRDs get a conversion webhook: those whose types implement controller-runtime's conversion.Hub and
	// conversion.Convertible. The conversion settings of other CRDs are removed. It defaults to client-go's scheme.Scheme.
	Scheme *runtime.Scheme

	// Config is an admin client config, set by Start. In aggregated mode it is a copy of Cluster.
	Config *rest.Config
	// KubeconfigPath is the path of a kubeconfig file equivalent to Config, set by Start. Changes to it stay in a kept DataDir.
	KubeconfigPath string

	started   bool
	temporary bool             // Start created DataDir, so Stop removes it
	host      *launcher.Host   // nil in standalone mode
	server    *launcher.Server // nil when no server runs
	assumed   *assumptions.Log // nil except in a test cluster

	webhookCertDir string // created by Start, so Stop removes it
	cleanUpCRDs    bool   // Stop must delete the CRDs
}

// Start starts the server and waits until it is ready, the CRDs are served and the webhooks are in effect. On error, it stops
// the server and removes any temporary directory. Start can be called only once. The server runs until Stop, even if ctx is
// canceled.
func (e *Environment) Start(ctx context.Context) (_ *rest.Config, err error) {
	if e.started {
		return nil, errors.New("the environment has already been started")
	}
	e.started = true
	if e.DataDir == "" {
		if e.DataDir, err = os.MkdirTemp("", "pinnace-envtest-"); err != nil {
			return nil, fmt.Errorf("creating the data directory: %w", err)
		}
		e.temporary = true
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, e.Stop(context.WithoutCancel(ctx)))
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, orDefault(e.StartTimeout, DefaultStartTimeout))
	defer cancel()
	if e.installs() {
		if err := e.prepareInstall(ctx); err != nil {
			return nil, err
		}
	}
	start, cluster, err := e.prepareStart()
	if err != nil {
		return nil, err
	}
	if e.Cluster != nil {
		if e.host, err = launcher.NewHost(e.Cluster, cluster); err != nil {
			return nil, err
		}
		if err := e.host.Prepare(ctx); err != nil {
			return nil, err
		}
	}
	if e.server, err = start(ctx); err != nil {
		return nil, err
	}
	found, err := e.server.AwaitReady(ctx)
	if err != nil {
		return nil, err
	}
	if e.host != nil {
		if err := e.host.Register(ctx, found); err != nil {
			return nil, err
		}
		found.Kubeconfig = cluster.Kubeconfig
	}
	config, err := e.loadConfig(found.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("loading the admin kubeconfig: %w", err)
	}
	// Disable client-side rate limiting. The test is the server's only client.
	config.QPS, config.Burst = -1, 0
	e.Config = config
	e.KubeconfigPath = found.Kubeconfig
	if e.installs() {
		if err := e.install(ctx, config); err != nil {
			return nil, err
		}
	}
	return config, nil
}

// loadConfig returns the administrator's client config, even if a kept DataDir has another user in its current context.
func (e *Environment) loadConfig(path string) (*rest.Config, error) {
	if e.Cluster != nil {
		return clientcmd.BuildConfigFromFlags("", path)
	}
	return launcher.AdminConfig(path)
}

// Stop shuts the server down, waits for it to release its resources, and removes any temporary data directory. It
// returns the server's exit error, if any. If the server does not stop in time, the directory is kept and Stop can be
// called again; a Program is killed after StopTimeout. It is safe to call Stop before Start or more than once.
//
// t.Context() is canceled before t.Cleanup functions run, so pass a different context there.
func (e *Environment) Stop(ctx context.Context) error {
	var errs []error
	if e.host != nil {
		unregisterCtx, cancel := context.WithTimeout(ctx, orDefault(e.StopTimeout, DefaultStopTimeout))
		errs = append(errs, e.host.Unregister(unregisterCtx))
		cancel()
	}
	if e.cleanUpCRDs {
		e.cleanUpCRDs = false
		uninstallCtx, cancel := context.WithTimeout(ctx, orDefault(e.StopTimeout, DefaultStopTimeout))
		errs = append(errs, e.CRDInstallOptions.uninstall(uninstallCtx, e.Config, e.CRDs))
		cancel()
	}
	if e.server != nil {
		closeIdleConnections(e.Config)
		err := e.server.Stop(ctx, orDefault(e.StopTimeout, DefaultStopTimeout))
		errs = append(errs, err)
		if errors.Is(err, launcher.ErrNotStopped) {
			return errors.Join(errs...)
		}
		e.server = nil
		closeIdleConnections(e.Cluster) // also closes the server's connections to the host cluster
	}
	if e.temporary {
		e.temporary = false
		errs = append(errs, os.RemoveAll(e.DataDir))
	}
	if e.webhookCertDir != "" {
		errs = append(errs, os.RemoveAll(e.webhookCertDir))
		e.webhookCertDir = ""
	}
	return errors.Join(errs...)
}

// closeIdleConnections closes the idle connections of every client created from config. In client-go, those clients share one
// transport. If the connections stayed open, the server's graceful shutdown would wait a second for each HTTP/2 connection.
func closeIdleConnections(config *rest.Config) {
	if config == nil {
		return
	}
	if transport, err := rest.TransportFor(config); err == nil {
		utilnet.CloseIdleConnectionsFor(transport)
	}
}

// prepareStart builds and validates the server options. It returns a function that starts the server. In aggregated mode, it also
// returns the cluster options.
func (e *Environment) prepareStart() (start func(context.Context) (*launcher.Server, error), cluster *options.Cluster, err error) {
	// The last occurrence of a flag wins, so Args can override these defaults.
	mode, preset, args := "standalone", options.NewStandalone, []string{"--data-dir=" + e.DataDir, "--secure-port=0"}
	if e.Cluster != nil {
		hostKubeconfig, err := launcher.WriteKubeconfig(e.DataDir, e.Cluster)
		if err != nil {
			return nil, nil, err
		}
		// Stop deletes the APIServices first, so no shutdown delay is needed.
		mode, preset, args = "aggregated", options.NewAggregated, append(args,
			"--kubeconfig="+hostKubeconfig, "--api-group-suffix="+DefaultGroupSuffix, "--bind-address=127.0.0.1",
			"--shutdown-delay-duration=0s")
	}
	if e.installs() {
		args = append(args, "--enable-custom-resources")
	}
	args = append(args, e.Args...)
	o, err := preset()
	if err != nil {
		return nil, nil, err
	}
	if err := o.Extend(e.Extension); err != nil {
		return nil, nil, fmt.Errorf("invalid Extension: %w", err)
	}
	// Tests of controllers skip fsync, as in controller-runtime. The zero value stays the production server.
	o.Test.Etcd.NoFsync = e.temporary && (e.Kinds != nil || e.installs())
	o.Test.NoEmptyLists = true
	o.Test.AllowAllNamespaces = true
	o.Test.IgnoreLosses = true
	o.Test.Etcd.ImmediateProgress = true
	if e.Kinds != nil {
		if e.Program != "" || e.Cluster != nil {
			return nil, nil, errors.New("cannot use Kinds with Cluster or Program")
		}
		o.ServeTestKinds(e.Kinds)
		if o.TestKinds().ClusterControllers() == nil {
			// As in controller-runtime, because nothing creates the default ServiceAccount of a namespace.
			o.Admission.DefaultOffPlugins.Insert("ServiceAccount")
		}
	}
	if err := e.parse(o, args); err != nil {
		return nil, nil, fmt.Errorf("parsing Args %q: %w", e.Args, err)
	}
	if e.Program != "" {
		if e.Options != nil {
			return nil, nil, errors.New("cannot use Options with Program; pass flags in Args instead")
		}
		program := launcher.Program{
			Path:        e.Program,
			Args:        append([]string{mode}, args...),
			Env:         []string{testsettings.SubprocessEnv + "=true"},
			StopTimeout: orDefault(e.StopTimeout, DefaultStopTimeout),
		}
		return program.Start, o.Cluster, nil
	}
	if e.Options != nil {
		e.Options(o)
	}
	completed, err := o.Complete()
	if err != nil {
		return nil, nil, err
	}
	if kinds := completed.TestKinds(); kinds != nil && kinds.ClusterControllers() != nil {
		e.assumed = kinds.Assumptions()
	}
	inProcess := launcher.InProcess{Options: completed}
	return inProcess.Start, completed.Cluster, completed.Validate()
}

// parse applies args to the options. If e.Program is set, it parses only the cluster flags, and the subprocess parses the others.
func (e *Environment) parse(o *options.Options, args []string) error {
	if slices.ContainsFunc(e.Args, func(arg string) bool { return arg == "--data-dir" || strings.HasPrefix(arg, "--data-dir=") }) {
		return errors.New("set DataDir instead of --data-dir")
	}
	if e.Program == "" {
		return o.Parse(args)
	}
	var sets cliflag.NamedFlagSets
	o.AddFlags(&sets)
	flags := pflag.NewFlagSet("envtest", pflag.ContinueOnError)
	flags.AddFlagSet(sets.FlagSet("Cluster"))
	flags.ParseErrorsAllowlist.UnknownFlags = true
	return flags.Parse(args)
}

func orDefault(value, fallback time.Duration) time.Duration {
	if value == 0 {
		return fallback
	}
	return value
}

const userCertLifetime = 24 * time.Hour

// AddUser returns a client config that authenticates as the given user and groups, with a certificate valid for 24
// hours. It works only in standalone mode, after Start. The server's authorizer determines the user's permissions; the
// system:masters group has all permissions.
func (e *Environment) AddUser(name string, groups ...string) (*rest.Config, error) {
	if e.Config == nil {
		return nil, errors.New("the environment has not been started")
	}
	if e.Cluster != nil {
		return nil, errors.New("cannot add users in aggregated mode; add them to the host cluster instead")
	}
	ca, err := servercerts.LoadCA(filepath.Join(e.DataDir, "pki"))
	if err != nil {
		return nil, fmt.Errorf("loading the CA: %w", err)
	}
	client, err := ca.IssueClient(name, groups, userCertLifetime)
	if err != nil {
		return nil, err
	}
	config := rest.AnonymousClientConfig(e.Config)
	config.QPS, config.Burst = e.Config.QPS, e.Config.Burst
	config.CertData, config.KeyData = client.CertPEM, client.KeyPEM
	return config, nil
}

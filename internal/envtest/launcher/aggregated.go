// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// aggregatedDir is the data directory of the aggregated server, inside that of its host.
const aggregatedDir = "aggregated"

// startWithAggregated starts p, and an aggregated server behind it. The result is ready once the host serves the renamed
// groups, and stops if either server does.
func (p InProcess) startWithAggregated(ctx context.Context) (*Server, error) {
	// Completing options sets process-wide feature gates, so it must precede the host's start.
	o, err := p.aggregatedOptions()
	if err != nil {
		return nil, err
	}
	if err := p.enableAggregationLayer(filepath.Join(o.DataDir, "front-proxy")); err != nil {
		return nil, err
	}
	pair := &serverPair{options: o, needed: make(chan struct{}, 1), listening: make(chan struct{}), ready: make(chan struct{})}
	p.Options.TestKinds().Aggregated().Resolve = pair.resolve
	p.Options.TestKinds().Aggregated().Signers = pair.signers
	if p.Publish == nil {
		p.Publish = func(string) error { return nil } // the aggregated server can need the kubeconfig before the host is ready
	}
	pair.hostKubeconfig = p.Options.KubeconfigPath()
	if pair.host, err = p.start(ctx); err != nil {
		return nil, err
	}
	return launch(ctx, pair.run, pair.awaitReady), nil
}

func (p InProcess) aggregatedOptions() (options.CompletedOptions, error) {
	o, err := options.NewAggregated()
	if err != nil {
		return options.CompletedOptions{}, err
	}
	settings := p.Options.TestKinds().Aggregated()
	o.DataDir = filepath.Join(p.Options.DataDir, aggregatedDir)
	o.Cluster.Kubeconfig = filepath.Join(o.DataDir, hostContext+".kubeconfig")
	o.Cluster.GroupSuffix = cmp.Or(settings.GroupSuffix, ChartSuffix)
	o.DaemonSetNamespaces = settings.DaemonSetNamespaces
	o.DaemonSetExemptWebhooks = settings.DaemonSetExemptWebhooks
	o.SecureServing.BindAddress = net.IPv4(127, 0, 0, 1)
	o.SecureServing.BindPort = 0
	o.Test.Etcd = testsettings.Etcd{NoFsync: p.Options.Test.Etcd.NoFsync, ImmediateProgress: true}
	o.Test.AllowAllNamespaces = true
	o.SetHostWebhooks(&settings.Webhooks)
	o.Test.IgnoreLosses = true
	// There is no other replica to which clients could move.
	o.ServerRun.ShutdownDelayDuration = 0
	o.ServerRun.ShutdownWatchTerminationGracePeriod = p.Options.ServerRun.ShutdownWatchTerminationGracePeriod
	// The host has no priority levels.
	o.Features.EnablePriorityAndFairness = false
	shareOptions(p.Options, o)
	return o.Complete()
}

// shareOptions gives the aggregated server the options that decide which requests it accepts, and what happens to its objects.
func shareOptions(host options.CompletedOptions, o *options.Options) {
	o.AllowPrivileged = host.AllowPrivileged
	o.QuotaBytes = host.QuotaBytes
	o.Cluster.AnyProxy = host.Authentication.AnyProxy
	o.SignersConfigFile = host.SignersConfigFile
	for _, plugin := range host.Admission.DisablePlugins {
		if slices.Contains(o.Admission.RecommendedPluginOrder, plugin) {
			o.Admission.DisablePlugins = append(o.Admission.DisablePlugins, plugin)
		}
	}
	// Only one server can listen on these addresses, and clients use the CAs of the aggregated one.
	o.Certificates = host.Certificates
	host.Certificates.CRLAddress = ""
	host.Certificates.ACME.URL = ""
	host.Certificates.ACME.Address = ""
}

// enableAggregationLayer gives the host a front proxy, unless the test has configured one.
func (p InProcess) enableAggregationLayer(dir string) error {
	client := p.Options.TestKinds().ProxyClient()
	trust := &p.Options.Authentication.RequestHeader
	if (client.CertFile == "") != (trust.ClientCAFile == "") {
		return errors.New("with --aggregated, set both --proxy-client-cert-file and --requestheader-client-ca-file, or neither")
	}
	// kube-aggregator sends these headers whatever the flags say, and the aggregated server accepts only those of the flags.
	trust.UsernameHeaders = including(trust.UsernameHeaders, "X-Remote-User")
	trust.GroupHeaders = including(trust.GroupHeaders, "X-Remote-Group")
	trust.ExtraHeaderPrefixes = including(trust.ExtraHeaderPrefixes, "X-Remote-Extra-")
	trust.UIDHeaders = including(trust.UIDHeaders, "X-Remote-Uid")
	if client.CertFile != "" {
		return nil
	}
	flags, err := FrontProxy(dir)
	if err != nil {
		return err
	}
	client.CertFile = flags["proxy-client-cert-file"]
	client.KeyFile = flags["proxy-client-key-file"]
	trust.ClientCAFile = flags["requestheader-client-ca-file"]
	trust.AllowedNames = []string{frontProxyName}
	return nil
}

func including(headers []string, header string) []string {
	if slices.Contains(headers, header) {
		return headers
	}
	return append(slices.Clone(headers), header)
}

// serverPair is a running host, and the aggregated server behind it.
type serverPair struct {
	host           *Server
	hostKubeconfig string
	// needed has an element once the host has called the aggregated server.
	needed chan struct{}
	// aggregated is nil until it has been started with options.
	aggregated *Server
	options    options.CompletedOptions
	// address is that of the aggregated server, or nil if it did not start. It can be read once listening is closed.
	address   *url.URL
	listening chan struct{}
	// endpoint is the host's. It can be read once ready is closed.
	endpoint Endpoint
	ready    chan struct{}
}

// resolve keeps the host from calling the port of an earlier run, which the APIServices in a kept data directory still have.
func (s *serverPair) resolve(namespace, service string) *url.URL {
	if namespace+"/"+service != s.options.Cluster.Service {
		return nil
	}
	select {
	case s.needed <- struct{}{}:
	default:
	}
	<-s.listening
	if s.address == nil {
		return nil
	}
	return new(*s.address)
}

// signers reads the file each time, because the aggregated server reloads it.
func (s *serverPair) signers() (*signers.Configuration, error) {
	select {
	case <-s.listening:
	default:
		return nil, errors.New("the aggregated server has not started")
	}
	content, err := userfile.Read(s.options.SignersConfigFile)
	if err != nil {
		return nil, err
	}
	return signers.Read(content)
}

// run leaves the APIServices in place. In a data directory that is kept, namespace deletion must still wait for their objects.
func (s *serverPair) run(ctx context.Context) error {
	err := s.startAggregated(ctx)
	if err == nil {
		close(s.ready)
		select {
		case <-ctx.Done():
		case <-s.host.Exited():
		case <-s.aggregated.Exited():
		}
	}
	ctx = context.WithoutCancel(ctx)
	if s.aggregated != nil {
		err = errors.Join(err, s.aggregated.Stop(ctx, NoTimeout))
	}
	return errors.Join(err, s.host.Stop(ctx, NoTimeout))
}

func (s *serverPair) awaitReady(ctx context.Context) (Endpoint, error) {
	select {
	case <-s.ready:
		return s.endpoint, nil
	case <-ctx.Done():
		return Endpoint{}, fmt.Errorf("waiting for the renamed groups: %w", ctx.Err())
	}
}

func (s *serverPair) startAggregated(ctx context.Context) (err error) {
	announce := sync.OnceFunc(func() { close(s.listening) })
	defer announce()
	hostReady := make(chan error, 1)
	go func() {
		var err error
		s.endpoint, err = s.host.AwaitReady(ctx)
		hostReady <- err
	}()
	select {
	case <-s.needed: // a host with stored APIServices is ready only once it has called them
	case err := <-hostReady:
		if err != nil {
			return err
		}
		hostReady <- nil
	}
	admin, err := AdminConfig(s.hostKubeconfig)
	if err != nil {
		return err
	}
	admin.QPS = -1
	if _, err := WriteKubeconfig(s.options.DataDir, admin); err != nil {
		return err
	}
	host, err := NewHost(admin, s.options.Cluster)
	if err != nil {
		return err
	}
	if s.options.SignersConfigFile == "" {
		if s.options.SignersConfigFile, err = host.writeChartSigners(ctx, s.options.DataDir); err != nil {
			return err
		}
	}
	if err := errors.Join(s.options.Validate(), host.Prepare(ctx), host.installChartObjects(ctx, s.options.DaemonSetNamespaces)); err != nil {
		return err
	}
	if s.aggregated, err = (InProcess{Options: s.options}).start(ctx); err != nil {
		return err
	}
	endpoint, err := s.aggregated.AwaitReady(ctx)
	if err != nil {
		return err
	}
	if s.address, err = url.Parse(endpoint.URL); err != nil {
		return err
	}
	announce()
	if err := <-hostReady; err != nil {
		return err
	}
	// resolve ignores the port. Changing it would make the host read the OpenAPI documents again, perhaps during shutdown.
	endpoint.URL = cmp.Or(host.registeredURL(ctx, endpoint.GroupVersions[0]), endpoint.URL)
	if err := host.Register(ctx, endpoint); err != nil {
		return err
	}
	return host.awaitOpenAPI(ctx, endpoint.GroupVersions)
}

// AdminConfig returns the administrator's client config from an admin kubeconfig, whichever user is in its current context.
func AdminConfig(path string) (*rest.Config, error) {
	admin, err := kubeconfig.ReadAdmin(path)
	if err != nil {
		return nil, err
	}
	return clientcmd.NewDefaultClientConfig(*admin.Config(), &clientcmd.ConfigOverrides{}).ClientConfig()
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime"
	genericapiserver "k8s.io/apiserver/pkg/server"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// APIServer is the stand-in for kube-apiserver. Parse its Flags, and then call Check or Run.
type APIServer struct {
	options *options.Options
	flags   kubeFlags
	// tempDir holds the server's certificates if etcd is a real one.
	tempDir string
	// kubeconfigLink is empty until the link exists.
	kubeconfigLink string
	// started is true once envtest's health check has passed.
	started atomic.Bool
	// userSetsAnonymous is true if the flags after the suite's can have changed anonymous access.
	userSetsAnonymous bool
	// detach lets the stand-in for etcd exit.
	detach context.CancelFunc
}

// errEtcdStopped is final, because the server has the database open in the directory of the stand-in for etcd.
var errEtcdStopped = errors.New("the stand-in for etcd was stopped, and Pinnace with it; restart kube-apiserver too, " +
	"or set TEST_ASSET_ETCD to a real etcd to test an outage of etcd")

// NewAPIServer takes ownership of the default options of standalone mode.
func NewAPIServer(o *options.Options) *APIServer {
	o.CustomResources = true
	o.Test.NoEmptyLists = true
	o.Test.IgnoreLosses = true
	o.Test.KubeFiles = true
	o.Test.KubeBindings = o.Extension().TestKinds != nil
	o.ServeTestKinds(o.Extension().TestKinds)
	return &APIServer{options: o, flags: kubeFlags{runtimeConfig: cliflag.ConfigurationMap{}}}
}

// groups returns the API groups that the server serves, except the group of CRDs.
func (s *APIServer) groups() []registry.Group {
	return append(s.options.Extension().AllGroups(), standalone.WebhookGroup())
}

// Check validates the flags without starting a server.
func (s *APIServer) Check() error {
	_, err := s.complete(s.translate())
	return err
}

// complete adds the validation errors to those found earlier.
func (s *APIServer) complete(earlier error) (options.CompletedOptions, error) {
	s.options.LoopbackHTTP2 = s.options.TestKinds() != nil || !s.stopsGracefully()
	completed, err := s.options.Complete()
	if err == nil {
		err = completed.Validate()
	}
	return completed, errors.Join(earlier, err)
}

// Run serves until ctx is done. The caller must exit when Run returns, because the server may still be running. flagErr is the
// result of parsing the flags, and configureProcess is called if they are valid.
//
// If the server cannot start and stderr is discarded, or if the test stops etcd, Run answers the test's requests with the error.
func (s *APIServer) Run(ctx context.Context, flagErr error, stderr io.Writer, configureProcess func() error) error {
	running, stop := context.WithCancel(ctx) // also ends with the stand-in for etcd
	defer stop()
	completed, err := s.complete(errors.Join(flagErr, s.translate(), s.selectStorage(ctx, stop)))
	s.dropDefaultHeaders()
	s.markStarted()
	if err == nil {
		err = testkinds.UseKubeGates()
	}
	if err == nil {
		err = configureProcess()
	}
	if err == nil {
		err = s.serve(ctx, running, completed)
	}
	if running.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	switch started := s.started.Load(); {
	case err != nil && !started:
		err = fmt.Errorf("Pinnace cannot replace kube-apiserver in this test: %w", err) //nolint:staticcheck // a proper name
		if isDiscarded(stderr) {
			err = errors.Join(err, s.serveError(running, err, func() {}))
		}
	case started && running.Err() != nil && ctx.Err() == nil:
		_, _ = fmt.Fprintln(stderr, "error:", errEtcdStopped)
		err = errors.Join(err, s.serveError(ctx, errEtcdStopped, s.detach))
	}
	if s.tempDir != "" {
		err = errors.Join(err, os.RemoveAll(s.tempDir))
	}
	// After a failed start, envtest tries again with the same directory.
	if s.started.Load() || errors.Is(context.Cause(ctx), etcdrole.ErrTestExited) {
		err = errors.Join(err, etcdrole.RemoveIfTemporary(s.flags.certDir))
	}
	return err
}

// selectStorage uses embedded etcd in the directory of the stand-in for etcd, unless --etcd-servers names a real etcd.
func (s *APIServer) selectStorage(ctx context.Context, stop func()) (err error) {
	transport := &s.options.Etcd.StorageConfig.Transport
	var attached context.Context
	attached, s.detach = context.WithCancel(context.WithoutCancel(ctx))
	database, err := etcdrole.Attach(attached, transport.ServerList, stop)
	if database.DataDir != "" {
		s.options.DataDir, s.options.Test.Etcd = database.DataDir, database.Settings
		s.options.Test.Etcd.ImmediateProgress = true
		transport.ServerList = nil
	}
	if database.DataDir != "" || err != nil {
		return err
	}
	if s.tempDir, err = os.MkdirTemp("", "pinnace-envtest-"); err != nil {
		return err
	}
	s.options.DataDir = filepath.Join(s.tempDir, "pinnace")
	// The encoding is visible only in a real etcd.
	if mediaType := s.flags.storageMediaType; !s.options.Embedded() && mediaType != "" && mediaType != runtime.ContentTypeProtobuf {
		return fmt.Errorf("--storage-media-type=%s is not supported", mediaType)
	}
	return nil
}

// serve runs the server until running is done, and then waits for its shutdown until ctx is done.
func (s *APIServer) serve(ctx, running context.Context, o options.CompletedOptions) error {
	ready := make(chan struct{})
	defer s.unlinkKubeconfig()
	server, err := launcher.InProcess{
		Options:     o,
		OwnsProcess: true,
		Configure: func(config *genericapiserver.Config) {
			s.dropDefaultAuditPolicy(config)
			s.answerHealthCheck(config, ready)
		},
		Publish: func(kubeconfig string) error { return s.publishKubeconfig(ctx, kubeconfig) },
	}.Start(running)
	if err != nil {
		return err
	}
	if _, err := server.AwaitReady(running); err == nil {
		close(ready)
	}
	select {
	case <-server.Exited():
	case <-running.Done():
	}
	switch {
	case s.stopsGracefully():
		ctx = context.WithoutCancel(ctx)
	case ctx.Err() != nil:
		return nil
	}
	if err := server.Stop(ctx, launcher.NoTimeout); !errors.Is(err, launcher.ErrNotStopped) {
		return err
	}
	return nil
}

// stopsGracefully reports whether there is an audit log. Nothing else needs a graceful shutdown, which waits for the
// test's connections: even without fsync, etcd passes each write to the kernel before it responds.
func (s *APIServer) stopsGracefully() bool {
	return s.options.Audit.LogOptions.Path != "" || s.options.Audit.WebhookOptions.ConfigFile != ""
}

// answerHealthCheck delays envtest's poll of /healthz until the server is ready. The real endpoint passes earlier than /readyz, and
// after a failure envtest would sleep before it asks again. The poll has no credentials, so the suite's flags can make it fail, as
// with kube-apiserver. Those of the user must not.
func (s *APIServer) answerHealthCheck(config *genericapiserver.Config, ready <-chan struct{}) {
	build := config.BuildHandlerChainFunc
	config.BuildHandlerChainFunc = func(handler http.Handler, config *genericapiserver.Config) http.Handler {
		next := build(handler, config)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/healthz" && !s.started.Load() {
				select {
				case <-ready:
					s.started.Store(true)
					if s.userSetsAnonymous {
						_, _ = io.WriteString(w, "ok") // fails only if the client is gone
						return
					}
				case <-config.ShutdownInitiatedNotify():
				case <-r.Context().Done():
				}
			}
			next.ServeHTTP(w, r)
		})
	}
}

// isDiscarded reports whether output goes to /dev/null.
func isDiscarded(output io.Writer) bool {
	file, ok := output.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	null, nullErr := os.Stat(os.DevNull)
	return err == nil && nullErr == nil && os.SameFile(info, null)
}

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
	"github.com/pinnace-io/pinnace/internal/standaloneapis"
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
}

// NewAPIServer takes ownership of the default options of standalone mode.
func NewAPIServer(o *options.Options) *APIServer {
	o.CustomResources = true
	o.Test.NoEmptyLists = true
	o.ServeTestKinds(o.Extension().TestKinds)
	return &APIServer{options: o, flags: kubeFlags{runtimeConfig: cliflag.ConfigurationMap{}}}
}

// groups returns the API groups that the server serves, except the group of CRDs.
func (s *APIServer) groups() []registry.Group {
	return standaloneapis.AddTo(s.options.Extension().AllGroups())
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

// Run serves until ctx is done or the stand-in for etcd stops. The caller must exit when Run returns, because the server may
// still be running. flagErr is the result of parsing the flags, and configureProcess is called if they are valid.
//
// If the server cannot start and stderr is discarded, Run answers the test's requests with the error until ctx is done.
func (s *APIServer) Run(ctx context.Context, flagErr error, stderr io.Writer, configureProcess func() error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	markStarted()
	completed, err := s.complete(errors.Join(flagErr, s.translate(), s.selectStorage(ctx, stop)))
	if err == nil {
		err = configureProcess()
	}
	if err == nil {
		err = s.serve(ctx, completed)
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	if err != nil && !s.started.Load() {
		err = fmt.Errorf("Pinnace cannot replace kube-apiserver in this test: %w", err) //nolint:staticcheck // a proper name
		if isDiscarded(stderr) {
			err = errors.Join(err, s.serveError(ctx, err))
		}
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
	database, err := etcdrole.Attach(ctx, distinct(transport.ServerList), stop)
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

func (s *APIServer) serve(ctx context.Context, o options.CompletedOptions) error {
	ready := make(chan struct{})
	defer s.unlinkKubeconfig()
	server, err := launcher.InProcess{
		Options:     o,
		OwnsProcess: true,
		Configure:   func(config *genericapiserver.Config) { s.answerHealthCheck(config, ready) },
		Publish:     func(kubeconfig string) error { return s.publishKubeconfig(ctx, kubeconfig) },
	}.Start(ctx)
	if err != nil {
		return err
	}
	if _, err := server.AwaitReady(ctx); err == nil {
		close(ready)
	}
	select {
	case <-server.Exited():
	case <-ctx.Done():
		if !s.stopsGracefully() {
			return nil
		}
	}
	return server.Stop(context.WithoutCancel(ctx), launcher.NoTimeout)
}

// stopsGracefully reports whether there is an audit log. Nothing else needs a graceful shutdown, which waits for the
// test's connections: even without fsync, etcd passes each write to the kernel before it responds.
func (s *APIServer) stopsGracefully() bool {
	return s.options.Audit.LogOptions.Path != "" || s.options.Audit.WebhookOptions.ConfigFile != ""
}

// answerHealthCheck responds to envtest's poll of /healthz once the server is ready. The real endpoint passes earlier than
// /readyz, after a failure envtest would sleep before it asks again, and it has no credentials for --anonymous-auth=false.
func (s *APIServer) answerHealthCheck(config *genericapiserver.Config, ready <-chan struct{}) {
	build := config.BuildHandlerChainFunc
	config.BuildHandlerChainFunc = func(handler http.Handler, config *genericapiserver.Config) http.Handler {
		next := build(handler, config)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/healthz" && !s.started.Load() {
				select {
				case <-ready:
					s.started.Store(true)
					_, _ = io.WriteString(w, "ok") // fails only if the client is gone
					return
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

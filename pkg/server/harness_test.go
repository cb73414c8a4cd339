// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// newOptions returns the options of a standalone server on a free port. The optional function modifies them.
func newOptions(t testing.TB, dir string, change func(*options.Options)) options.CompletedOptions {
	t.Helper()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	o.DataDir = dir
	o.SecureServing.BindPort = 0
	// Do not delay shutdown for watches that the test has abandoned.
	o.ServerRun.ShutdownWatchTerminationGracePeriod = 0
	if change != nil {
		change(o)
	}
	c, err := o.Complete()
	require.NoError(t, err)
	require.NoError(t, c.Validate())
	return c
}

// optionsWithGroups returns the options of a server that also serves groups.
func optionsWithGroups(t testing.TB, groups ...registry.Group) options.CompletedOptions {
	t.Helper()
	return newOptions(t, t.TempDir(), func(o *options.Options) { require.NoError(t, o.Extend(options.Extension{Groups: groups})) })
}

// newConfig returns a Config that the caller must close or pass to New.
func newConfig(t testing.TB, o options.CompletedOptions) *Config {
	t.Helper()
	c, err := NewConfig(t.Context(), o)
	require.NoError(t, err)
	return c
}

// clientOf returns a Server that is good only for sending requests with a client config.
func clientOf(config *rest.Config) *Server {
	return &Server{Generic: &genericapiserver.GenericAPIServer{LoopbackClientConfig: config}}
}

// checkReleased checks that the data directory and the port are free, by creating a Config that uses both.
func checkReleased(t *testing.T, dir string, port int) {
	t.Helper()
	c, err := NewConfig(t.Context(), newOptions(t, dir, func(o *options.Options) { o.SecureServing.BindPort = port }))
	if err != nil {
		t.Fatalf("the data directory or the port is still taken: %v", err)
	}
	if err := c.Close(t.Context()); err != nil {
		t.Error(err)
	}
}

// checkLeaks fails the test if any goroutine outlives it. Tests that call it must not run in parallel.
func checkLeaks(t *testing.T) {
	t.Helper()
	options := []goleak.Option{
		goleak.IgnoreCurrent(),
		// The health check cache of k8s.io/apiserver is process-wide.
		goleak.IgnoreAnyFunction("k8s.io/apimachinery/pkg/util/wait.Forever"),
		// Certificate file providers create a work queue that is shut down only if the server has run.
		goleak.IgnoreTopFunction("k8s.io/client-go/util/workqueue.(*Typed[...]).updateUnfinishedWorkLoop"),
		goleak.IgnoreTopFunction("k8s.io/client-go/util/workqueue.(*delayingType[...]).waitingLoop"),
		// This goroutine lingers for three seconds if the object count is requested while a watch cache is still starting.
		goleak.IgnoreTopFunction("k8s.io/apiserver/pkg/storage/cacher.(*watchCache).waitUntilFreshLocked.func2"),
	}
	t.Cleanup(func() {
		var err error
		for deadline := time.Now().Add(require.Timeout); time.Now().Before(deadline); {
			if err = goleak.Find(options...); err == nil {
				return
			}
		}
		t.Error(err)
	})
}

func portOf(t *testing.T, listener net.Listener) int {
	t.Helper()
	address, ok := listener.Addr().(*net.TCPAddr)
	if !ok {
		t.Fatalf("%s is not a TCP address", listener.Addr())
	}
	return address.Port
}

func usedPort(t *testing.T) int {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return portOf(t, listener)
}

func freePort(t *testing.T) int {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = listener.Close() }()
	return portOf(t, listener)
}

func writeTempFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.yaml")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// backendOptions creates all storage on a backend that a test has substituted.
type backendOptions struct {
	generic.RESTOptionsGetter
	backend etcd.Backend
}

func (b backendOptions) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	o, err := b.RESTOptionsGetter.GetRESTOptions(resource, example)
	o.Decorator = b.backend.Decorator()
	return o, err
}

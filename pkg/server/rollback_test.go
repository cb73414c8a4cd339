// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"
	"fmt"
	"net/url"
	"sync"
	"testing"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func startEmptyEtcd(t *testing.T, address url.URL) (stop func()) {
	t.Helper()
	config := embed.NewConfig()
	config.Dir = t.TempDir()
	config.UnsafeNoFsync = true
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	config.ListenClientUrls = []url.URL{address}
	config.ListenPeerUrls = []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	etcd, err := embed.StartEtcd(config)
	require.NoError(t, err)
	stop = sync.OnceFunc(etcd.Close)
	t.Cleanup(stop)
	<-etcd.Server.ReadyNotify()
	return stop
}

func TestCustomServerStopsIfEtcdGoesBack(t *testing.T) {
	address := url.URL{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", freePort(t))}
	stopEtcd := startEmptyEtcd(t, address)
	c := newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) {
		require.NoError(t, o.Extend(options.Extension{OmitBuiltinAPIs: true, Groups: []registry.Group{fleet()}}))
		o.Etcd.StorageConfig.Transport.ServerList = []string{address.String()}
	}))
	for range 500 { // more than the server writes to the empty etcd
		_, err := c.core.Backend.KV().Put(t.Context(), "lost", "")
		require.NoError(t, err)
	}
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	stopped := make(chan error, 1)
	go func() { stopped <- s.Run(t.Context()) }()
	ready(t, s)

	stopEtcd()
	startEmptyEtcd(t, address)
	require.Until(t, "the server stops", func() bool { return len(stopped) > 0 })
	if err := <-stopped; !errors.Is(err, rollback.ErrWentBack) {
		t.Errorf("got %v, want %v", err, rollback.ErrWentBack)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"net/url"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
)

// StartEtcd starts an etcd on the loopback interface and returns a client. It is stopped when the test ends.
func StartEtcd(t *testing.T, changes ...func(*embed.Config)) *clientv3.Client {
	t.Helper()
	config := embed.NewConfig()
	config.Dir = t.TempDir()
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	anyPort := url.URL{Scheme: "http", Host: "127.0.0.1:0"}
	config.ListenClientUrls = []url.URL{anyPort}
	config.AdvertiseClientUrls = config.ListenClientUrls
	config.ListenPeerUrls = []url.URL{anyPort}
	config.AdvertisePeerUrls = config.ListenPeerUrls
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	for _, change := range changes {
		change(config)
	}
	server, err := embed.StartEtcd(config)
	if err != nil {
		t.Fatalf("could not start etcd: %v", err)
	}
	t.Cleanup(server.Close)
	select {
	case <-server.Server.ReadyNotify():
	case <-time.After(Timeout):
		t.Fatal("etcd was not ready in time")
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"http://" + server.Clients[0].Addr().String()},
		Logger:    zap.NewNop(),
	})
	if err != nil {
		t.Fatalf("could not connect to etcd: %v", err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

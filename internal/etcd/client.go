// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	clientv3 "go.etcd.io/etcd/client/v3"
)

// KV returns an etcd client that bypasses the REST storage. The client is valid until the backend is closed.
func (e *Embedded) KV() clientv3.KV { return e.client.KV }

// Leases returns a client for the leases of keys that expire.
func (e *Embedded) Leases() clientv3.Lease { return e.client.Lease }

// Leases returns a client for the leases of keys that expire.
func (x *External) Leases() clientv3.Lease { return x.client.Lease }

// NewWatcher returns a watcher that has its own watch stream. The caller must close it.
func (e *Embedded) NewWatcher() (clientv3.Watcher, error) {
	client, err := e.gate.NewClient(e.etcd.Server)
	if err != nil {
		return nil, err
	}
	return embeddedWatcher{Watcher: client.Watcher, close: func() { e.gate.CloseClient(client.Client) }}, nil
}

type embeddedWatcher struct {
	clientv3.Watcher
	close func()
}

func (w embeddedWatcher) Close() error {
	w.close()
	return nil
}

// NewWatcher returns a watcher that has its own watch stream, which may connect to any etcd member. The caller must close it.
func (x *External) NewWatcher() (clientv3.Watcher, error) { return clientv3.NewWatcher(x.client), nil }

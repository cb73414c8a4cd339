// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"path"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
)

// HealthChecks implements Backend.
func (e *Embedded) HealthChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd", e.check)}
}

// ReadyChecks implements Backend.
func (e *Embedded) ReadyChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd-readiness", e.check)}
}

func (e *Embedded) check(ctx context.Context) error {
	return checkRead(ctx, e.client, e.config.Prefix)
}

// checkRead makes a linearizable read of the key that kube-apiserver's health check uses. The key does not have to exist.
func checkRead(ctx context.Context, client clientv3.KV, prefix string) error {
	if _, err := client.Get(ctx, path.Join(prefix, "health")); err != nil {
		return fmt.Errorf("error getting data from etcd: %w", err)
	}
	return nil
}

// Monitors implements Backend.
func (e *Embedded) Monitors() []metrics.Monitor {
	return []metrics.Monitor{monitor{size: func(ctx context.Context) (int64, error) {
		status, err := e.Status(ctx)
		return status.DatabaseBytes, err
	}}}
}

// Quota implements Backend.
func (e *Embedded) Quota(ctx context.Context) (int64, error) {
	status, err := e.Status(ctx)
	return status.QuotaBytes, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/feature"
)

// progressProbe stands in for the etcd client when k8s.io/apiserver checks etcd's features. That check needs an endpoint, and the
// in-process client has none.
type progressProbe struct {
	endpoint string
}

// Endpoints returns a placeholder endpoint name for the in-process etcd.
func (p progressProbe) Endpoints() []string { return []string{p.endpoint} }

// Status returns the version without calling etcd, because the feature check is asynchronous and may run after etcd has stopped.
func (p progressProbe) Status(context.Context, string) (*clientv3.StatusResponse, error) {
	return &clientv3.StatusResponse{Version: version.Version}, nil
}

// featureCheckTimeout is how long to wait for k8s.io/apiserver's etcd feature check. The check makes no network request.
const featureCheckTimeout = 2 * time.Second

// registerWatchProgress tells k8s.io/apiserver that this etcd supports RequestWatchProgress. The storage layer detects support
// per endpoint, and would otherwise silently disable streaming lists and consistent lists from the watch cache.
func (e *Embedded) registerWatchProgress() {
	// Use a unique endpoint name, because k8s.io/apiserver checks each endpoint only once, even if that check is canceled.
	probe := progressProbe{endpoint: fmt.Sprintf("in-process:%s:%d", e.config.DataDir, time.Now().UnixNano())}
	feature.DefaultFeatureSupportChecker.CheckClient(e.client.Ctx(), probe, storage.RequestWatchProgress)
	for deadline := time.Now().Add(featureCheckTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress) {
			return
		}
	}
	e.logger.Error(nil, "Consistent lists are read from etcd, not from the watch cache: another etcd that this process uses is too old for progress requests")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// etcd ignores a progress request while a watch catches up, so CheckProgress repeats it. It uses several watches, which can
// reach different members.
const (
	progressWatches  = 5
	progressRequests = 20
	progressInterval = 50 * time.Millisecond
)

// CheckProgress fails if a watch cannot show that it is current, because etcd is too old, or accepts watches but drops their
// progress requests. An etcd that does not respond at all passes: the health checks report that. Call it once etcd is ready.
func (x *External) CheckProgress(ctx context.Context) error {
	if version := x.Version(); isTooOld(version) {
		return fmt.Errorf("%s has version %s, whose watches can miss a revocation; upgrade it to %s or later", x, version, minExternalVersion)
	}
	for range progressWatches {
		if !x.dropsProgressRequests(ctx) {
			return nil
		}
	}
	return fmt.Errorf(`%s does not respond to watch progress requests, which keep revocations current; `+
		`if it is a proxy such as "etcd grpc-proxy", set --etcd-servers to the members themselves`, x)
}

func (x *External) dropsProgressRequests(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), keepAliveTimeout)
	defer cancel()
	key := x.config.Prefix + "/progress-check"
	current, err := x.client.Get(ctx, key)
	if err != nil {
		return false
	}
	watcher := clientv3.NewWatcher(x.client)
	defer watcher.Close()
	// Watch returns once the watch exists or has failed. etcd reports no progress for one that starts in the future.
	responses := watcher.Watch(ctx, key, clientv3.WithRev(current.Header.Revision))
	for range progressRequests {
		if watcher.RequestProgress(ctx) != nil {
			return false
		}
		select {
		case <-responses:
			return false
		case <-time.After(progressInterval):
		}
	}
	return true
}

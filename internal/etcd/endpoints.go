// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"sync"
)

// EndpointsUp reports for each configured endpoint whether it is a voting member that responds and has a leader.
func (x *External) EndpointsUp(ctx context.Context) map[string]bool {
	up := make([]bool, len(x.config.Endpoints))
	var requests sync.WaitGroup
	for n, endpoint := range x.config.Endpoints {
		requests.Go(func() {
			status, err := x.direct.Status(ctx, endpoint)
			up[n] = err == nil && status.Leader != 0 && !status.IsLearner
		})
	}
	requests.Wait()
	out := map[string]bool{}
	for n, endpoint := range x.config.Endpoints {
		out[endpoint] = up[n]
	}
	return out
}

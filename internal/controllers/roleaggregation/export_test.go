// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation

import (
	"context"
)

// Sync runs one reconciliation of the cached ClusterRoles.
func (c *Controller) Sync(ctx context.Context) error { return c.aggregateAll(ctx) }

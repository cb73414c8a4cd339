// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation

import (
	"context"
)

// Sync runs one reconciliation after changes to the given ClusterRoles.
func (c *Controller) Sync(ctx context.Context, changed ...any) error {
	for _, role := range changed {
		c.enqueue(role)
	}
	return c.sync(ctx)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// Sync runs one reconciliation of a terminating namespace.
func (c *Controller) Sync(ctx context.Context, namespace *corev1.Namespace) error {
	_, err := c.reconcile(ctx, instance{namespace.Name, namespace.UID})
	return err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// openRenewalHold returns the hold that a restore puts on self-renewal. It begins one if external etcd was restored.
func (m standaloneMode) openRenewalHold(ctx context.Context) (rollback.Hold, error) {
	hold := rollback.Hold{KV: m.backend.(revocation.Etcd).KV()}
	if !m.options.Embedded() {
		hold.Prefix = m.options.Etcd.StorageConfig.Prefix + "/"
		if err := hold.DetectRestore(ctx, time.Now()); err != nil {
			return hold, err
		}
	}
	hold.Announce(ctx)
	return hold, nil
}

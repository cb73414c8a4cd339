// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"slices"
	"sync"
	"time"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// refusalPeriod is how long a refusal is reported. It is longer than the delay of the alert.
	refusalPeriod = 10 * time.Minute
	maxRefusals   = 100
)

// refusals holds the suspended series that have last tried to renew at this replica.
type refusals struct {
	mu     sync.Mutex
	latest []ReportedGrant
}

// Decide is StateOf for a grant that is being used. It remembers a suspended series for the Inventory.
func (v View) Decide(g Grant) pkiv1alpha1.GrantStatus {
	status := v.StateOf(g)
	if g.Kind == Series && status.State == pkiv1alpha1.GrantSuspended && status.Reason != Restored { // the hold has its own report
		v.refusals.add(ReportedGrant{Kind: string(g.Kind), Name: g.Name, GrantStatus: status, RefusedAt: v.Clock.Now()})
	}
	return status
}

func (r *refusals) add(refused ReportedGrant) {
	r.mu.Lock()
	defer r.mu.Unlock()
	others := slices.DeleteFunc(r.latest, func(g ReportedGrant) bool { return g.Name == refused.Name })
	r.latest = slices.Insert(others[:min(len(others), maxRefusals-1)], 0, refused)
}

func (r *refusals) since(start time.Time) []ReportedGrant {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.latest), func(g ReportedGrant) bool { return g.RefusedAt.Before(start) })
}

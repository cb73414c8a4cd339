// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package privileged exempts a projected DaemonSet from --allow-privileged, because the host validates its copy. Upstream's
// setting is process-wide, so the exemption removes the errors that the setting causes.
package privileged

import (
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ConditionProjected is the condition that a DaemonSet gets on a server with projection.
const ConditionProjected appsv1.DaemonSetConditionType = "Projected"

type hostDecisionKey struct{}

// WithHostDecision marks a request for a DaemonSet in a namespace in which projection is enabled.
func WithHostDecision(ctx context.Context) context.Context {
	return context.WithValue(ctx, hostDecisionKey{}, true)
}

// Exempt removes the errors about privileged and host process containers if the host decides on them. old is nil on creation.
//
// After projection is disabled, the spec of a former source stays valid. Otherwise nobody could remove its finalizers.
func Exempt(ctx context.Context, ds, old *appsv1.DaemonSet, errs field.ErrorList) field.ErrorList {
	if len(errs) == 0 || (ctx.Value(hostDecisionKey{}) == nil && !keepsProjectedSpec(ds, old)) {
		return errs
	}
	return slices.DeleteFunc(errs, func(err *field.Error) bool {
		return err.Type == field.ErrorTypeForbidden && strings.HasSuffix(err.Detail, "disallowed by cluster policy")
	})
}

func keepsProjectedSpec(ds, old *appsv1.DaemonSet) bool {
	return old != nil && ds.Generation == old.Generation &&
		slices.ContainsFunc(old.Status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == ConditionProjected })
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllerrevision

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for ControllerRevisions, whose data is immutable. It matches
// pkg/registry/apps/controllerrevision in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*appsv1.ControllerRevision]
}

// NewStrategy returns the strategy for ControllerRevisions.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new ControllerRevision.
func (Strategy) Validate(_ context.Context, revision *appsv1.ControllerRevision) field.ErrorList {
	return apps.ValidateControllerRevision(revision)
}

// ValidateUpdate validates an update of a ControllerRevision.
func (Strategy) ValidateUpdate(_ context.Context, revision, old *appsv1.ControllerRevision) field.ErrorList {
	return apps.ValidateControllerRevisionUpdate(revision, old)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy adds one rule to the default strategy.
type Strategy struct {
	strategy.Default[*appsv1.Deployment]
}

// Validate validates a new Deployment.
func (s Strategy) Validate(ctx context.Context, deployment *appsv1.Deployment) field.ErrorList {
	return append(s.Default.Validate(ctx, deployment), validateSpec(&deployment.Spec)...)
}

// ValidateUpdate validates an update. The store validates the metadata.
func (Strategy) ValidateUpdate(_ context.Context, deployment, _ *appsv1.Deployment) field.ErrorList {
	return validateSpec(&deployment.Spec)
}

func validateSpec(spec *appsv1.DeploymentSpec) field.ErrorList {
	if spec.MinReadySeconds < 0 {
		return field.ErrorList{field.Invalid(field.NewPath("spec", "minReadySeconds"), spec.MinReadySeconds, "must not be negative")}
	}
	return nil
}

// A strategy can be tested without a server. Generated storage adds the same wrappers for +pinnace:generation and +pinnace:status.
func Example() {
	ctx := context.Background()
	s := strategy.WithGeneration(strategy.WithoutStatus(Strategy{}))

	old := &appsv1.Deployment{Name: "web", Status: appsv1.DeploymentStatus{Replicas: 3}}
	s.PrepareForCreate(ctx, old)
	fmt.Println("create:", old.Generation, old.Status.Replicas, s.Validate(ctx, old))

	updated := old.DeepCopy()
	updated.Spec.MinReadySeconds = -1
	s.PrepareForUpdate(ctx, updated, old)
	fmt.Println("update:", updated.Generation, s.ValidateUpdate(ctx, updated, old))
	// Output:
	// create: 1 0 []
	// update: 2 [spec.minReadySeconds: Invalid value: -1: must not be negative]
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package gadget has every hook.
package gadget

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for Gadgets.
type Strategy struct {
	strategy.Base[*toysv1.Gadget]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy {
	return Strategy{}
}

// AllowCreateOnUpdate is true.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// FinalizeStrategy implements updates to /finalize.
type FinalizeStrategy struct {
	Strategy
}

// NewFinalizeStrategy returns the strategy.
func NewFinalizeStrategy(main Strategy) FinalizeStrategy {
	return FinalizeStrategy{Strategy: main}
}

// Delete delegates to the store.
func Delete(ctx context.Context, store *genericregistry.Store, request strategy.DeleteRequest) (runtime.Object, bool, error) {
	return store.Delete(ctx, request.Name, request.Validate, request.Options)
}

// ShouldDeleteDuringUpdate delegates to the store's default.
func ShouldDeleteDuringUpdate(ctx context.Context, key string, obj, existing *toysv1.Gadget) bool {
	return genericregistry.ShouldDeleteDuringUpdate(ctx, key, obj, existing)
}

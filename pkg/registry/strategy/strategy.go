// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package strategy provides the building blocks of hand-written REST strategies.
//
// This package is meant for import by other modules.
//
// A strategy holds the create and update rules of one resource: it prepares an object, validates it, and returns
// warnings. Embed [Default] or [Base] and override the methods that the resource needs. registry-gen finds the
// strategy through its NewStrategy function and generates the storage that calls it.
//
// On create, the store calls PrepareForCreate, Validate, WarningsOnCreate and Canonicalize, in that order. An update
// calls PrepareForUpdate, ValidateUpdate, WarningsOnUpdate and Canonicalize. These methods must not modify the old
// object, which may be shared with the watch cache, and should do no I/O.
//
// [WithGeneration], [WithoutStatus], [OnlyStatus] and [WithConditions] add the usual spec and status behavior to a
// strategy. A resource that stores nothing embeds [ReviewBase] instead.
package strategy

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"
)

// Base is a strategy that accepts every object unchanged. Embed it and override the methods that a resource needs. T
// is a pointer to the hub type.
type Base[T any] struct{}

// PrepareForCreate does nothing. Override it to clear or initialize the fields that the server owns.
func (Base[T]) PrepareForCreate(context.Context, T) {}

// Validate accepts every new object.
func (Base[T]) Validate(context.Context, T) field.ErrorList { return nil }

// WarningsOnCreate returns no warnings.
func (Base[T]) WarningsOnCreate(context.Context, T) []string { return nil }

// Canonicalize does nothing. Override it to change an object after validation.
func (Base[T]) Canonicalize(T) {}

// PrepareForUpdate does nothing. Override it to restore the fields that the client cannot change.
func (Base[T]) PrepareForUpdate(_ context.Context, _, _ T) {}

// ValidateUpdate accepts every update.
func (Base[T]) ValidateUpdate(_ context.Context, _, _ T) field.ErrorList { return nil }

// WarningsOnUpdate returns no warnings.
func (Base[T]) WarningsOnUpdate(_ context.Context, _, _ T) []string { return nil }

// AllowCreateOnUpdate returns false, so a PUT of a missing object fails with 404.
func (Base[T]) AllowCreateOnUpdate(context.Context) bool { return false }

// AllowUnconditionalUpdate returns false, so a PUT needs a resourceVersion, as for a custom resource. Without one, it would undo
// the changes of other clients, such as their finalizers.
func (Base[T]) AllowUnconditionalUpdate(context.Context) bool { return false }

// DeclarativeValidationConfig returns the default: no options are enabled, and declarative validation is expected to
// report the same errors as the hand-written validation that it covers.
func (Base[T]) DeclarativeValidationConfig() rest.DeclarativeValidationConfig {
	return rest.DeclarativeValidationConfig{}
}

// DeleteRequest holds the arguments of a Delete hook.
type DeleteRequest struct {
	// Name is the object to delete.
	Name string
	// Validate runs validating admission. Call it with the stored object.
	Validate rest.ValidateObjectFunc
	// Options are the client's delete options, or nil.
	Options *metav1.DeleteOptions
	// Clock provides the time for the deletion timestamp.
	Clock clock.PassiveClock
}

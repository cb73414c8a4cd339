// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ReviewBase provides defaults for the strategy of a review resource, such as TokenReview. Creating a review returns a result and
// stores nothing. Embed ReviewBase and add a Review method. T is a pointer to the hub type.
type ReviewBase[T any] struct{}

// Validate accepts every object.
func (ReviewBase[T]) Validate(context.Context, T) field.ErrorList { return nil }

// Check accepts every request. Override it to reject a request with an error for the client. It runs after Validate and before
// validating admission.
func (ReviewBase[T]) Check(context.Context, T) error { return nil }

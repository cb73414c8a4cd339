// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package box has a strategy that allows create on update.
package box

import (
	"context"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for Boxes.
type Strategy struct {
	strategy.Base[*toysv1.Box]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy {
	return Strategy{}
}

// AllowCreateOnUpdate is true.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

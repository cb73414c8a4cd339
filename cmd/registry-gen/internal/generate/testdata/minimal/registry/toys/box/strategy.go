// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package box has a strategy that overrides nothing.
package box

import (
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

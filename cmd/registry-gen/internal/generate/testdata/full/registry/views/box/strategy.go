// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package box has the strategy for a resource with a separate client-facing type.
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

// Title computes the value of the title field selector.
func Title(box *toysv1.Box) string { return box.Name }

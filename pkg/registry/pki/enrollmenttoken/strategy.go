// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package enrollmenttoken implements the REST strategy for EnrollmentTokens.
package enrollmenttoken

import (
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy validates EnrollmentTokens.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.EnrollmentToken]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

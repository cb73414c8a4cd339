// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package lonely has a review strategy whose constructor takes every supported dependency.
package lonely

import (
	"context"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/utils/clock"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements the review.
type Strategy struct {
	strategy.ReviewBase[*toysv1.Lonely]
}

// NewStrategy returns the strategy.
func NewStrategy(authorizer.Authorizer, clock.PassiveClock, authorizer.RuleResolver, authenticator.Request, authenticator.Audiences) Strategy {
	return Strategy{}
}

// Review returns the request unchanged.
func (Strategy) Review(_ context.Context, review *toysv1.Lonely) (*toysv1.Lonely, error) {
	return review, nil
}

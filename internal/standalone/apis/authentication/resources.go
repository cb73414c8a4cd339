// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authentication

import (
	authenticationv1 "k8s.io/api/authentication/v1"
)

// TokenReview authenticates a bearer token.
//
// +pinnace:resource=tokenreviews
// +pinnace:scope=Cluster
// +pinnace:review
type TokenReview = authenticationv1.TokenReview

// SelfSubjectReview returns the authenticated user.
//
// +pinnace:resource=selfsubjectreviews
// +pinnace:scope=Cluster
// +pinnace:review
type SelfSubjectReview = authenticationv1.SelfSubjectReview

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorization

import (
	authorizationv1 "k8s.io/api/authorization/v1"
)

// SubjectAccessReview checks whether a user or group can perform an action.
//
// +pinnace:resource=subjectaccessreviews
// +pinnace:scope=Cluster
// +pinnace:review
type SubjectAccessReview = authorizationv1.SubjectAccessReview

// SelfSubjectAccessReview checks whether the authenticated user can perform an action.
//
// +pinnace:resource=selfsubjectaccessreviews
// +pinnace:scope=Cluster
// +pinnace:review
type SelfSubjectAccessReview = authorizationv1.SelfSubjectAccessReview

// LocalSubjectAccessReview is a SubjectAccessReview limited to one namespace, so a Role can grant permission to create
// it.
//
// +pinnace:resource=localsubjectaccessreviews
// +pinnace:scope=Namespaced
// +pinnace:review
type LocalSubjectAccessReview = authorizationv1.LocalSubjectAccessReview

// SelfSubjectRulesReview lists the authenticated user's permissions in a namespace.
//
// +pinnace:resource=selfsubjectrulesreviews
// +pinnace:scope=Cluster
// +pinnace:review
type SelfSubjectRulesReview = authorizationv1.SelfSubjectRulesReview

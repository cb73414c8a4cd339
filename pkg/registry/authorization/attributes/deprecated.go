// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package attributes

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// Ask checks whether subject may make a request.
//
// Deprecated: Use Authorize.
func Ask(ctx context.Context, a authorizer.Authorizer, subject user.Info, resource *authorizationv1.ResourceAttributes,
	path *authorizationv1.NonResourceAttributes) authorizationv1.SubjectAccessReviewStatus {
	return Authorize(ctx, a, subject, resource, path)
}

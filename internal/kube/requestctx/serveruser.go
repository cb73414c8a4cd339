// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package requestctx

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// PodLoginKey is the extra value that marks a service account of the cluster in which a standalone server runs.
const PodLoginKey = "pinnace.dev/pod-login"

// IsServerUser reports whether u is the user of the loopback token. The name alone proves nothing, because any certificate can
// have it. No certificate passes this check: its user has a credential ID among the extra values.
func IsServerUser(u user.Info) bool {
	return u.GetName() == user.APIServerUser && slices.Contains(u.GetGroups(), user.SystemPrivilegedGroup) &&
		len(u.GetExtra()[user.CredentialIDKey]) == 0
}

// HasServerUser reports whether the request of ctx comes from the server itself.
func HasServerUser(ctx context.Context) bool {
	u, ok := request.UserFrom(ctx)
	return ok && IsServerUser(u)
}

// ServerUser returns the user of the loopback token.
func ServerUser() user.Info {
	return &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.AllAuthenticated, user.SystemPrivilegedGroup}}
}

// WithServerUser returns a context for direct calls to the storage of a cluster-scoped resource.
func WithServerUser(ctx context.Context) context.Context {
	return request.WithNamespace(request.WithUser(ctx, ServerUser()), metav1.NamespaceNone)
}

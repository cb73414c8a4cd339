// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package serveruser recognizes the requests of the server's own controllers.
package serveruser

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// Is reports whether u is the user of the loopback token. The name alone proves nothing, because any certificate can
// have it. No certificate passes this check: its user has a credential ID among the extra values.
func Is(u user.Info) bool {
	return u.GetName() == user.APIServerUser && slices.Contains(u.GetGroups(), user.SystemPrivilegedGroup) &&
		len(u.GetExtra()[user.CredentialIDKey]) == 0
}

// In reports whether the request of ctx comes from the server itself.
func In(ctx context.Context) bool {
	u, ok := request.UserFrom(ctx)
	return ok && Is(u)
}

// Info returns the user of the loopback token.
func Info() user.Info {
	return &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.AllAuthenticated, user.SystemPrivilegedGroup}}
}

// Context returns a context for direct calls to the storage of a cluster-scoped resource.
func Context(ctx context.Context) context.Context {
	return request.WithNamespace(request.WithUser(ctx, Info()), metav1.NamespaceNone)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package privileged decides by a context whether privileged containers are allowed. Upstream's validation reads a setting
// that is process-wide and can be set only once, so this package removes the errors that the setting causes.
package privileged

import (
	"context"
	"net/http"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/warning"
)

// ConditionProjected is the condition that a DaemonSet gets on a server with projection.
const ConditionProjected appsv1.DaemonSetConditionType = "Projected"

// RecordAnnotation holds projection's signed record of a source.
const RecordAnnotation = "projection.pinnace.dev/record"

// WasProjected needs more than the condition, which a DaemonSet that is only stored has too. A terminating source loses its record.
func WasProjected(ds *appsv1.DaemonSet) bool {
	_, hasRecord := ds.Annotations[RecordAnnotation]
	return (hasRecord || ds.DeletionTimestamp != nil) &&
		slices.ContainsFunc(ds.Status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == ConditionProjected })
}

// Remedy is a warning, because the error must stay kube-apiserver's.
const Remedy = "to allow privileged and host process containers, start Pinnace with --allow-privileged"

type allowedKey struct{}

// Allow marks a request or a task that may store privileged and host process containers.
func Allow(ctx context.Context) context.Context { return context.WithValue(ctx, allowedKey{}, true) }

// AllowAll marks every request, for a server with --allow-privileged.
func AllowAll(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(Allow(r.Context())))
	})
}

// Allowed reports whether ctx is marked.
func Allowed(ctx context.Context) bool { return ctx.Value(allowedKey{}) != nil }

// Filter removes the errors about such containers if ctx is marked. Otherwise, it adds a warning that names the flag.
func Filter(ctx context.Context, errs field.ErrorList) field.ErrorList {
	if !slices.ContainsFunc(errs, isRefusal) {
		return errs
	}
	if Allowed(ctx) {
		return slices.DeleteFunc(errs, isRefusal)
	}
	warning.AddWarning(ctx, "", Remedy)
	return errs
}

func isRefusal(err *field.Error) bool {
	const detail = "disallowed by cluster policy"
	aboutPrivileged := err.Detail == detail && strings.HasSuffix(err.Field, ".securityContext.privileged")
	aboutHostProcess := err.Detail == "hostProcess containers are "+detail
	return err.Type == field.ErrorTypeForbidden && (aboutPrivileged || aboutHostProcess)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A nativeReader returns a native DaemonSet, or nil if it does not exist.
type nativeReader func(ctx context.Context, namespace, name string) (*appsv1.DaemonSet, error)

// assumeMissing is the nativeReader of a caller that learns of a mistake by other means, such as a creation that fails.
func assumeMissing(context.Context, string, string) (*appsv1.DaemonSet, error) { return nil, nil }

const roleBindingAdvice = `Pinnace needs its RoleBinding "pinnace:daemonsets" in this namespace, and loses it if the namespace is deleted. ` +
	`To create it again, run "helm upgrade" with the release's values, or apply Pinnace's manifests`

// getNative is the nativeReader that asks the host.
func (p *Projector) getNative(ctx context.Context, namespace, name string) (*appsv1.DaemonSet, error) {
	native, err := p.host.AppsV1().DaemonSets(namespace).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if refusal, found := errors.AsType[*apierrors.StatusError](err); found && apierrors.IsForbidden(err) {
		refusal.ErrStatus.Message += ". " + roleBindingAdvice
	}
	if err != nil {
		return nil, err
	}
	return native, nil
}

// writeNative creates or updates a native DaemonSet. It uses strict validation, so an older host cluster rejects unknown fields.
func (p *Projector) writeNative(ctx context.Context, native *appsv1.DaemonSet, manager string) (*appsv1.DaemonSet, error) {
	client := p.host.AppsV1().DaemonSets(native.Namespace)
	if native.UID == "" {
		return client.Create(ctx, native, metav1.CreateOptions{DryRun: p.dryRun, FieldManager: manager, FieldValidation: metav1.FieldValidationStrict})
	}
	return client.Update(ctx, native, metav1.UpdateOptions{DryRun: p.dryRun, FieldManager: manager, FieldValidation: metav1.FieldValidationStrict})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secrets

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// createSecret uses server-side apply, because RBAC cannot restrict the create verb to one object name. The request has a unique
// field manager and is not forced, so it fails if another writer has stored other data in the meantime.
func createSecret(
	ctx context.Context, client corev1client.SecretInterface, namespace, name string, secretType corev1.SecretType, data map[string][]byte,
) (*corev1.Secret, error) {
	secret := applycorev1.Secret(name, namespace).
		WithLabels(map[string]string{"app.kubernetes.io/managed-by": "pinnace"}).
		WithType(secretType).
		WithData(data)
	return client.Apply(ctx, secret, metav1.ApplyOptions{FieldManager: "pinnace-" + string(uuid.NewUUID())})
}

func patchSecret(ctx context.Context, client corev1client.SecretInterface, name, resourceVersion string, data map[string][]byte) error {
	patch, err := json.Marshal(corev1.Secret{ResourceVersion: resourceVersion, Data: data})
	if err != nil {
		return err
	}
	_, err = client.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: "pinnace"})
	return err
}

func accessError(namespace, name string, err error) error {
	if apierrors.IsForbidden(err) {
		err = fmt.Errorf("%w (the service account needs get, create and patch on it)", err)
	}
	return fmt.Errorf("reading or creating Secret %s/%s: %w", namespace, name, err)
}

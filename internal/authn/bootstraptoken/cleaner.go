// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bootstraptoken

import (
	"context"
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"
	secretutil "k8s.io/cluster-bootstrap/util/secrets"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"
)

// CleanerName is the cleaner's name in User-Agent headers.
const CleanerName = "token-cleaner-controller"

const cleanupPeriod = 10 * time.Second

// RunCleaner deletes expired tokens until ctx is done. Upstream's cleaner would link the scheme of kube-apiserver into
// the binary.
func RunCleaner(ctx context.Context, client corev1client.SecretsGetter, clock clock.PassiveClock) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := deleteExpired(ctx, client.Secrets(metav1.NamespaceSystem), clock.Now()); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete expired bootstrap tokens; will retry")
		}
	}, cleanupPeriod)
}

func deleteExpired(ctx context.Context, secrets corev1client.SecretInterface, now time.Time) error {
	selector := "type=" + string(bootstrapapi.SecretTypeBootstrapToken)
	list, err := secrets.List(ctx, metav1.ListOptions{FieldSelector: selector, ResourceVersion: "0"})
	if err != nil {
		return err
	}
	var errs []error
	for _, secret := range list.Items {
		if secret.DeletionTimestamp != nil || !secretutil.HasExpired(&secret, now) {
			continue
		}
		// The cache may not show yet that the token was extended.
		err := secrets.Delete(ctx, secret.Name, *metav1.NewRVDeletionPrecondition(secret.ResourceVersion))
		if !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

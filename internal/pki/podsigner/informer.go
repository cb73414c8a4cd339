// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"context"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certificatesinformers "k8s.io/client-go/informers/certificates/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
)

// newInformer watches the requests for all signers, so that a pod that names a wrong one is counted. It keeps a request whole only
// while one of the given signers has to respond to it.
func newInformer(client kubernetes.Interface, signers []string) cache.SharedIndexInformer {
	informer := certificatesinformers.NewPodCertificateRequestInformer(client, metav1.NamespaceAll, 0, nil)
	// The errors below are ignored, because these calls fail only if the informer has already been started.
	_ = informer.SetWatchErrorHandlerWithContext(func(ctx context.Context, reflector *cache.Reflector, err error) {
		if ctx.Err() == nil && !apierrors.IsResourceExpired(err) {
			countError(signers)
		}
		cache.DefaultWatchErrorHandler(ctx, reflector, err)
	})
	_ = informer.SetTransform(func(object any) (any, error) {
		request, ok := object.(*certificatesv1.PodCertificateRequest)
		if !ok || (slices.Contains(signers, request.Spec.SignerName) && poddenials.IsPending(request)) {
			return object, nil
		}
		return outline(request), nil
	})
	return informer
}

// outline returns the fields that the monitor reads.
func outline(request *certificatesv1.PodCertificateRequest) *certificatesv1.PodCertificateRequest {
	return &certificatesv1.PodCertificateRequest{
		Namespace: request.Namespace, Name: request.Name, UID: request.UID,
		ResourceVersion: request.ResourceVersion, CreationTimestamp: request.CreationTimestamp,
		Spec:   certificatesv1.PodCertificateRequestSpec{SignerName: request.Spec.SignerName, PodName: request.Spec.PodName, PodUID: request.Spec.PodUID},
		Status: certificatesv1.PodCertificateRequestStatus{Conditions: request.Status.Conditions},
	}
}

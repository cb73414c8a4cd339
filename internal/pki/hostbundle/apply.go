// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package hostbundle publishes roots as ClusterTrustBundles in the cluster that the server runs in.
package hostbundle

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	applycertificatesv1 "k8s.io/client-go/applyconfigurations/certificates/v1"
	"k8s.io/client-go/rest"
)

const (
	bundleResource = "clustertrustbundles"
	requestTimeout = 30 * time.Second
)

// Apply writes a bundle, and reports whether the cluster serves that kind. host is a client for the cluster, of any API group.
func Apply(ctx context.Context, host rest.Interface, fieldManager string, bundle *certificatesv1.ClusterTrustBundle) (served bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	groupVersion, err := discover(ctx, host)
	if groupVersion != "" {
		err = apply(ctx, host, groupVersion, fieldManager, bundle)
	}
	if err != nil {
		return false, fmt.Errorf("publishing ClusterTrustBundle %s in %s: %w", bundle.Name, certificatesv1.GroupName, err)
	}
	return groupVersion != "", nil
}

// discover returns the API version in which the host serves ClusterTrustBundles, or "" if there is none. It is an error if v1 is
// missing altogether: that is temporary, as when a takeover ends.
func discover(ctx context.Context, host rest.Interface) (string, error) {
	for _, version := range []string{"v1", "v1beta1"} {
		groupVersion := certificatesv1.GroupName + "/" + version
		var served metav1.APIResourceList
		err := host.Get().AbsPath("/apis", groupVersion).Do(ctx).Into(&served)
		if err != nil && (version == "v1" || !apierrors.IsNotFound(err)) {
			return "", fmt.Errorf("discovering %s: %w", groupVersion, err)
		}
		if slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == bundleResource }) {
			return groupVersion, nil
		}
	}
	return "", nil
}

// apply uses server-side apply, for which RBAC can limit even the creation to one name. Both API versions have the same fields.
func apply(ctx context.Context, host rest.Interface, groupVersion, fieldManager string, bundle *certificatesv1.ClusterTrustBundle) error {
	body, err := json.Marshal(applycertificatesv1.ClusterTrustBundle(bundle.Name).WithAPIVersion(groupVersion).WithLabels(bundle.Labels).
		WithSpec(applycertificatesv1.ClusterTrustBundleSpec().WithSignerName(bundle.Spec.SignerName).WithTrustBundle(bundle.Spec.TrustBundle)))
	if err != nil {
		return err
	}
	return host.Patch(types.ApplyPatchType).AbsPath("/apis", groupVersion, bundleResource, bundle.Name).
		Param("fieldManager", fieldManager).Param("force", "true").Body(body).Do(ctx).Error()
}

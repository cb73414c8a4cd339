// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorities

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

// trustBundle returns the ClusterTrustBundle of a signer. Its name includes the authority, so that a signer's previous
// CA stays trusted until its bundle is deleted. A wildcard is not a valid spec.signerName, so its bundle has a fixed name.
func trustBundle(signer string, authority Authority) *certificatesv1.ClusterTrustBundle {
	bundle := &certificatesv1.ClusterTrustBundle{
		ObjectMeta: metav1.ObjectMeta{
			Name:   strings.ReplaceAll(signer, "/", ":") + ":" + authority.Name,
			Labels: map[string]string{"app.kubernetes.io/managed-by": "pinnace"},
		},
		Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: signer, TrustBundle: string(userfile.EncodeCertificates(authority.Ring.Roots()...))},
	}
	if domain, isWildcard := strings.CutSuffix(signer, "/*"); isWildcard {
		bundle.Name, bundle.Spec.SignerName = "wildcard."+domain, ""
	}
	return bundle
}

// publish writes only if the stored roots differ.
func publish(ctx context.Context, client certificatesclient.ClusterTrustBundleInterface, bundle *certificatesv1.ClusterTrustBundle) error {
	stored, err := client.Get(ctx, bundle.Name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		_, err = client.Create(ctx, bundle, metav1.CreateOptions{})
	case err == nil && stored.Spec != bundle.Spec:
		stored.Spec = bundle.Spec
		_, err = client.Update(ctx, stored, metav1.UpdateOptions{})
	}
	if err != nil {
		return fmt.Errorf("publishing ClusterTrustBundle %s: %w", bundle.Name, err)
	}
	return nil
}

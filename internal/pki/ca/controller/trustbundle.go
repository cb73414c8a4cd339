// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// TrustBundle returns the ClusterTrustBundle of a signer. The bundle's name includes the CA's name. If the signer moves to
// another CA, the previous CA therefore stays trusted until its bundle is deleted.
func TrustBundle(signer string, authority Authority) *certificatesv1.ClusterTrustBundle {
	if domain, isWildcard := strings.CutSuffix(signer, "/*"); isWildcard {
		signer = domain + "/" + pkiv1alpha1.WildcardSignerPath
	}
	return &certificatesv1.ClusterTrustBundle{
		Name:   strings.ReplaceAll(signer, "/", ":") + ":" + authority.Name,
		Labels: map[string]string{"app.kubernetes.io/managed-by": "pinnace", pkiv1alpha1.AuthorityLabel: authority.Name},
		Spec:   certificatesv1.ClusterTrustBundleSpec{SignerName: signer, TrustBundle: string(userfile.EncodeCertificates(authority.Ring.Roots()...))},
	}
}

// publishBundles writes a ClusterTrustBundle with the CA's roots for each of its signers. allCAs must include this CA.
func publishBundles(ctx context.Context, client certificatesclient.ClusterTrustBundleInterface, authority Authority, allCAs []Authority) error {
	stored, err := client.List(ctx, metav1.ListOptions{LabelSelector: pkiv1alpha1.AuthorityLabel})
	if apierrors.IsNotFound(err) {
		return nil // the server does not serve them, as before Kubernetes had the resource
	}
	if err != nil {
		return fmt.Errorf("listing ClusterTrustBundles: %w", err)
	}
	wanted := wantedBundles(authority, allCAs, stored.Items)
	for _, bundle := range stored.Items {
		if want := wanted[bundle.Name]; want != nil && want.Spec == bundle.Spec {
			delete(wanted, bundle.Name)
		}
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if err := writeBundle(ctx, client, wanted[name]); err != nil {
			errs = append(errs, fmt.Errorf("publishing ClusterTrustBundle %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

func wantedBundles(authority Authority, allCAs []Authority, stored []certificatesv1.ClusterTrustBundle) map[string]*certificatesv1.ClusterTrustBundle {
	wanted := map[string]*certificatesv1.ClusterTrustBundle{}
	for _, signer := range authority.Signers {
		bundle := TrustBundle(signer.Name, authority)
		wanted[bundle.Name] = bundle
	}
	for _, old := range stored {
		signer := old.Spec.SignerName
		bundle := TrustBundle(signer, authority)
		// If a signer has moved to another CA, keep updating its old bundle, so that retired keys are removed from it.
		belongsToCA := bundle.Name == old.Name
		// A signer name that is no longer configured may now be served by this CA's wildcard signer (<domain>/*). Clients use the
		// wildcard's bundles only for a signer that has no bundle, so also publish this CA's roots under the old signer name.
		servedByWildcard := authority.signs(certificates.SignerWildcard(signer)) && !slices.ContainsFunc(allCAs, func(a Authority) bool { return a.signs(signer) })
		if belongsToCA || servedByWildcard {
			wanted[bundle.Name] = bundle
		}
	}
	return wanted
}

func (a Authority) signs(signer string) bool {
	return slices.ContainsFunc(slices.Concat(a.Signers, a.PodSigners), func(s Signer) bool { return s.Name == signer })
}

func writeBundle(ctx context.Context, client certificatesclient.ClusterTrustBundleInterface, bundle *certificatesv1.ClusterTrustBundle) error {
	stored, err := client.Get(ctx, bundle.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		_, err = client.Create(ctx, bundle, metav1.CreateOptions{})
	} else if err == nil {
		stored.Spec, stored.Labels = bundle.Spec, labels.Merge(stored.Labels, bundle.Labels)
		_, err = client.Update(ctx, stored, metav1.UpdateOptions{})
	}
	return err
}

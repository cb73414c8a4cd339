// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// PublishedBundle is a ClusterTrustBundle in Pinnace's CSR group or in certificates.k8s.io. Pod signers and signers
// with nativeRequests publish to the latter.
type PublishedBundle struct {
	// Ref is the bundle's RESOURCE/NAME, for use with kubectl.
	Ref    string
	Signer string
	// Authority is the name of the bundle's CA. It is empty unless Pinnace published the bundle.
	Authority string
	roots     []*x509.Certificate
}

// PublishedBundles lists the bundles in Pinnace's CSR group and in certificates.k8s.io. It warns if the user may not
// read a group.
func (a Authorities) PublishedBundles(ctx context.Context) (bundles []PublishedBundle, _ error) {
	groups := slices.DeleteFunc(a.client.Groups(), func(g *Group) bool { return g.pki == nil })
	if !slices.ContainsFunc(groups, (*Group).isNative) {
		native, err := newGroup(a.client.Config, certificatesv1.GroupName, "", a.report)
		if err != nil {
			return nil, err
		}
		groups = append(groups, native)
	}
	for _, group := range groups {
		list, err := group.clientset.CertificatesV1().ClusterTrustBundles().List(ctx, metav1.ListOptions{})
		switch {
		case apierrors.IsNotFound(err):
			continue
		case apierrors.IsForbidden(err):
			a.report("Warning: cannot check whether a trust bundle in %s still has a removed root: %v", group.Name, err)
			continue
		case err != nil:
			return nil, fmt.Errorf("checking the trust bundles in %s: %w", group.Name, err)
		}
		for _, item := range list.Items {
			bundle := PublishedBundle{Ref: "clustertrustbundles." + group.Name + "/" + item.Name, Signer: item.Spec.SignerName}
			bundle.roots, _ = cert.ParseCertsPEM([]byte(item.Spec.TrustBundle)) // the server has validated it
			// Take the CA's name from the bundle's name, because earlier releases did not set AuthorityLabel for pod signers.
			if item.Labels["app.kubernetes.io/managed-by"] == "pinnace" {
				bundle.Authority = item.Name[strings.LastIndex(item.Name, ":")+1:]
			}
			bundles = append(bundles, bundle)
		}
	}
	return bundles, nil
}

// CheckBundles returns an error that names each bundle that still trusts a removed CA key, including keys from earlier removals.
// Such bundles exist because the server cannot update a user-created bundle, or the bundle of a pod signer that now uses another
// CA.
func (r Removal) CheckBundles(bundles []PublishedBundle) error {
	removed := r.RemovedIDs()
	var errs []error
	for _, bundle := range bundles {
		if slices.ContainsFunc(bundle.roots, func(root *x509.Certificate) bool {
			id := certs.KeyID(root)
			current := slices.ContainsFunc(r.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return key.ID == id })
			removedEarlier := !current && bundle.Authority == r.Name && r.Status.Generated && keyring.IsGeneratedName(root.Subject, r.Name)
			return slices.Contains(removed, id) || removedEarlier
		}) {
			errs = append(errs, fmt.Errorf(`a bundle that the server does not maintain still trusts a removed key of CA %s; edit it, or run "kubectl delete %s"`, r.Name, bundle.Ref))
		}
	}
	return errors.Join(errs...)
}

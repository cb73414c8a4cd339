// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package nativesigner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	applycertificatesv1 "k8s.io/client-go/applyconfigurations/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const bundleResource = "clustertrustbundles"

// Bundles publishes the roots of the signers with nativeRequests as ClusterTrustBundles in the host cluster. On a host without that
// kind, publishing succeeds and does nothing.
type Bundles struct {
	host    rest.Interface
	catalog *cacontroller.Catalog

	// mu is held from reading the catalog until the bundle is written, so that older roots never overwrite newer ones.
	mu sync.Mutex
	// published holds the roots that were last published, by bundle name.
	published map[string]string
}

// NewBundles returns a publisher. host is a client for the host cluster, of any API group.
func NewBundles(host rest.Interface, catalog *cacontroller.Catalog) *Bundles {
	return &Bundles{host: host, catalog: catalog, published: map[string]string{}}
}

// Publish writes the bundles of a CA's signers.
func (b *Bundles) Publish(ctx context.Context, authority string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	ca, _ := b.catalog.Get(authority)
	if ca.Suspended != nil {
		return nil // its bundles keep their roots
	}
	var errs []error
	for _, signer := range ca.NativeSigners {
		errs = append(errs, b.write(ctx, cacontroller.TrustBundle(signer, ca)))
	}
	return errors.Join(errs...)
}

func (b *Bundles) publishAll(ctx context.Context) error {
	var errs []error
	for _, authority := range b.catalog.All() {
		errs = append(errs, b.Publish(ctx, authority.Name))
	}
	return errors.Join(errs...)
}

// ensure writes a signer's bundle, unless this replica has already published its current roots.
func (b *Bundles) ensure(ctx context.Context, signer *signing.Signer) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	ca, found := b.catalog.Get(signer.Authority())
	if !found {
		return fmt.Errorf("CA %q is no longer configured", signer.Authority())
	}
	if err := ca.CheckSuspended(); err != nil {
		return err
	}
	if bundle := cacontroller.TrustBundle(signer.Name(), ca); b.published[bundle.Name] != bundle.Spec.TrustBundle {
		return b.write(ctx, bundle)
	}
	return nil
}

func (b *Bundles) write(ctx context.Context, bundle *certificatesv1.ClusterTrustBundle) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	groupVersion, err := b.discover(ctx)
	if groupVersion != "" {
		err = b.apply(ctx, groupVersion, bundle)
	}
	if err != nil {
		return fmt.Errorf("publishing ClusterTrustBundle %s in %s: %w", bundle.Name, certificatesv1.GroupName, err)
	}
	if groupVersion == "" && b.published[bundle.Name] != bundle.Spec.TrustBundle {
		klog.FromContext(ctx).Info(`The cluster serves no ClusterTrustBundles; give clients the roots that "pinnace ca bundle" prints`, "signer", bundle.Spec.SignerName)
	}
	b.published[bundle.Name] = bundle.Spec.TrustBundle
	return nil
}

// discover returns the API version in which the host serves ClusterTrustBundles, or "" if there is none. It is an error if v1 is
// missing altogether: that is temporary, as when a takeover ends.
func (b *Bundles) discover(ctx context.Context) (string, error) {
	for _, version := range []string{"v1", "v1beta1"} {
		groupVersion := certificatesv1.GroupName + "/" + version
		var served metav1.APIResourceList
		err := b.host.Get().AbsPath("/apis", groupVersion).Do(ctx).Into(&served)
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
func (b *Bundles) apply(ctx context.Context, groupVersion string, bundle *certificatesv1.ClusterTrustBundle) error {
	body, err := json.Marshal(applycertificatesv1.ClusterTrustBundle(bundle.Name).WithAPIVersion(groupVersion).WithLabels(bundle.Labels).
		WithSpec(applycertificatesv1.ClusterTrustBundleSpec().WithSignerName(bundle.Spec.SignerName).WithTrustBundle(bundle.Spec.TrustBundle)))
	if err != nil {
		return err
	}
	return b.host.Patch(types.ApplyPatchType).AbsPath("/apis", groupVersion, bundleResource, bundle.Name).
		Param("fieldManager", Name).Param("force", "true").Body(body).Do(ctx).Error()
}

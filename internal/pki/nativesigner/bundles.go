// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package nativesigner

import (
	"context"
	"errors"
	"fmt"
	"sync"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/hostbundle"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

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
	served, err := hostbundle.Apply(ctx, b.host, Name, bundle)
	if err != nil {
		return err
	}
	if !served && b.published[bundle.Name] != bundle.Spec.TrustBundle {
		klog.FromContext(ctx).Info(`The cluster serves no ClusterTrustBundles; give clients the roots that "pinnace ca bundle" prints`, "signer", bundle.Spec.SignerName)
	}
	b.published[bundle.Name] = bundle.Spec.TrustBundle
	return nil
}

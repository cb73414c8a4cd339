// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycertificatesv1 "k8s.io/client-go/applyconfigurations/certificates/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// republishPeriod is the longest time until an edited or deleted ClusterTrustBundle is restored.
const republishPeriod = time.Minute

// bundleName returns the name of a signer's ClusterTrustBundle. The name includes the CA's name, so that a signer that switches
// to another CA gets a new bundle. The previous CA stays trusted until its bundle is deleted.
func bundleName(signer *signing.PodSigner) string {
	return strings.ReplaceAll(signer.Name(), "/", ":") + ":" + signer.Authority()
}

// Publish updates the bundles of all pod signers that use an authority.
func (c Controller) Publish(ctx context.Context, authority string) error {
	for _, signer := range c.Signers().PodSigners() {
		if signer.Authority() == authority {
			if err := c.publish(ctx, signer); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c Controller) publish(ctx context.Context, signer *signing.PodSigner) error {
	if err := signer.CheckSuspended(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	bundle := applycertificatesv1.ClusterTrustBundle(bundleName(signer)).
		WithLabels(map[string]string{"app.kubernetes.io/managed-by": "pinnace", pkiv1alpha1.AuthorityLabel: signer.Authority()}).
		WithSpec(applycertificatesv1.ClusterTrustBundleSpec().WithSignerName(signer.Name()).WithTrustBundle(string(userfile.EncodeCertificates(c.Roots(signer.Authority())...))))
	if _, err := c.Client.CertificatesV1().ClusterTrustBundles().Apply(ctx, bundle, metav1.ApplyOptions{FieldManager: Name, Force: true}); err != nil {
		return fmt.Errorf("publishing ClusterTrustBundle %s: %w", bundleName(signer), err)
	}
	return nil
}

func (c Controller) keepPublished(ctx context.Context, signer *signing.PodSigner) {
	for sleep.For(ctx, republishPeriod) {
		if err := c.publish(ctx, signer); err != nil && ctx.Err() == nil {
			countAttempt(signer.Name(), resultError)
			klog.FromContext(ctx).Error(err, "Failed to reconcile the trust bundle; retrying")
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostbundle

import (
	"context"
	"crypto/x509"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	pollPeriod = time.Second
	retryDelay = 5 * time.Second
	// republishPeriod is the longest time until an edited or deleted bundle is restored.
	republishPeriod = time.Minute
)

// ServingRoots publishes the roots with which pods verify a standalone server, in a bundle without a signer.
type ServingRoots struct {
	Host rest.Interface
	Name string
	// Roots returns none while this replica cannot tell whether its roots are current.
	Roots func() []*x509.Certificate
}

// Run keeps the bundle current until ctx is done.
func (s ServingRoots) Run(ctx context.Context) {
	var published string
	var due time.Time
	for delay := time.Duration(0); sleep.For(ctx, delay); {
		delay = pollPeriod
		roots := string(userfile.EncodeCertificates(s.Roots()...))
		if roots == "" || (roots == published && time.Now().Before(due)) {
			continue
		}
		served, err := Apply(ctx, s.Host, "pinnace", &certificatesv1.ClusterTrustBundle{
			Name: s.Name, Labels: map[string]string{"app.kubernetes.io/managed-by": "pinnace"},
			Spec: certificatesv1.ClusterTrustBundleSpec{TrustBundle: roots},
		})
		if err != nil {
			if ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Failed to publish the server's roots for pods; retrying")
			}
			delay = retryDelay
			continue
		}
		if !served && roots != published {
			klog.FromContext(ctx).Error(nil, "The cluster serves no ClusterTrustBundles; give pods the server's current roots in a ConfigMap")
		}
		published, due = roots, time.Now().Add(republishPeriod)
	}
}

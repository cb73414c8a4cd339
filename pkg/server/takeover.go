// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// checkTakeover warns if the server has taken over certificates.k8s.io. With renamed groups, it fails if the server would use the
// CAs of a former takeover without their revocations.
func (c *Config) checkTakeover(ctx context.Context) error {
	pki, err := c.servedAs(schema.GroupVersion(pkiv1alpha1.GroupVersion))
	if err != nil || c.options.Cluster == nil || c.certificates == nil {
		return nil
	}
	if c.options.Cluster.GroupSuffix == "" {
		klog.FromContext(ctx).Error(nil, "A takeover ends with Kubernetes 1.38, which does not start with the takeover flags; "+
			"move to renamed groups with nativeRequests before you upgrade", "group", certificatesv1.GroupName, "steps", "docs/operations/takeover.md")
		return nil
	}
	return revocation.CheckFormerGroup(ctx, c.backend.KV(), c.options.Etcd.StorageConfig.Prefix, pki.Group, c.certificates.Authorities().Catalog.All())
}

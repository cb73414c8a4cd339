// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clustertrustbundle

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy validates ClusterTrustBundles. The ClusterTrustBundleAttest admission plugin checks who may write a signer's bundles.
type Strategy struct {
	strategy.Base[*certificatesv1.ClusterTrustBundle]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new bundle.
func (Strategy) Validate(_ context.Context, bundle *certificatesv1.ClusterTrustBundle) field.ErrorList {
	return certificates.ValidateClusterTrustBundle(bundle)
}

// ValidateUpdate validates an update.
func (Strategy) ValidateUpdate(_ context.Context, bundle, old *certificatesv1.ClusterTrustBundle) field.ErrorList {
	return certificates.ValidateClusterTrustBundleUpdate(bundle, old)
}

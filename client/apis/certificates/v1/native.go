// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
)

// The generated protobuf methods forward to the native types through these conversions.

func (m *CertificateSigningRequest) toNative() *certificatesv1.CertificateSigningRequest {
	return (*certificatesv1.CertificateSigningRequest)(m)
}

func (m *CertificateSigningRequest) fromNative(native *certificatesv1.CertificateSigningRequest) {
	*m = CertificateSigningRequest(*native)
}

// toNative returns v1beta1, which has the encoding of v1 and is in every supported version of k8s.io/api.
func (m *ClusterTrustBundle) toNative() *certificatesv1beta1.ClusterTrustBundle {
	if m == nil {
		return nil
	}
	return &certificatesv1beta1.ClusterTrustBundle{TypeMeta: m.TypeMeta, ObjectMeta: m.ObjectMeta, Spec: certificatesv1beta1.ClusterTrustBundleSpec(m.Spec)}
}

func (m *ClusterTrustBundle) fromNative(native *certificatesv1beta1.ClusterTrustBundle) {
	*m = ClusterTrustBundle{TypeMeta: native.TypeMeta, ObjectMeta: native.ObjectMeta, Spec: ClusterTrustBundleSpec(native.Spec)}
}

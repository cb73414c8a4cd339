// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 has the apply configurations of certificates.pinnace.dev/v1.
package v1

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	nativeapply "k8s.io/client-go/applyconfigurations/certificates/v1"
	v1beta1apply "k8s.io/client-go/applyconfigurations/certificates/v1beta1"

	pinnacev1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	"github.com/pinnace-io/pinnace/client/internal/apiversion"
)

// ExtractCertificateSigningRequest returns the fields that fieldManager has applied, for changing and applying them again.
func ExtractCertificateSigningRequest(csr *pinnacev1.CertificateSigningRequest, fieldManager string) (*CertificateSigningRequestApplyConfiguration, error) {
	return ExtractCertificateSigningRequestFrom(csr, fieldManager, "")
}

// ExtractCertificateSigningRequestApproval is ExtractCertificateSigningRequest for the approval subresource.
func ExtractCertificateSigningRequestApproval(csr *pinnacev1.CertificateSigningRequest, fieldManager string) (*CertificateSigningRequestApplyConfiguration, error) {
	return ExtractCertificateSigningRequestFrom(csr, fieldManager, "approval")
}

// ExtractCertificateSigningRequestStatus is ExtractCertificateSigningRequest for the status subresource.
func ExtractCertificateSigningRequestStatus(csr *pinnacev1.CertificateSigningRequest, fieldManager string) (*CertificateSigningRequestApplyConfiguration, error) {
	return ExtractCertificateSigningRequestFrom(csr, fieldManager, "status")
}

// ExtractCertificateSigningRequestFrom is ExtractCertificateSigningRequest for any subresource.
func ExtractCertificateSigningRequestFrom(csr *pinnacev1.CertificateSigningRequest, fieldManager, subresource string) (*CertificateSigningRequestApplyConfiguration, error) {
	native, err := nativeapply.ExtractCertificateSigningRequestFrom((*certificatesv1.CertificateSigningRequest)(csr), fieldManager, subresource)
	if err != nil {
		return nil, err
	}
	extracted := (*CertificateSigningRequestApplyConfiguration)(native)
	return extracted.WithAPIVersion(apiversion.Of(csr.TypeMeta, csr.ManagedFields, pinnacev1.SchemeGroupVersion)), nil
}

// ExtractClusterTrustBundle returns the fields that fieldManager has applied, for changing and applying them again.
func ExtractClusterTrustBundle(bundle *pinnacev1.ClusterTrustBundle, fieldManager string) (*ClusterTrustBundleApplyConfiguration, error) {
	return ExtractClusterTrustBundleFrom(bundle, fieldManager, "")
}

// ExtractClusterTrustBundleFrom is ExtractClusterTrustBundle for any subresource.
func ExtractClusterTrustBundleFrom(bundle *pinnacev1.ClusterTrustBundle, fieldManager, subresource string) (*ClusterTrustBundleApplyConfiguration, error) {
	// client-go has no v1 of this kind before v0.37.
	native, err := v1beta1apply.ExtractClusterTrustBundleFrom(&certificatesv1beta1.ClusterTrustBundle{
		ObjectMeta: bundle.ObjectMeta, Spec: certificatesv1beta1.ClusterTrustBundleSpec(bundle.Spec),
	}, fieldManager, subresource)
	if err != nil {
		return nil, err
	}
	extracted := &ClusterTrustBundleApplyConfiguration{
		TypeMetaApplyConfiguration:   native.TypeMetaApplyConfiguration,
		ObjectMetaApplyConfiguration: native.ObjectMetaApplyConfiguration,
		Spec:                         (*ClusterTrustBundleSpecApplyConfiguration)(native.Spec),
	}
	return extracted.WithAPIVersion(apiversion.Of(bundle.TypeMeta, bundle.ManagedFields, pinnacev1.SchemeGroupVersion)), nil
}

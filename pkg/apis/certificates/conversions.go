// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterConversions registers the v1beta1 types and their conversions in the API group of gv.
func RegisterConversions(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	old := schema.GroupVersion{Group: gv.Group, Version: "v1beta1"}
	if err := builtin.RegisterOldVersion(scheme, old, fromV1beta1); err != nil {
		return fmt.Errorf("CertificateSigningRequest of %s: %w", old, err)
	}
	return nil
}

// fromV1beta1 converts a v1beta1 CSR to v1. Unlike v1, v1beta1 has defaults for spec.usages, spec.signerName and the
// status of a condition.
//
// It matches the defaults and conversions of pkg/apis/certificates/v1beta1 in k8s.io/kubernetes.
func fromV1beta1(old *certificatesv1beta1.CertificateSigningRequest, csr *certificatesv1.CertificateSigningRequest) {
	csr.ObjectMeta = old.ObjectMeta
	csr.Spec = certificatesv1.CertificateSigningRequestSpec{
		Request:           old.Spec.Request,
		ExpirationSeconds: old.Spec.ExpirationSeconds,
		Username:          old.Spec.Username,
		UID:               old.Spec.UID,
		Groups:            old.Spec.Groups,
	}
	for _, usage := range old.Spec.Usages {
		csr.Spec.Usages = append(csr.Spec.Usages, certificatesv1.KeyUsage(usage))
	}
	if old.Spec.Usages == nil {
		csr.Spec.Usages = []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment}
	}
	if old.Spec.SignerName != nil {
		csr.Spec.SignerName = *old.Spec.SignerName
	} else {
		csr.Spec.SignerName = defaultSignerName(&csr.Spec)
	}
	if old.Spec.Extra != nil {
		csr.Spec.Extra = make(map[string]certificatesv1.ExtraValue, len(old.Spec.Extra))
		for key, value := range old.Spec.Extra {
			csr.Spec.Extra[key] = certificatesv1.ExtraValue(value)
		}
	}
	csr.Status = certificatesv1.CertificateSigningRequestStatus{Certificate: old.Status.Certificate}
	for _, condition := range old.Status.Conditions {
		csr.Status.Conditions = append(csr.Status.Conditions, conditionFromV1beta1(condition))
	}
}

func conditionFromV1beta1(old certificatesv1beta1.CertificateSigningRequestCondition) certificatesv1.CertificateSigningRequestCondition {
	if old.Status == "" {
		old.Status = corev1.ConditionTrue
	}
	return certificatesv1.CertificateSigningRequestCondition{
		Type:               certificatesv1.RequestConditionType(old.Type),
		Status:             old.Status,
		Reason:             old.Reason,
		Message:            old.Message,
		LastUpdateTime:     old.LastUpdateTime,
		LastTransitionTime: old.LastTransitionTime,
	}
}

// defaultSignerName returns the default v1beta1 signerName, which clients older than Kubernetes 1.18 rely on. The result is a
// kubelet signer if the CSR looks like a kubelet's, and kubernetes.io/legacy-unknown otherwise.
func defaultSignerName(spec *certificatesv1.CertificateSigningRequestSpec) string {
	request, err := ParseRequest(spec.Request)
	if err != nil ||
		!slices.Equal(request.Subject.Organization, []string{"system:nodes"}) ||
		!strings.HasPrefix(request.Subject.CommonName, "system:node:") ||
		len(request.EmailAddresses)+len(request.URIs) > 0 {
		return certificatesv1beta1.LegacyUnknownSignerName
	}
	// Ignore the key encipherment usage. It is optional, because kubelets request it only for RSA keys.
	usages := sets.New(spec.Usages...).Delete(certificatesv1.UsageKeyEncipherment)
	named := len(request.DNSNames)+len(request.IPAddresses) > 0
	switch {
	case !named && usages.Equal(sets.New(certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth)):
		return certificatesv1beta1.KubeAPIServerClientKubeletSignerName
	case named && usages.Equal(sets.New(certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth)):
		return certificatesv1beta1.KubeletServingSignerName
	default:
		return certificatesv1beta1.LegacyUnknownSignerName
	}
}

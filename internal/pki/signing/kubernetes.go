// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// checkKubernetes returns the error with which kube-controller-manager would refuse a request for a kubernetes.io
// signer. kubernetes.io/legacy-unknown accepts every request. The rules are from
// pkg/controller/certificates/signer/signer.go and pkg/apis/certificates/helpers.go in k8s.io/kubernetes.
func checkKubernetes(signerName string, request *x509.CertificateRequest, usages []certificatesv1.KeyUsage) error {
	switch signerName {
	case certificatesv1.KubeAPIServerClientSignerName:
		return checkClientUsages(usages)
	case certificatesv1.KubeAPIServerClientKubeletSignerName:
		return checkKubeletClient(request, usages)
	case certificatesv1.KubeletServingSignerName:
		return checkKubeletServing(request, usages)
	}
	return nil
}

func checkClientUsages(usages []certificatesv1.KeyUsage) error {
	for _, usage := range usages {
		switch usage {
		case certificatesv1.UsageClientAuth, certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment:
		default:
			return fmt.Errorf("invalid usage for client certificate: %s", usage)
		}
	}
	if !slices.Contains(usages, certificatesv1.UsageClientAuth) {
		return fmt.Errorf("missing required usage for client certificate: %s", certificatesv1.UsageClientAuth)
	}
	return nil
}

func checkKubeletClient(request *x509.CertificateRequest, usages []certificatesv1.KeyUsage) error {
	switch {
	case !slices.Equal(request.Subject.Organization, []string{"system:nodes"}):
		return errors.New("subject organization is not system:nodes")
	case len(request.DNSNames) > 0:
		return errors.New("DNS subjectAltNames are not allowed")
	case len(request.EmailAddresses) > 0:
		return errors.New("Email subjectAltNames are not allowed") //nolint:staticcheck // matches the upstream message
	case len(request.IPAddresses) > 0:
		return errors.New("IP subjectAltNames are not allowed")
	case len(request.URIs) > 0:
		return errors.New("URI subjectAltNames are not allowed")
	case !strings.HasPrefix(request.Subject.CommonName, "system:node:"):
		return errors.New("subject common name does not begin with system:node:") //nolint:staticcheck // matches the upstream message
	}
	return checkNodeUsages(usages, certificatesv1.UsageClientAuth)
}

func checkKubeletServing(request *x509.CertificateRequest, usages []certificatesv1.KeyUsage) error {
	switch {
	case !slices.Equal(request.Subject.Organization, []string{"system:nodes"}):
		return errors.New("subject organization is not system:nodes")
	case len(request.DNSNames) == 0 && len(request.IPAddresses) == 0:
		return errors.New("DNS or IP subjectAltName is required")
	case len(request.EmailAddresses) > 0:
		return errors.New("Email subjectAltNames are not allowed") //nolint:staticcheck // matches the upstream message
	case len(request.URIs) > 0:
		return errors.New("URI subjectAltNames are not allowed")
	}
	if err := checkNodeUsages(usages, certificatesv1.UsageServerAuth); err != nil {
		return err
	}
	if !strings.HasPrefix(request.Subject.CommonName, "system:node:") {
		return errors.New("subject common name does not begin with system:node:") //nolint:staticcheck // matches the upstream message
	}
	return nil
}

// checkNodeUsages requires the "digital signature" usage and the given purpose. The only other allowed usage is "key
// encipherment", which RSA keys need.
func checkNodeUsages(usages []certificatesv1.KeyUsage, purpose certificatesv1.KeyUsage) error {
	required := sets.New(certificatesv1.UsageDigitalSignature, purpose)
	allowed := required.Clone().Insert(certificatesv1.UsageKeyEncipherment)
	if got := sets.New(usages...); !got.Equal(required) && !got.Equal(allowed) {
		return fmt.Errorf("usages did not match %v", sets.List(allowed))
	}
	return nil
}

// isNodeClient reports whether a CSR qualifies for auto-approval through the nodeclient or selfnodeclient subresource.
// The rule is from pkg/controller/certificates/approver/sarapprove.go in k8s.io/kubernetes.
func isNodeClient(subresource signers.Subresource, csr *certificatesv1.CertificateSigningRequest, request *x509.CertificateRequest) bool {
	if subresource == signers.SelfNodeClient && csr.Spec.Username != request.Subject.CommonName {
		return false
	}
	return csr.Spec.SignerName == certificatesv1.KubeAPIServerClientKubeletSignerName && checkKubeletClient(request, csr.Spec.Usages) == nil
}

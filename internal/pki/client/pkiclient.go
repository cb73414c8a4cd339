// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package client creates clients for the pki.pinnace.dev API group, which a server may serve under a different name.
package client

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// Interface is the typed client.
type Interface = typed.PKIV1alpha1Interface

// New returns a client without a rate limit. group is the name under which the server serves pki.pinnace.dev.
func New(config *rest.Config, group string) (Interface, error) {
	client, err := kubegroups.NewRenamedClientForKinds(config, schema.GroupVersion(pkiv1alpha1.GroupVersion), group,
		&pkiv1alpha1.IssuedCertificate{}, &pkiv1alpha1.IssuedCertificateList{},
		&pkiv1alpha1.CertificateRevocation{}, &pkiv1alpha1.CertificateRevocationList{},
		&pkiv1alpha1.CertificateAuthority{}, &pkiv1alpha1.CertificateAuthorityList{},
		&pkiv1alpha1.EnrollmentToken{}, &pkiv1alpha1.EnrollmentTokenList{},
		&pkiv1alpha1.ACMECredential{}, &pkiv1alpha1.ACMECredentialList{},
		&pkiv1alpha1.ACMEAccount{}, &pkiv1alpha1.ACMEAccountList{},
		&pkiv1alpha1.CertificateIssuance{},
	)
	if err != nil {
		return nil, err
	}
	return typed.New(client), nil
}

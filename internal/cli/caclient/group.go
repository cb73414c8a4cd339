// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/kubernetes"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
)

// Group is certificates.k8s.io or a renamed copy of it.
type Group struct {
	// Name is the name under which the group is served.
	Name string

	// clientset rewrites every request to use this API group, so only its CertificatesV1 client is useful.
	clientset kubernetes.Interface
	// pki is nil unless Pinnace serves the group, or may sign its CSRs.
	pki     pkiclient.Interface
	pkiName string
	// hasOtherGroups is true if the server also serves CSRs in other API groups.
	hasOtherGroups bool
	noLogin        bool
	report         Reporter
}

func newGroup(config *rest.Config, name, pkiGroup string, report Reporter) (*Group, error) {
	client, err := kubegroups.NewRenamedClientForKinds(config, certificatesv1.SchemeGroupVersion, name,
		&certificatesv1.CertificateSigningRequest{}, &certificatesv1.CertificateSigningRequestList{},
		&certificatesv1.ClusterTrustBundle{}, &certificatesv1.ClusterTrustBundleList{},
	)
	if err != nil {
		return nil, err
	}
	group := &Group{Name: name, pkiName: pkiGroup, clientset: kubernetes.New(client), report: report}
	if pkiGroup != "" {
		group.pki, err = pkiclient.New(config, pkiGroup)
	}
	return group, err
}

// CSRs returns the typed client for the group's CSRs.
func (g *Group) CSRs() certificatesclient.CertificateSigningRequestInterface {
	return g.clientset.CertificatesV1().CertificateSigningRequests()
}

func (g *Group) isNative() bool { return g.Name == certificatesv1.GroupName }

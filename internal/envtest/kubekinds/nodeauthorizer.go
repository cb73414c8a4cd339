// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	resourcev1 "k8s.io/api/resource/v1"
	certificatesinformers "k8s.io/client-go/informers/certificates/v1"
	resourceinformers "k8s.io/client-go/informers/resource/v1"
	"k8s.io/kubernetes/pkg/auth/nodeidentifier"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/node"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"

	"github.com/pinnace-io/pinnace/internal/authz"
)

func (k *kinds) newNodeAuthorizer() authz.Decider {
	k.nodeGraph = node.NewGraph()
	return node.NewAuthorizer(k.nodeGraph, nodeidentifier.NewDefaultNodeIdentifier(), bootstrappolicy.NodeRules())
}

// fillNodeGraph leaves out the resources that are not served, because their informers would keep the server from becoming ready.
func (k *kinds) fillNodeGraph() {
	var slices resourceinformers.ResourceSliceInformer
	if k.serves(resourcev1.SchemeGroupVersion.WithResource("resourceslices")) {
		slices = k.Informers.Resource().V1().ResourceSlices()
	}
	var requests certificatesinformers.PodCertificateRequestInformer
	if k.serves(certificatesv1.SchemeGroupVersion.WithResource("podcertificaterequests")) {
		requests = k.Informers.Certificates().V1().PodCertificateRequests()
	}
	core := k.Informers.Core().V1()
	node.AddGraphEventHandlers(k.nodeGraph, core.Nodes(), core.Pods(), core.PersistentVolumes(),
		k.Informers.Storage().V1().VolumeAttachments(), slices, requests)
}

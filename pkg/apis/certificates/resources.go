// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// CertificateSigningRequest requests an X.509 certificate from a signer. Its spec is immutable, and the server fills
// in the requestor from the authenticated user. Two subresources write the status, so that they can be authorized
// separately: approvers set conditions through /approval, and signers set the certificate through /status.
//
// As in kube-apiserver, /approval returns the object even if the client requests table output.
//
// +pinnace:resource=certificatesigningrequests
// +pinnace:scope=Cluster
// +pinnace:shortName=csr
// +pinnace:resetFields=spec,status
// +pinnace:selectableField=spec.signerName
// +pinnace:columns
// +pinnace:subresource=status,resetFields=spec;status.conditions
// +pinnace:subresource=approval,resetFields=spec;status.certificate,table=false
type CertificateSigningRequest = certificatesv1.CertificateSigningRequest

// Thousands of clients may each wait for their own CSR, while a few signers must keep up with all of them.
var _ = storagetraits.Declare[*CertificateSigningRequest](storagetraits.Traits{IndexWatchesByName: true})

// ClusterTrustBundle holds X.509 trust anchors, optionally those of one signer.
//
// kube-apiserver 1.37 stores it as v1beta1, so that 1.36 can read it after a downgrade.
//
// +pinnace:resource=clustertrustbundles
// +pinnace:scope=Cluster
// +pinnace:selectableField=spec.signerName
// +pinnace:columns
// +pinnace:decodedVersion=v1alpha1
// +pinnace:decodedVersion=v1beta1
// +pinnace:storedAs=v1beta1
type ClusterTrustBundle = certificatesv1.ClusterTrustBundle

var _ = storagetraits.Declare[*ClusterTrustBundle](storagetraits.Traits{Essential: storagetraits.ByServer})

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"net/http"

	certificatesv1 "k8s.io/api/certificates/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// directIssuer obtains a certificate by creating a CertificateIssuance. Like step-ca's client, it uses JSON.
type directIssuer struct{ csrIssuer }

func (directIssuer) encode(a nodeRequest) (request, error) {
	body, err := json.Marshal(&pkiv1alpha1.CertificateIssuance{
		APIVersion: pkiv1alpha1.GroupVersion.String(), Kind: "CertificateIssuance",
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			SignerName: certificatesv1.KubeAPIServerClientKubeletSignerName,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
			Request:    a.request,
			// The benchmark's user may approve, but must pass the same rule as with a CSR.
			RequireApprovalRule: true,
		},
	})
	return request{method: http.MethodPost, path: "/apis/" + pkiv1alpha1.GroupVersion.String() + "/certificateissuances", contentType: jsonType, body: body}, err
}

func (directIssuer) obtain(ctx context.Context, c *client, create request) ([]byte, error) {
	body, err := readWithRetry(ctx, c, create)
	if err != nil {
		return nil, err
	}
	var issuance struct {
		Status pkiv1alpha1.CertificateIssuanceStatus
	}
	err = json.Unmarshal(body, &issuance)
	return issuance.Status.Certificate, err
}

// issuancePath is one of Pinnace's two ways to issue a certificate.
type issuancePath string

const (
	viaCSR   issuancePath = "CSR"
	directly issuancePath = "CertificateIssuance"
)

// pathFor returns the path that a --csr flag selects.
func pathFor(csr bool) issuancePath {
	if csr {
		return viaCSR
	}
	return directly
}

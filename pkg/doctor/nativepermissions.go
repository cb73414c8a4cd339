// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// nativeRequirements returns the permissions that the signers with nativeRequests need in the host cluster.
func (insp *inspection) nativeRequirements(ctx context.Context) []requirement {
	// Ignore the errors, because the native-csrs check reports them.
	groups, _ := insp.groups(ctx)
	if !slices.ContainsFunc(groups, group.renamedCSRs) {
		return nil
	}
	configured, _ := insp.configuredSigners(ctx)
	if len(nativeSignerNames(configured)) == 0 {
		return nil
	}
	const (
		csrs   = "certificatesigningrequests"
		remedy = "upgrade the Helm release with the signer in signersConfig, or grant the permissions in docs/reference/signers.md"
	)
	need := func(resource, subresource, name string, verbs ...string) permission {
		return permission{group: certificatesv1.GroupName, resource: resource, subresource: subresource, name: name, verbs: verbs}
	}
	serve := requirement{
		needs:  []permission{need(csrs, "", "", "list", "watch"), need(csrs, "status", "", "update")},
		impact: "its signers with nativeRequests cannot serve the cluster's CSRs", remedy: remedy, native: true,
	}
	publish := requirement{impact: "it cannot publish the roots of its signers with nativeRequests, or rotate their CAs", remedy: remedy}
	approves := false
	for _, signer := range configured {
		if !signer.NativeRequests {
			continue
		}
		serve.needs = append(serve.needs, need("signers", "", signer.SignerName, "sign"))
		if len(signer.Approval) > 0 {
			serve.needs, approves = append(serve.needs, need("signers", "", signer.SignerName, "approve")), true
		}
		bundle := strings.NewReplacer("/*", ":"+pkiv1alpha1.WildcardSignerPath, "/", ":").Replace(signer.SignerName) + ":" + signer.Authority
		publish.needs = append(publish.needs, need("signers", "", signer.SignerName, "attest"), need("clustertrustbundles", "", bundle, "create", "patch"))
	}
	if approves {
		serve.needs = append(serve.needs, need(csrs, "approval", "", "update"))
	}
	return []requirement{serve, publish}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const csrResource = "certificatesigningrequests"

func nativePermission(resource, subresource, name string, verbs ...string) permission {
	return permission{group: certificatesv1.GroupName, resource: resource, subresource: subresource, name: name, verbs: verbs}
}

// bundlePermission returns the permission to publish a signer's roots.
func bundlePermission(signerName, authority string) permission {
	return nativePermission("clustertrustbundles", "", strings.ReplaceAll(signerName, "/", ":")+":"+authority, "create", "patch")
}

// nativeRequirements returns the permissions that the signers with nativeRequests need in the host cluster.
func (insp *inspection) nativeRequirements(configured []configuredSigner) []requirement {
	if len(nativeSignerNames(configured)) == 0 {
		return nil
	}
	remedy := insp.featureRemedy("the signer in signersConfig", "native-signers")
	serve := requirement{
		needs:  []permission{nativePermission(csrResource, "", "", "list", "watch"), nativePermission(csrResource, "status", "", "update")},
		impact: "its signers with nativeRequests cannot serve the cluster's CSRs", native: true, remedy: remedy,
	}
	approve := requirement{impact: "its approval rules do not apply to the cluster's CSRs", remedy: remedy}
	for _, signer := range configured {
		if !signer.native {
			continue
		}
		// A signer issues nothing until it has published its roots.
		published := strings.Replace(signer.name, "/*", "/"+pkiv1alpha1.WildcardSignerPath, 1)
		serve.needs = append(serve.needs,
			nativePermission("signers", "", signer.name, "sign"),
			nativePermission("signers", "", published, "attest"),
			bundlePermission(published, signer.authority))
		if signer.approves {
			approve.needs = append(approve.needs, nativePermission("signers", "", signer.name, "approve"))
		}
	}
	if len(approve.needs) > 0 {
		approve.needs = append(approve.needs, nativePermission(csrResource, "approval", "", "update"))
	}
	return []requirement{serve, approve}
}

// missingForApproval returns the first permission that Pinnace lacks to approve a signer's native CSRs, whether or not the signer
// has approval rules.
func (insp *inspection) missingForApproval(ctx context.Context, signer configuredSigner) missingPermissions {
	if insp.account == "" {
		return nil
	}
	// Ignore the error, because the permissions check has already reported it.
	missing, _ := insp.reviewAccess(ctx, []permission{
		nativePermission("signers", "", signer.name, "approve"), nativePermission(csrResource, "approval", "", "update"),
	})
	return missing[:min(1, len(missing))]
}

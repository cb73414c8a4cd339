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

// nativeRequirements returns the permissions that every signer with nativeRequests needs in the host cluster.
func (insp *inspection) nativeRequirements(ctx context.Context) []requirement {
	// Ignore the error, because the native-csrs check reports it.
	configured, _ := insp.renamedSigners(ctx)
	if len(nativeSignerNames(configured)) == 0 {
		return nil
	}
	serve := requirement{
		needs:  []permission{nativePermission(csrResource, "", "", "list", "watch"), nativePermission(csrResource, "status", "", "update")},
		impact: "its signers with nativeRequests cannot serve the cluster's CSRs", native: true,
		remedy: "upgrade the Helm release with the signer in signersConfig, or name the signer in the RBAC rules of artifacts/components/native-signers",
	}
	for _, signer := range configured {
		if !signer.native {
			continue
		}
		// A signer issues nothing until it has published its roots.
		published := strings.Replace(signer.name, "/*", "/"+pkiv1alpha1.WildcardSignerPath, 1)
		serve.needs = append(serve.needs,
			nativePermission("signers", "", signer.name, "sign"),
			nativePermission("signers", "", published, "attest"),
			nativePermission("clustertrustbundles", "", strings.ReplaceAll(published, "/", ":")+":"+signer.authority, "create", "patch"))
	}
	return []requirement{serve}
}

// missingForApproval returns the permissions that Pinnace lacks to approve a signer's native CSRs. They are no requirement, because
// only a signer with approval rules needs them.
func (insp *inspection) missingForApproval(ctx context.Context, signer configuredSigner) (missing missingPermissions) {
	if insp.account == "" {
		return missing
	}
	for _, n := range []permission{nativePermission("signers", "", signer.name, "approve"), nativePermission(csrResource, "approval", "", "update")} {
		// Ignore the error, because the permissions check has already reported it.
		_ = insp.reviewAccess(ctx, insp.account, n, &missing)
		if len(missing.objects) > 0 {
			break
		}
	}
	return missing
}

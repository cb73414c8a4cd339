// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"
	"strconv"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// configuredSigner is an entry of the signer configuration. Its name may be a wildcard.
type configuredSigner struct {
	name, authority string
	// native is true if it has nativeRequests.
	native bool
	// approves is true if it is known to have approval rules.
	approves bool
}

// renamedSigners returns the signers of a server with renamed groups. It reads them from the CertificateAuthorities, which show the
// configuration that is in effect.
func (insp *inspection) renamedSigners(ctx context.Context) (out []configuredSigner, _ error) {
	groups, err := insp.reachable(ctx)
	i := slices.IndexFunc(groups, func(g group) bool { return g.Name == pkiv1alpha1.GroupName })
	if i < 0 || !slices.ContainsFunc(groups, func(g group) bool { return g.Name == certificatesv1.GroupName && !g.native() }) {
		return nil, err
	}
	var authorities pkiv1alpha1.CertificateAuthorityList
	// Other errors are left to the storage check.
	if _, err := insp.read(ctx, "/apis/"+groups[i].servedAs.String()+"/certificateauthorities", &authorities); apierrors.IsForbidden(err) {
		return nil, err
	}
	for _, authority := range authorities.Items {
		for _, name := range authority.Status.SignerNames {
			out = append(out, configuredSigner{name: name, authority: authority.Name, native: slices.Contains(authority.Status.NativeSignerNames, name)})
		}
	}
	return out, nil
}

// findSigner returns the entry for a spec.signerName as the server does: the exact match, or else the domain's wildcard.
func findSigner(configured []configuredSigner, signerName string) (configuredSigner, bool) {
	for _, name := range certificates.CoveringSignerNames(signerName) {
		if i := slices.IndexFunc(configured, func(s configuredSigner) bool { return s.name == name }); i >= 0 {
			return configured[i], true
		}
	}
	return configuredSigner{}, false
}

// nativeSignerNames returns the quoted names of the signers that have nativeRequests.
func nativeSignerNames(configured []configuredSigner) (names []string) {
	for _, signer := range configured {
		if signer.native {
			names = append(names, strconv.Quote(signer.name))
		}
	}
	return names
}

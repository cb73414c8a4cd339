// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

var errUnknownSigner = errors.New("set --signer")

// defaultSigner returns the signer for a first certificate: the one for TLS clients or for peers if the server has it
// and the usages are exactly theirs, and otherwise DefaultSigner.
func defaultSigner(ctx context.Context, client *caclient.Client, usages []certificatesv1.KeyUsage) string {
	purposes, onlyTLS := purposesIn(usages)
	if !onlyTLS || !slices.Contains(purposes, certificatesv1.UsageClientAuth) {
		return DefaultSigner
	}
	signer := signers.ClientSignerName
	if slices.Contains(purposes, certificatesv1.UsageServerAuth) {
		signer = signers.PeerSignerName
	}
	// The caller reads the same bundles again, and reports any error then.
	if group, err := client.GroupFor(signer); err == nil && group.Serves(ctx, signer) {
		return signer
	}
	return DefaultSigner
}

// findSigner looks up the installed certificate's signer in the state file, the IssuedCertificate, and then the trust bundles.
func findSigner(ctx context.Context, client *caclient.Client, files certfiles.Set, chain []*x509.Certificate) (string, error) {
	if saved := files.State(chain[0]).SignerName; saved != "" {
		return saved, nil
	}
	// After a CA rotation, the certificate's root may no longer be in any trust bundle. Read NAME-ca.crt, which may hold both
	// that root and its successor. The successor can then be matched to a signer's trust bundle.
	stored, _ := certfiles.ReadCertificates(files.Roots())
	former := caclient.RootOf(chain, stored)
	var candidates []string
	for _, group := range client.Groups() {
		record, err := group.Record(ctx, chain[0])
		if err == nil {
			return record.Spec.SignerName, nil
		}
		if !errors.Is(err, caclient.ErrNoRecord) {
			return "", err
		}
		bundles, err := group.Bundles(ctx)
		if err != nil {
			return "", err
		}
		for _, signer := range bundles.Signers() {
			roots := bundles.Roots(signer)
			fromRetiredKey := former != nil && isOtherGeneration(former, roots) && caclient.RootOf(stored, roots) != nil
			if caclient.RootOf(chain, roots) != nil || fromRetiredKey {
				candidates = append(candidates, signer)
			}
		}
	}
	// A signer with nativeRequests has a bundle in two groups.
	slices.Sort(candidates)
	candidates = slices.Compact(candidates)
	switch {
	case len(candidates) == 0:
		return "", fmt.Errorf("%s has no record that you may read, and chains to no trust bundle: %w", files.Certificate(), errUnknownSigner)
	case len(candidates) > 1 || strings.HasSuffix(candidates[0], "/*"):
		return "", fmt.Errorf("%s may be from any of %s: %w", files.Certificate(), strings.Join(candidates, ", "), errUnknownSigner)
	}
	return candidates[0], nil
}

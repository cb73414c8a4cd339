// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// refuseForeignRoots fails if NAME-ca.crt contains anything other than the signer's root certificates. This stops the first
// request from overwriting an unrelated file, such as a shared CA bundle.
func refuseForeignRoots(files certfiles.Set, roots []*x509.Certificate) error {
	if info, err := os.Stat(files.Roots()); err != nil || info.Size() == 0 || len(roots) == 0 {
		return nil
	}
	const advice = "remove it or choose another name"
	stored, err := certfiles.ReadCertificates(files.Roots())
	if err != nil {
		return fmt.Errorf("%w\nthe signer's roots would overwrite that file: %s", err, advice)
	}
	for _, root := range stored {
		if isForeign(files, root, roots) {
			return fmt.Errorf("%s would be overwritten, but holds %s, which is not a root of the signer: %s", files.Roots(), root.Subject, advice)
		}
	}
	return nil
}

// isForeign reports whether a root certificate in NAME-ca.crt was probably added by the user, not copied from the trust bundle.
func isForeign(files certfiles.Set, root *x509.Certificate, bundle []*x509.Certificate) bool {
	return !slices.ContainsFunc(bundle, root.Equal) && !files.IsManaged(root) && !isOtherGeneration(root, bundle)
}

// isOtherGeneration reports whether a root certificate is probably an older or newer root of a server-generated CA in the bundle.
// It compares only names. For example, CN=web-ca is an older root of the same CA as CN=web-ca-2.
func isOtherGeneration(root *x509.Certificate, bundle []*x509.Certificate) bool {
	authority := strings.TrimSuffix(strings.TrimRight(root.Subject.CommonName, "-0123456789"), "-ca")
	isGenerated := func(c *x509.Certificate) bool { return keyring.IsGeneratedName(c.Subject, authority) }
	return isGenerated(root) && slices.ContainsFunc(bundle, isGenerated) &&
		!slices.ContainsFunc(bundle, func(c *x509.Certificate) bool { return c.Subject.String() == root.Subject.String() })
}

// writeRoots updates the signer's root certificates in NAME-ca.crt, and keeps any that the user added. The chain argument is the
// installed certificate chain. Its root is never treated as added by the user. It may be nil.
func (o Options) writeRoots(ctx context.Context, files certfiles.Set, chain, roots []*x509.Certificate) (bool, error) {
	if len(roots) == 0 {
		return false, nil
	}
	o.warnIfUnsaved(files.MarkManaged(ctx, roots))
	stored, _ := certfiles.ReadCertificates(files.Roots())
	content := slices.Clone(roots)
	for _, root := range stored {
		switch {
		case slices.ContainsFunc(content, root.Equal):
		case isForeign(files, root, roots) && caclient.RootOf(chain, []*x509.Certificate{root}) == nil:
			o.Report("Keeping %s in %s, although it is not in the trust bundle of signer %s", root.Subject, files.Roots(), o.Signer)
			content = append(content, root)
		default:
			o.Report("Removing %s from %s, because it is not in the trust bundle of signer %s", root.Subject, files.Roots(), o.Signer)
		}
	}
	return files.WriteRoots(content)
}

// currentRoots reads the signer's roots again after issuance, if a rotation may have happened since the known ones were read.
func (o Options) currentRoots(ctx context.Context, group *caclient.Group, got issued, known []*x509.Certificate) ([]*x509.Certificate, error) {
	if got.csr == "" && caclient.RootOf(got.chain, known) != nil {
		return known, nil
	}
	bundles, err := group.Bundles(ctx)
	roots := bundles.Roots(o.Signer)
	if isUntrusted(got.chain, roots) {
		o.Report("Warning: the certificate does not chain to the trust bundle of signer %s", o.Signer)
	}
	return roots, err
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"slices"

	"github.com/pinnace-io/pinnace/internal/caclient"
	"github.com/pinnace-io/pinnace/internal/certfiles"
)

// refuseForeignRoots fails if writing a signer's roots would destroy a file that something else maintains, such as a
// shared bundle. chain is the current certificate, if there is one.
func refuseForeignRoots(files certfiles.Set, chain, roots []*x509.Certificate) error {
	if info, err := os.Stat(files.Roots()); err != nil || info.Size() == 0 || len(roots) == 0 || files.HasState() {
		return nil
	}
	const advice = "remove it or choose another name"
	stored, err := certfiles.ReadCertificates(files.Roots())
	if err != nil {
		return fmt.Errorf("%w\nthe signer's roots would overwrite that file: %s", err, advice)
	}
	for _, root := range stored {
		if !slices.ContainsFunc(roots, root.Equal) && caclient.RootOf(chain, []*x509.Certificate{root}) == nil {
			return fmt.Errorf("%s would be overwritten, but holds %s, which is not a root of the signer: %s", files.Roots(), root.Subject, advice)
		}
	}
	return nil
}

// writeRoots replaces the roots, and names those that it removes. beforeChange may be nil.
func (o Options) writeRoots(files certfiles.Set, roots []*x509.Certificate, beforeChange func() error) (bool, error) {
	previous, _ := certfiles.ReadCertificates(files.Roots())
	changed, err := files.WriteRoots(roots, beforeChange)
	if err != nil || !changed {
		return false, err
	}
	for _, root := range previous {
		if !slices.ContainsFunc(roots, root.Equal) {
			o.Report("Removed %s from %s, because it is not in the trust bundle of signer %s", root.Subject, files.Roots(), o.Signer)
		}
	}
	return true, nil
}

// currentRoots reads the signer's roots again after issuance, because a rotation may have happened during the wait.
func (o Options) currentRoots(ctx context.Context, group *caclient.Group, chain []*x509.Certificate) ([]*x509.Certificate, error) {
	bundles, err := group.Bundles(ctx)
	roots := bundles.Roots(o.Signer)
	if isDistrusted(chain, roots) {
		o.Report("Warning: the certificate does not chain to the trust bundle of signer %s", o.Signer)
	}
	return roots, err
}

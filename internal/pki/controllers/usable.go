// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/klog/v2"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	apissigners "github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// checkUsable fails if the configuration would be invalid once a ring's keys sign. The caller holds mu.
func (s *signerLoader) checkUsable(ctx context.Context, name string, ring keyring.Ring) error {
	given := map[string]certgen.CA{}
	for _, authority := range s.catalog.All() {
		given[authority.Name] = authority.Ring.Active().CA
	}
	current, _ := s.catalog.Get(name)
	for _, key := range ring.Keys {
		old, known := current.Ring.Key(key.ID())
		isNew := !known || old.Phase != key.Phase || !old.Equal(key.CA)
		given[name] = key.CA
		if isNew && key.Source == keyring.Imported && key.Phase != keyring.Retiring {
			_, err := signing.New(klog.NewContext(ctx, logr.Discard()), s.config, s.signingOptions(given))
			if err = cmp.Or(err, checkPurposes(s.config, name, key.Chain)); err != nil {
				return fmt.Errorf("%w: %w", cacontroller.ErrUnusable, err)
			}
		}
	}
	return nil
}

// checkPurposes fails if the extended key usages in a chain would make a TLS signer refuse every request.
func checkPurposes(config *apissigners.Configuration, authority string, chain []*x509.Certificate) error {
	tlsPurposes := map[certificatesv1.KeyUsage]x509.ExtKeyUsage{
		certificatesv1.UsageServerAuth: x509.ExtKeyUsageServerAuth, certificatesv1.UsageClientAuth: x509.ExtKeyUsageClientAuth,
	}
	for _, signer := range apissigners.WithDefaults(config).Signers {
		var purposes []x509.ExtKeyUsage
		for _, usage := range signer.Usages {
			if purpose, found := tlsPurposes[usage]; found && signer.Authority == authority {
				purposes = append(purposes, purpose)
			}
		}
		for _, ca := range chain {
			allowed := func(purpose x509.ExtKeyUsage) bool { return slices.Contains(ca.ExtKeyUsage, purpose) }
			if len(purposes) > 0 && len(ca.ExtKeyUsage)+len(ca.UnknownExtKeyUsage) > 0 && !slices.ContainsFunc(purposes, allowed) {
				return fmt.Errorf("the extended key usages of %q allow none of the purposes of signer %s: %v", ca.Subject, signer.SignerName, purposes)
			}
		}
	}
	return nil
}

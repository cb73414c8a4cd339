// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

var errGrantsLogins = errors.New("the server trusts this root for client authentication, so the CA's client certificates would become logins, " +
	`also when they renew themselves, and ACME would stop issuing them; if you intend that, use "ca import --allow-logins", ` +
	"or set allowLogins for the authority in the signers file")

// checkImported checks each imported key that is new in a ring, or that starts to sign. The caller holds mu.
func (s *signerLoader) checkImported(ctx context.Context, name string, ring keyring.Ring) error {
	current, _ := s.catalog.Get(name)
	for _, key := range ring.Keys {
		old, known := current.Ring.Key(key.ID())
		isNew := !known || old.Phase != key.Phase || !old.Equal(key.CA)
		if isNew && key.Source == keyring.Imported && key.Phase != keyring.Retiring {
			if err := s.checkNewKey(ctx, s.config, s.current.Load(), current, key); err != nil {
				return fmt.Errorf("%w: %w", cacontroller.ErrUnusable, err)
			}
		}
	}
	return nil
}

// checkNewKey fails unless a key can take over from the Active key of a CA. Every key that the server did not generate passes
// it before it replaces another. others has the remaining CAs of the configuration.
func (s *signerLoader) checkNewKey(
	ctx context.Context, config *apissigners.Configuration, others *signing.Signers, authority cacontroller.Authority, key keyring.Key,
) error {
	if err := authority.CheckChain(key, s.clock().Now()); err != nil {
		return err
	}
	given := map[string]certs.CA{}
	for _, other := range config.Authorities {
		chain, signer := others.AuthorityKey(other.Name)
		given[other.Name] = certs.CA{Chain: chain, Signer: signer}
	}
	given[authority.Name] = s.programs.BindForTrial(ctx, key.CA, authority.Config.ExternalKey)
	candidate, err := signing.New(klog.NewContext(ctx, logr.Discard()), config, s.signingOptions(given))
	if err != nil {
		return err
	}
	addsLogins := candidate.GrantsLogins(key.Chain) && !candidate.GrantsLogins(authority.Ring.Active().Chain)
	allowed := key.AllowLogins || authority.Config.AllowLogins
	if addsLogins && !allowed && signsForClients(config, authority.Name) {
		return errGrantsLogins
	}
	if err := candidate.Try(authority.Name); err != nil {
		return fmt.Errorf("a trial certificate failed: %w", err)
	}
	if s.tryListeners == nil {
		return nil
	}
	return s.tryListeners(candidate, authority.Name)
}

// signsForClients reports whether a CA issues client certificates. Those of the Kubernetes signers are meant to be logins.
func signsForClients(config *apissigners.Configuration, authority string) bool {
	return slices.ContainsFunc(apissigners.WithDefaults(config).Signers, func(signer apissigners.Signer) bool {
		forClients := slices.Contains(signer.Usages, certificatesv1.UsageClientAuth) || slices.Contains(signer.Usages, certificatesv1.UsageAny)
		return signer.Authority == authority && forClients && !apissigners.IsKubernetes(signer.SignerName)
	})
}

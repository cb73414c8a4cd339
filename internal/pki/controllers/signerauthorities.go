// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/lasterror"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// The intervals between checks for changed CAs in standalone and in aggregated mode.
const (
	caPollPeriod     = 2 * time.Second
	secretPollPeriod = 10 * time.Second
)

// generatedAuthorities returns the names of the CAs that the server generates, which are those without a certificateFile.
func generatedAuthorities(config *apissigners.Configuration) (names []string) {
	for _, authority := range config.Authorities {
		if authority.CertificateFile == "" {
			names = append(names, authority.Name)
		}
	}
	return names
}

// opened is a configuration with its CAs.
type opened struct {
	losses
	signers *signing.Signers
	rings   map[string]keyring.Ring
	// stored names the CAs whose key rings are in the store.
	stored []string
	// fileCAs holds what the files of each CA contain. That can differ from its Active key.
	fileCAs map[string]certs.CA
	// rejectedFiles says why it differs, if the files have failed a check.
	rejectedFiles map[string]error
}

// open loads the signers of a configuration and the key ring of each CA. Unless readFiles is set, it reuses what the CA files
// contained before. It returns keyring.ErrConflict if a CA has changed meanwhile, which includes that it has stored a change.
func (s *signerLoader) open(ctx context.Context, config *apissigners.Configuration, readFiles bool) (o opened, err error) {
	// Prepare the CAs only if the configuration is valid, because CA names become part of file paths. If it is invalid,
	// signing.New below reports the validation errors.
	if len(apissigners.Validate(apissigners.WithDefaults(config))) == 0 {
		for _, name := range generatedAuthorities(config) {
			if err := s.store.Prepare(ctx, name); err != nil {
				return o, fmt.Errorf("authority %q: %w", name, err)
			}
		}
		if o.losses, err = s.findLosses(ctx, config); err != nil {
			return o, err
		}
	}
	options := s.signingOptions(nil)
	if !readFiles {
		options = s.signingOptions(s.fileCAs)
	}
	options.Suspended = o.suspended
	if o.signers, err = signing.New(ctx, config, options); err != nil {
		if len(signing.Validate(config)) > 0 {
			err = invalidConfigError{err}
		}
		return o, err
	}
	writes, err := s.loadRings(ctx, config, &o)
	if err != nil {
		return o, err
	}
	active, differs := map[string]certs.CA{}, false
	for _, authority := range config.Authorities {
		name, ring := authority.Name, o.rings[authority.Name]
		if o.suspended[name] != nil && authority.CertificateFile == "" {
			continue
		}
		ring.Keys = slices.Clone(ring.Keys)
		for i := range ring.Keys {
			ring.Keys[i].CA = s.programs.Bind(ctx, ring.Keys[i].CA, authority.ExternalKey)
		}
		chain, key := o.signers.AuthorityKey(name)
		o.rings[name], active[name] = ring, ring.Active().CA
		differs = differs || active[name].External() != nil || !active[name].Equal(certs.CA{Chain: chain, Signer: key})
	}
	if differs {
		options.Given = s.signingOptions(active).Given
		if o.signers, err = signing.New(klog.NewContext(ctx, logr.Discard()), config, options); err != nil {
			return o, err
		}
	}
	// Store a change only now that the configuration is known to be valid with it.
	for _, write := range writes {
		if err := write(); err != nil {
			return o, err
		}
	}
	if len(writes) > 0 {
		return o, keyring.ErrConflict
	}
	return o, s.rememberKeys(ctx, config, o)
}

func (s *signerLoader) signingOptions(given map[string]certs.CA) signing.Options {
	options := s.options
	options.Given = map[string]signing.CA{}
	for name, ca := range given {
		options.Given[name] = signing.CA{Chain: ca.Chain, Key: ca.Signer}
	}
	if local, ok := s.store.(LocalCAs); ok {
		options.Own = local.Own()
	}
	return options
}

// loadRings completes o. It returns the writes that bring the store up to date with the configuration.
func (s *signerLoader) loadRings(ctx context.Context, config *apissigners.Configuration, o *opened) (writes []func() error, _ error) {
	o.rings, o.fileCAs, o.rejectedFiles = map[string]keyring.Ring{}, map[string]certs.CA{}, map[string]error{}
	check := func(authority cacontroller.Authority, key keyring.Key) error {
		return s.checkNewKey(ctx, config, o.signers, authority, key)
	}
	for _, authority := range cacontroller.Describe(config, nil)[1:] {
		var loaded certs.CA
		loaded.Chain, loaded.Signer = o.signers.AuthorityKey(authority.Name)
		var result loadedRing
		var err error
		switch {
		case authority.FromFiles():
			o.fileCAs[authority.Name] = loaded
			result, err = s.providedRing(ctx, authority, loaded, check)
		case o.suspended[authority.Name] != nil:
			result.Ring = o.keptRings[authority.Name]
		default:
			result, err = s.generatedRing(ctx, authority, loaded)
		}
		if authority.Config.ExternalKey != nil && !s.programs.Enabled() {
			err = errors.New("externalKey needs the server's --key-program-dir")
		}
		if err != nil {
			return nil, fmt.Errorf("authority %q: %w", authority.Name, err)
		}
		o.rings[authority.Name] = result.Ring
		if result.rejected != nil {
			o.rejectedFiles[authority.Name] = result.rejected
		}
		if result.stored {
			o.stored = append(o.stored, authority.Name)
		}
		if result.write != nil {
			writes = append(writes, result.write)
		}
	}
	return writes, nil
}

// loadedRing is the key ring that a CA should have. If write is set, the store does not have it yet.
type loadedRing struct {
	keyring.Ring
	stored bool
	write  func() error
	// rejected is why the ring lacks the CA's changed files.
	rejected error
}

func (s *signerLoader) generatedRing(ctx context.Context, authority cacontroller.Authority, loaded certs.CA) (loadedRing, error) {
	ring, err := s.store.Ring(ctx, authority.Name)
	if err == nil && ring.Active().ID() != loaded.ID() {
		err = keyring.ErrConflict
	}
	return loadedRing{Ring: ring, stored: true}, err
}

func (s *signerLoader) clock() clock.PassiveClock {
	return cmp.Or[clock.PassiveClock](s.options.Clock, clock.RealClock{})
}

// externalKeys returns the keys in devices, by CA.
func (s *signerLoader) externalKeys() map[string][]certs.CA {
	keys := map[string][]certs.CA{}
	for _, authority := range s.catalog.All() {
		for _, key := range authority.Ring.Keys {
			if key.External() != nil && key.External().Device != nil {
				keys[authority.Name] = append(keys[authority.Name], key.CA)
			}
		}
	}
	return keys
}

// Refresh implements cacontroller.Store. It reloads changed CAs with the current configuration, and does not reread the
// configuration file, which may have become invalid.
func (s *signerLoader) Refresh(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed, err := s.store.Sync(ctx)
	if changed || s.stale {
		reloadErr := s.reloadCAs(ctx)
		csr.GlobalMetrics().Reloaded(reloadErr)
		err = errors.Join(err, reloadErr)
	}
	return err
}

// Update implements cacontroller.Store.
func (s *signerLoader) Update(ctx context.Context, authority string, ring keyring.Ring) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if current, _ := s.catalog.Get(authority); current.Ring.Revision != ring.Revision-1 {
		return keyring.ErrConflict
	}
	if err := s.checkImported(ctx, authority, ring); err != nil {
		return err
	}
	if err := s.store.Update(ctx, authority, ring); err != nil {
		s.stale = s.stale || !isReadOnly(err) // the write may have succeeded despite the error
		return err
	}
	return s.reloadCAs(ctx)
}

// isReadOnly reports whether a write was refused for lack of a permission, by admission, or because the Secret is immutable.
func isReadOnly(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

// recordPodLifetime lets pods start even if the CA's Secret is read-only, because no key of such a CA can be retired.
func (s *signerLoader) recordPodLifetime(ctx context.Context, authority string, lifetime time.Duration) error {
	err := cacontroller.PodLifetimes{Catalog: s.catalog, Store: s}.Record(ctx, authority, lifetime)
	if isReadOnly(err) {
		klog.FromContext(ctx).Error(err, "Cannot store the lifetime of pod certificates with the CA", "authority", authority)
	} else if err != nil {
		return fmt.Errorf("storing the lifetime of pod certificates with CA %q: %w", authority, err)
	}
	return nil
}

// reloadCAs reloads only the stored CAs, so that an invalid file of another CA cannot block a rotation. The caller
// holds mu.
func (s *signerLoader) reloadCAs(ctx context.Context) error {
	err := s.apply(ctx, s.config, s.files, false)
	s.stale = err != nil
	return err
}

// pollCAs reloads CAs that have changed in the store, for example by a rotation or a restore, until ctx is done.
func (s *signerLoader) pollCAs(ctx context.Context) {
	var logged lasterror.Tracker
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		recheckErr := s.recheckLosses(ctx)
		err := errors.Join(recheckErr, s.Refresh(ctx))
		if ctx.Err() == nil && logged.Changed(err) && err != nil {
			klog.FromContext(ctx).Error(err, "Failed to reload CAs; keeping the previous ones")
		}
	}, s.pollPeriod)
}

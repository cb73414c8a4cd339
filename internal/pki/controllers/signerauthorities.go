// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certid"
	apissigners "github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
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

// open loads the signers of a configuration and then the key ring of each CA. It returns keyring.ErrConflict if a CA
// changed between those two steps.
func (s *signerLoader) open(ctx context.Context, config *apissigners.Configuration, existingSigners *signing.Signers) (*signing.Signers, map[string]keyring.Ring, error) {
	// Prepare the CAs only if the configuration is valid, because CA names become part of file paths. If it is invalid,
	// signing.New below reports the validation errors.
	if len(apissigners.Validate(apissigners.WithDefaults(config))) == 0 {
		for _, name := range generatedAuthorities(config) {
			if err := s.store.Prepare(ctx, name); err != nil {
				return nil, nil, fmt.Errorf("authority %q: %w", name, err)
			}
		}
	}
	options := s.options
	options.Loaded = existingSigners
	if local, ok := s.store.(LocalCAs); ok {
		options.Own = local.Own()
	}
	signers, err := signing.New(ctx, config, options)
	if err != nil {
		if len(signing.Validate(config)) > 0 {
			err = invalidConfigError{err}
		}
		return nil, nil, err
	}

	rings := map[string]keyring.Ring{}
	for _, authority := range config.Authorities {
		chain, key := signers.AuthorityKey(authority.Name)
		var ring keyring.Ring
		if authority.CertificateFile != "" {
			ring, err = keyring.New(chain, key)
		} else if ring, err = s.store.Ring(ctx, authority.Name); err == nil && ring.Active().ID() != certid.Key(chain[0]) {
			err = keyring.ErrConflict
		}
		if err != nil {
			return nil, nil, fmt.Errorf("authority %q: %w", authority.Name, err)
		}
		rings[authority.Name] = ring
	}
	return signers, rings, nil
}

// Refresh implements cacontroller.Store. It reloads changed CAs with the current configuration, and does not reread the
// configuration file, which may have become invalid.
func (s *signerLoader) Refresh(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed, err := s.store.Sync(ctx)
	if changed || s.stale {
		reloadErr := s.reloadCAs(ctx)
		certificaterequests.GlobalMetrics().Reloaded(reloadErr)
		err = errors.Join(err, reloadErr)
	}
	return err
}

// Update implements cacontroller.Store.
func (s *signerLoader) Update(ctx context.Context, authority string, ring keyring.Ring) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.store.Update(ctx, authority, ring); err != nil {
		s.stale = true // the write may have succeeded despite the error
		return err
	}
	return s.reloadCAs(ctx)
}

// reloadCAs reloads only the generated CAs, so that an invalid file of another CA cannot block a rotation. The caller
// holds mu.
func (s *signerLoader) reloadCAs(ctx context.Context) error {
	err := s.apply(ctx, s.config, s.files, s.current.Load())
	s.stale = err != nil
	return err
}

// pollCAs reloads CAs that have changed in the store, for example by a rotation or a restore, until ctx is done.
func (s *signerLoader) pollCAs(ctx context.Context) {
	var logged string
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := s.Refresh(ctx); err == nil {
			logged = ""
		} else if ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			klog.FromContext(ctx).Error(err, "Failed to reload CAs; keeping the previous ones")
		}
	}, s.pollPeriod)
}

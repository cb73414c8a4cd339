// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// ApplyServing is a replacement for o.WithLoopback().ApplyToConfig that loads the serving and SNI certificates itself.
func ApplyServing(ctx context.Context, o genericoptions.SecureServingOptions, config *genericapiserver.Config) error {
	if files := o.ServerCert.CertKey; files != (genericoptions.CertKey{}) {
		provider, err := newKeyPairProvider(ctx, "serving-cert", files.CertFile, files.KeyFile)
		if err != nil {
			return fmt.Errorf("loading the serving certificate: %w", err)
		}
		o.ServerCert.CertKey, o.ServerCert.GeneratedCert = genericoptions.CertKey{}, provider
	}
	var sni []dynamiccertificates.SNICertKeyContentProvider
	for _, files := range o.SNICertKeys {
		provider, err := newKeyPairProvider(ctx, "sni-serving-cert", files.CertFile, files.KeyFile, files.Names...)
		if err != nil {
			return fmt.Errorf("loading an SNI certificate: %w", err)
		}
		sni = append(sni, provider)
	}
	o.SNICertKeys = nil
	if err := o.ApplyTo(&config.SecureServing); err != nil || config.SecureServing == nil {
		return err
	}
	if err := applyLoopback(config, time.Now); err != nil {
		return fmt.Errorf("configuring the loopback client: %w", err)
	}
	// Append, so that the loopback certificate stays first in the list and takes precedence.
	config.SecureServing.SNICerts = append(config.SecureServing.SNICerts, sni...)
	return nil
}

// keyPairProvider provides the last matching certificate and key that it read from disk. GenericAPIServer runs its reloader.
type keyPairProvider struct {
	reloader
	name     string
	sniNames []string
	current  atomic.Pointer[userfile.KeyPair]
}

func newKeyPairProvider(ctx context.Context, purpose, certFile, keyFile string, sniNames ...string) (*keyPairProvider, error) {
	p := &keyPairProvider{name: purpose + "::" + certFile + "::" + keyFile, sniNames: sniNames}
	return p, p.init(ctx, func(ctx context.Context) error {
		pair, err := userfile.ReadKeyPair(certFile, keyFile)
		if err != nil {
			return err
		}
		pair.Warnings.Log(ctx, certFile)
		p.current.Store(&pair)
		return nil
	}, certFile, keyFile)
}

func (p *keyPairProvider) Name() string       { return p.name }
func (p *keyPairProvider) SNINames() []string { return p.sniNames }

func (p *keyPairProvider) CurrentCertKeyContent() (cert, key []byte) {
	pair := p.current.Load()
	return pair.Cert, pair.Key
}

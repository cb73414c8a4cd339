// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"context"
	"crypto/x509"
	"path/filepath"
	"sync/atomic"

	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// ReloadableCA is a client CA that reloads its file when it changes, and on request.
type ReloadableCA interface {
	dynamiccertificates.CAContentProvider
	Reload(ctx context.Context) error
}

// OwnCA returns the server's own CA as a client CA. If certFile contains a chain, only the certificate that matches the key is
// trusted. Trusting the root would let every other CA under that root issue credentials. During a rotation, the CA's other keys
// are also trusted.
func OwnCA(ctx context.Context, certFile, keyFile string) (ReloadableCA, error) {
	return newCAProvider(ctx, "client-ca", func(string) ([]byte, userfile.Warnings, error) {
		pair, err := userfile.ReadKeyPair(certFile, keyFile)
		if err != nil {
			return nil, nil, err
		}
		trusted := []*x509.Certificate{pair.Leaf}
		others, err := keyring.Dir(filepath.Dir(certFile)).OtherKeys(pair.Leaf)
		for _, key := range others {
			trusted = append(trusted, key.Certificate())
		}
		return userfile.EncodeCertificates(trusted...), nil, err
	}, certFile)
}

// ClientCA is a replacement for the upstream method o.GetClientCAContentProvider. It returns nil if no CA is configured.
func ClientCA(ctx context.Context, o genericoptions.ClientCertAuthenticationOptions) (dynamiccertificates.CAContentProvider, error) {
	if o.CAContentProvider != nil || o.ClientCA == "" {
		return o.CAContentProvider, nil
	}
	return newCAProvider(ctx, "client-ca-bundle", userfile.ReadBundle, o.ClientCA)
}

// RequestHeader is a replacement for the upstream method o.ToAuthenticationRequestHeaderConfig. It returns nil if no CA is
// configured.
func RequestHeader(ctx context.Context, o genericoptions.RequestHeaderAuthenticationOptions) (*authenticatorfactory.RequestHeaderConfig, error) {
	if o.ClientCAFile == "" {
		return nil, nil
	}
	ca, err := newCAProvider(ctx, "request-header", userfile.ReadBundle, o.ClientCAFile)
	if err != nil {
		return nil, err
	}
	return &authenticatorfactory.RequestHeaderConfig{
		CAContentProvider:   ca,
		AllowedClientNames:  headerrequest.StaticStringSlice(o.AllowedNames),
		UsernameHeaders:     headerrequest.StaticStringSlice(o.UsernameHeaders),
		UIDHeaders:          headerrequest.StaticStringSlice(o.UIDHeaders),
		GroupHeaders:        headerrequest.StaticStringSlice(o.GroupHeaders),
		ExtraHeaderPrefixes: headerrequest.StaticStringSlice(o.ExtraHeaderPrefixes),
	}, nil
}

// caProvider provides the last valid content of a CA bundle. GenericAPIServer runs its reloader.
type caProvider struct {
	reloader
	current atomic.Pointer[dynamiccertificates.CAContentProvider]
}

func newCAProvider(ctx context.Context, purpose string, read func(string) ([]byte, userfile.Warnings, error), path string) (ReloadableCA, error) {
	p := &caProvider{}
	err := p.init(ctx, func(ctx context.Context) error {
		bundle, warnings, err := read(path)
		if err != nil {
			return err
		}
		warnings.Log(ctx, path)
		content, err := dynamiccertificates.NewStaticCAContent(purpose+"::"+path, bundle)
		if err == nil {
			p.current.Store(&content)
		}
		return err
	}, path)
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (p *caProvider) content() dynamiccertificates.CAContentProvider { return *p.current.Load() }

func (p *caProvider) Name() string                              { return p.content().Name() }
func (p *caProvider) CurrentCABundleContent() []byte            { return p.content().CurrentCABundleContent() }
func (p *caProvider) VerifyOptions() (x509.VerifyOptions, bool) { return p.content().VerifyOptions() }

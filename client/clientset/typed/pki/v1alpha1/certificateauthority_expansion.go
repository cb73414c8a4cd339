// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 has the typed clients of pki.pinnace.dev.
package v1alpha1

import (
	"context"
	"strconv"
	"time"

	"k8s.io/client-go/rest"
)

// CertificateAuthorityExpansion has the subresources whose requests and responses are PEM.
type CertificateAuthorityExpansion interface {
	// GetCRL returns a certificate revocation list for each key of a CA.
	GetCRL(ctx context.Context, name string) ([]byte, error)
	// CreateCSR returns a request with which another CA can certify this one, as "pinnace ca csr" does.
	CreateCSR(ctx context.Context, name string, options CSROptions) ([]byte, error)
	// Import stores the chain that was issued for that request, and returns it as it was stored.
	Import(ctx context.Context, name string, chain []byte, options ImportOptions) ([]byte, error)
}

// CSROptions correspond to the flags of "pinnace ca csr". Zero values select the defaults.
type CSROptions struct {
	// Subject has the form "CN=Issuing CA,O=Example".
	Subject string
	// KeyType is a value of the flag --key-type.
	KeyType string
	// NewKey replaces the key of an earlier request.
	NewKey bool
}

// ImportOptions correspond to the flags of "pinnace ca import". Zero values select the defaults.
type ImportOptions struct {
	// PublishFor is how long a new root is published before the CA signs under it.
	PublishFor *time.Duration
	// AllowLogins permits a chain with which the CA's certificates could log in to the API.
	AllowLogins bool
}

func (c *certificateAuthorities) GetCRL(ctx context.Context, name string) ([]byte, error) {
	return readPEM(ctx, c.GetClient().Get().Name(name).SubResource("crl"))
}

func (c *certificateAuthorities) CreateCSR(ctx context.Context, name string, options CSROptions) ([]byte, error) {
	return readPEM(ctx, c.GetClient().Post().Name(name).SubResource("csr").
		Param("subject", options.Subject).
		Param("keyType", options.KeyType).
		Param("newKey", strconv.FormatBool(options.NewKey)))
}

func (c *certificateAuthorities) Import(ctx context.Context, name string, chain []byte, options ImportOptions) ([]byte, error) {
	request := c.GetClient().Post().Name(name).SubResource("import").
		Param("allowLogins", strconv.FormatBool(options.AllowLogins)).
		SetHeader("Content-Type", "application/x-pem-file").
		Body(chain)
	if options.PublishFor != nil {
		request = request.Param("publishFor", options.PublishFor.String())
	}
	return readPEM(ctx, request)
}

func readPEM(ctx context.Context, request *rest.Request) ([]byte, error) {
	result := request.Resource("certificateauthorities").Do(ctx)
	if err := result.Error(); err != nil { // unlike Raw, Error decodes the server's message
		return nil, err
	}
	return result.Raw()
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"fmt"

	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/token/cache"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/oidc"
)

// OIDC is an issuer that is configured without a file. Unlike one in a file, it has a list of signing algorithms.
type OIDC struct {
	JWT               apiserver.JWTAuthenticator
	SigningAlgorithms []string
}

func newOIDC(ctx context.Context, config Config) (_ authenticator.Token, err error) {
	issuer := config.OIDC.JWT.Issuer
	options := oidc.Options{JWTAuthenticator: config.OIDC.JWT, SupportedSigningAlgs: config.OIDC.SigningAlgorithms, APIServerID: config.ServerID}
	if issuer.CertificateAuthority != "" {
		if options.CAContentProvider, err = dynamiccertificates.NewStaticCAContent("issuer", []byte(issuer.CertificateAuthority)); err != nil {
			return nil, err
		}
	}
	tokens, err := oidc.New(ctx, options)
	if err != nil {
		return nil, fmt.Errorf("issuer %s: %w", issuer.URL, err)
	}
	return cache.New(authenticator.WrapAudienceAgnosticToken(config.Audiences, tokens), true, jwtCacheTTL, 0), nil
}

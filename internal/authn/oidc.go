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

// OIDC is an issuer, with the signing algorithms that are accepted from it.
type OIDC struct {
	JWT               apiserver.JWTAuthenticator
	SigningAlgorithms []string
}

// start returns an authenticator that fetches the issuer's keys until ctx is done.
func (o OIDC) start(ctx context.Context, serverID string) (_ oidc.AuthenticatorTokenWithHealthCheck, err error) {
	issuer := o.JWT.Issuer
	options := oidc.Options{JWTAuthenticator: o.JWT, SupportedSigningAlgs: o.SigningAlgorithms, APIServerID: serverID}
	if issuer.CertificateAuthority != "" {
		if options.CAContentProvider, err = dynamiccertificates.NewStaticCAContent("issuer", []byte(issuer.CertificateAuthority)); err != nil {
			return nil, err
		}
	}
	tokens, err := oidc.New(ctx, options)
	if err != nil {
		return nil, fmt.Errorf("issuer %s: %w", issuer.URL, err)
	}
	return tokens, nil
}

func newOIDC(ctx context.Context, config Config) (authenticator.Token, error) {
	tokens, err := config.OIDC.start(ctx, config.ServerID)
	if err != nil {
		return nil, err
	}
	return cache.New(authenticator.WrapAudienceAgnosticToken(config.Audiences, tokens), true, jwtCacheTTL, 0), nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	"k8s.io/apiserver/pkg/authentication/group"
	"k8s.io/apiserver/pkg/authentication/request/anonymous"
	"k8s.io/apiserver/pkg/authentication/request/bearertoken"
	"k8s.io/apiserver/pkg/authentication/request/union"
	"k8s.io/apiserver/pkg/authentication/request/websocket"
	requestx509 "k8s.io/apiserver/pkg/authentication/request/x509"
	"k8s.io/apiserver/pkg/authentication/token/cache"
	"k8s.io/apiserver/pkg/authentication/token/tokenfile"
	tokenunion "k8s.io/apiserver/pkg/authentication/token/union"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// jwtCacheTTL is how long a successfully verified JWT is cached, as in kube-apiserver.
const jwtCacheTTL = 10 * time.Second

// Config selects the authentication methods. The zero value authenticates no request.
type Config struct {
	// ClientCAs verify client certificates. The common name is the user name, and the organizations are the groups, so whoever holds a
	// CA key can assume any identity. The caller is responsible for reloading the providers.
	ClientCAs []dynamiccertificates.CAContentProvider
	// FrontProxy, if set, lets an authenticating proxy assert the user in request headers. If it has no allowed names, any certificate
	// from its CA is accepted as the proxy, and New fails if that CA is also a client CA.
	FrontProxy *authenticatorfactory.RequestHeaderConfig
	// TokenFile is the path of an optional static token file in kube-apiserver's CSV format: token, user, UID and an optional quoted
	// list of groups. Run reloads it when it changes.
	TokenFile string
	// KubeTokens, for tests, does as kube-apiserver: it reads TokenFile once, with every line as a user, and caches every valid token.
	KubeTokens bool
	// BootstrapTokens, if set, authenticates Kubernetes bootstrap tokens. Its results are not cached.
	BootstrapTokens authenticator.Token
	// ServiceAccountTokens, if set, authenticates the tokens of ServiceAccounts. Its results are not cached.
	ServiceAccountTokens authenticator.Token
	// PodLogins, if set, authenticates the service accounts of another cluster.
	PodLogins *PodLogins
	// ConfigurationFile is the path of an optional AuthenticationConfiguration, which configures JWT issuers and anonymous access. Run
	// reloads it when it changes.
	ConfigurationFile string
	// OIDC, if set, is an issuer besides those of the configuration file.
	OIDC *OIDC
	// Webhook, if set, reviews the tokens that no other method accepts.
	Webhook *Webhook
	// Anonymous, if true, authenticates requests without credentials as system:anonymous. The configuration file overrides this
	// field.
	Anonymous bool
	// Audiences are this server's token audiences. A token that has none of them is rejected.
	Audiences authenticator.Audiences
	// ServerID identifies this server in metrics.
	ServerID string
}

// Authenticator authenticates requests. Call Close when it is no longer needed.
type Authenticator struct {
	authenticator.Request

	// endsWatches is true if a method can withdraw a token that is in use.
	endsWatches bool
	watchers    []*userfile.Watched
	cancel      context.CancelFunc
}

// New reads the files and builds the authenticator. It fetches the keys of JWT issuers in the background until Close, and rejects an
// issuer's tokens until it has the keys. ctx supplies the logger; its cancellation is ignored.
//
// A request without credentials is anonymous if that is enabled, and is rejected otherwise. A request with an untrusted
// certificate, or with no certificate and an unknown token, is never treated as anonymous. It is rejected, because clients need
// the 401 response to refresh their credentials.
func New(ctx context.Context, config Config) (_ *Authenticator, err error) {
	if config.FrontProxy != nil && len(config.FrontProxy.AllowedClientNames.Value()) == 0 {
		if err := checkFrontProxy(config); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			cancel()
		}
	}()
	a := &Authenticator{cancel: cancel, endsWatches: config.TokenFile != "" || config.PodLogins != nil}
	var authenticators []authenticator.Token
	if config.TokenFile != "" && config.KubeTokens {
		tokens, err := tokenfile.NewCSV(config.TokenFile)
		if err != nil {
			return nil, err
		}
		authenticators = append(authenticators, authenticator.WrapAudienceAgnosticToken(config.Audiences, tokens))
	} else if config.TokenFile != "" {
		tokens, watcher, err := newTokenFile(ctx, config.TokenFile)
		if err != nil {
			return nil, err
		}
		// Unlike kube-apiserver, do not cache static tokens. A cache would not be faster, and would keep removed tokens valid.
		authenticators = append(authenticators, authenticator.WrapAudienceAgnosticToken(config.Audiences, tokens))
		a.watchers = append(a.watchers, watcher)
	}
	if config.ServiceAccountTokens != nil {
		authenticators = append(authenticators, config.ServiceAccountTokens)
	}
	if config.BootstrapTokens != nil {
		authenticators = append(authenticators, authenticator.WrapAudienceAgnosticToken(config.Audiences, config.BootstrapTokens))
	}
	anonymousConfig := apiserver.AnonymousAuthConfig{Enabled: config.Anonymous}
	if config.ConfigurationFile != "" {
		issuers, configured, err := newIssuers(ctx, config)
		if err != nil {
			return nil, err
		}
		authenticators = append(authenticators, cache.New(issuers, true, jwtCacheTTL, 0))
		if configured != nil {
			anonymousConfig = *configured
		}
		a.watchers = append(a.watchers, issuers.watcher)
	}
	if config.OIDC != nil {
		issuer, err := newOIDC(ctx, config)
		if err != nil {
			return nil, err
		}
		authenticators = append(authenticators, issuer)
	}
	if config.Webhook != nil {
		webhook, err := newWebhook(config)
		if err != nil {
			return nil, err
		}
		authenticators = append(authenticators, webhook)
	}
	tokens, err := config.tokenAuthenticator(authenticators)
	if err != nil {
		return nil, err
	}
	a.Request = config.requestAuthenticator(tokens, anonymousConfig)
	return a, nil
}

func (c Config) tokenAuthenticator(methods []authenticator.Token) (authenticator.Token, error) {
	tokens := tokenunion.New(methods...)
	if c.KubeTokens {
		tokens = cache.New(tokens, true, jwtCacheTTL, 0)
	}
	if c.PodLogins == nil {
		return tokens, nil
	}
	pods, err := newPodTokens(*c.PodLogins)
	if err != nil {
		return nil, err
	}
	return pods.route(c.Audiences, tokens), nil
}

func (c Config) requestAuthenticator(token authenticator.Token, anonymousConfig apiserver.AnonymousAuthConfig) authenticator.Request {
	var authenticators []authenticator.Request
	if proxy := c.FrontProxy; proxy != nil {
		authenticators = append(authenticators, authenticator.WrapAudienceAgnosticRequest(c.Audiences,
			cacheProxies(headerAuthenticator(proxy, proxy.CAContentProvider.VerifyOptions), proxy)))
	}
	for _, ca := range c.ClientCAs {
		authenticators = append(authenticators, cacheUsers(requestx509.NewDynamic(ca.VerifyOptions, requestx509.CommonNameUserConversion), ca.VerifyOptions))
	}
	// Always add the token authenticators, so that an unknown token is rejected instead of being treated as anonymous.
	authenticators = append(authenticators, bearertoken.New(token), websocket.NewProtocolAuthenticator(token))
	request := group.NewAuthenticatedGroupAdder(union.New(authenticators...))
	if anonymousConfig.Enabled {
		request = union.NewFailOnError(request, anonymous.NewAuthenticator(anonymousConfig.Conditions))
	}
	return request
}

// checkFrontProxy returns an error if the front-proxy CA is also a client CA. Call it if the proxy has no allowed names.
func checkFrontProxy(config Config) error {
	proxies, err := cert.ParseCertsPEM(config.FrontProxy.CAContentProvider.CurrentCABundleContent())
	if err != nil {
		return err
	}
	var clients []*x509.Certificate
	for _, ca := range config.ClientCAs {
		found, err := cert.ParseCertsPEM(ca.CurrentCABundleContent())
		if err != nil {
			return err
		}
		clients = append(clients, found...)
	}
	for _, proxy := range proxies {
		for _, client := range clients {
			// Compare keys, because two CA certificates with the same key verify the same signatures.
			if bytes.Equal(proxy.RawSubjectPublicKeyInfo, client.RawSubjectPublicKeyInfo) {
				return errors.New("the front proxy CA is also a client CA, so any client could impersonate any user: " +
					"set --requestheader-allowed-names, or use a separate CA for the proxy")
			}
		}
	}
	return nil
}

// Run reloads the files when they change, until ctx is canceled. The last loaded configuration stays in effect afterwards.
func (a *Authenticator) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for _, watcher := range a.watchers {
		running.Go(func() { watcher.Run(ctx) })
	}
}

// Close stops fetching keys from JWT issuers. The Authenticator must not be used afterwards.
func (a *Authenticator) Close() { a.cancel() }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authn authenticates requests to a standalone server. It combines the authenticators of k8s.io/apiserver in
// kube-apiserver's order: front proxy headers, client certificate, static token, JWT, and finally anonymous.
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
	tokenunion "k8s.io/apiserver/pkg/authentication/token/union"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/pkg/follow"
)

// cacheLife is how long a token of an issuer that was good stays good unseen, as in kube-apiserver.
const cacheLife = 10 * time.Second

// Config says who is believed. The zero value believes nobody.
type Config struct {
	// ClientCAs sign certificates of clients: the common name is the user, the organizations are its groups. Who has the key of one can
	// be anybody. Whoever provides them sees to it that they follow their files.
	ClientCAs []dynamiccertificates.CAContentProvider
	// FrontProxy says in headers who it sends a request for; nil for none. Without allowed names every certificate of its authority may,
	// which is refused where that one also signs for clients.
	FrontProxy *authenticatorfactory.RequestHeaderConfig
	// TokenFile is a file of bearer tokens in kube-apiserver's format, CSV with token, user, UID, and maybe a quoted list of groups; "" for
	// none. Run reads it again when it changes.
	TokenFile string
	// ConfigurationFile has an AuthenticationConfiguration, with issuers of tokens and what anonymous requests may do; "" for none. Run
	// reads it again when it changes.
	ConfigurationFile string
	// Anonymous lets requests without credentials pass as system:anonymous. What the configuration file says of them takes precedence.
	Anonymous bool
	// Audiences are the names of this server. A token that is only for others is refused.
	Audiences authenticator.Audiences
	// ServerID tells the metrics of this server from those of others.
	ServerID string
}

// Authenticator authenticates requests. Close releases it.
type Authenticator struct {
	authenticator.Request

	followers []*follow.File
	end       context.CancelFunc
}

// New reads the files and builds the authenticator. Keys of issuers are fetched from then on, until Close: their tokens are refused
// until that has worked, and nothing else waits for it. ctx gives its logger, not its end.
//
// A request without credentials is anonymous, or refused where anonymous ones aren't wanted. One with a foreign certificate or,
// where there is no certificate, with an unknown token is refused in any case: clients renew their credentials when they are answered 401.
func New(ctx context.Context, config Config) (_ *Authenticator, err error) {
	if config.FrontProxy != nil && len(config.FrontProxy.AllowedClientNames.Value()) == 0 {
		if err := checkFrontProxy(config); err != nil {
			return nil, err
		}
	}
	ctx, end := context.WithCancel(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			end()
		}
	}()
	a := &Authenticator{end: end}
	var known []authenticator.Token
	if config.TokenFile != "" {
		tokens, follower, err := newTokenFile(ctx, config.TokenFile)
		if err != nil {
			return nil, err
		}
		// kube-apiserver keeps these in the cache as well. It would gain nothing, and let a token that was removed live on.
		known = append(known, authenticator.WrapAudienceAgnosticToken(config.Audiences, tokens))
		a.followers = append(a.followers, follower)
	}
	anonymously := apiserver.AnonymousAuthConfig{Enabled: config.Anonymous}
	if config.ConfigurationFile != "" {
		issuers, configured, err := newIssuers(ctx, config)
		if err != nil {
			return nil, err
		}
		known = append(known, cache.New(issuers, true, cacheLife, 0))
		if configured != nil {
			anonymously = *configured
		}
		a.followers = append(a.followers, issuers.follower)
	}
	a.Request = config.requests(tokenunion.New(known...), anonymously)
	return a, nil
}

// requests joins all means, in order.
func (c Config) requests(token authenticator.Token, anonymously apiserver.AnonymousAuthConfig) authenticator.Request {
	var known []authenticator.Request
	if proxy := c.FrontProxy; proxy != nil {
		known = append(known, authenticator.WrapAudienceAgnosticRequest(c.Audiences,
			rememberProxies(spokenFor(proxy, proxy.CAContentProvider.VerifyOptions), proxy)))
	}
	for _, ca := range c.ClientCAs {
		known = append(known, rememberUsers(requestx509.NewDynamic(ca.VerifyOptions, requestx509.CommonNameUserConversion), ca.VerifyOptions))
	}
	// They are there without a token to know, too: one that nobody knows is no anonymous request.
	known = append(known, bearertoken.New(token), websocket.NewProtocolAuthenticator(token))
	request := group.NewAuthenticatedGroupAdder(union.New(known...))
	if anonymously.Enabled {
		request = union.NewFailOnError(request, anonymous.NewAuthenticator(anonymously.Conditions))
	}
	return request
}

// checkFrontProxy refuses to take the word of every certificate of an authority that signs for clients as well.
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
			// By its key: another certificate for that trusts the same signatures.
			if bytes.Equal(proxy.RawSubjectPublicKeyInfo, client.RawSubjectPublicKeyInfo) {
				return errors.New("the front proxy CA is also a client CA, so any client could impersonate any user: " +
					"set --requestheader-allowed-names, or use a separate CA for the proxy")
			}
		}
	}
	return nil
}

// Run follows the files until ctx ends. What is in them holds when Run has ended.
func (a *Authenticator) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for _, follower := range a.followers {
		running.Go(func() { follower.Run(ctx) })
	}
}

// Close ends the requests to issuers. No request must come afterwards.
func (a *Authenticator) Close() { a.end() }

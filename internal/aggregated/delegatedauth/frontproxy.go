// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/klog/v2"
)

// frontProxyGuard ignores identity headers while requestheader-allowed-names is empty. k8s.io/apiserver would accept
// them from any certificate that the front proxy CA has signed.
type frontProxyGuard struct {
	authenticator.Request
	names, usernameHeaders headerrequest.StringSliceProvider
}

func (p frontProxyGuard) check() error {
	if len(p.names.Value()) > 0 {
		return nil
	}
	return errors.New("requestheader-allowed-names is empty in ConfigMap kube-system/extension-apiserver-authentication, " +
		"so any certificate signed by the front proxy CA could assert any identity: " +
		"set --requestheader-allowed-names on kube-apiserver, or --allow-any-proxy-name on this server")
}

// AuthenticateRequest implements authenticator.Request.
func (p frontProxyGuard) AuthenticateRequest(r *http.Request) (*authenticator.Response, bool, error) {
	if !p.isProxied(r) {
		return p.Request.AuthenticateRequest(r)
	}
	if err := p.check(); err != nil {
		klog.FromContext(r.Context()).Error(err, "Ignoring front proxy identity headers")
		for _, header := range p.usernameHeaders.Value() {
			r.Header.Del(header)
		}
	}
	response, ok, err := p.Request.AuthenticateRequest(r)
	if err != nil {
		// The upstream error does not list the allowed names.
		err = fmt.Errorf("%w; the allowed front proxy names are %q", err, p.names.Value())
	}
	return response, ok, err
}

// isProxied reports whether the request has both a client certificate and an identity header.
func (p frontProxyGuard) isProxied(r *http.Request) bool {
	return r.TLS != nil && len(r.TLS.PeerCertificates) > 0 &&
		slices.ContainsFunc(p.usernameHeaders.Value(), func(header string) bool { return r.Header.Get(header) != "" })
}

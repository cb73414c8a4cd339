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

// frontProxyGuard ignores identity headers while requestheader-allowed-names is empty. Without this guard, k8s.io/apiserver would
// accept those headers from any certificate that the front proxy CA has signed.
type frontProxyGuard struct {
	authenticator.Request
	names, usernameHeaders headerrequest.StringSliceProvider
}

func (g frontProxyGuard) check() error {
	if len(g.names.Value()) > 0 {
		return nil
	}
	return errors.New("requestheader-allowed-names is empty in ConfigMap kube-system/extension-apiserver-authentication, " +
		"so any certificate signed by the front proxy CA could assert any identity: " +
		"set --requestheader-allowed-names on kube-apiserver, or --allow-any-proxy-name on this server")
}

// AuthenticateRequest implements authenticator.Request.
func (g frontProxyGuard) AuthenticateRequest(r *http.Request) (*authenticator.Response, bool, error) {
	if !g.isProxied(r) {
		return g.Request.AuthenticateRequest(r)
	}
	if err := g.check(); err != nil {
		klog.FromContext(r.Context()).Error(err, "Ignoring front proxy identity headers")
		for _, header := range g.usernameHeaders.Value() {
			r.Header.Del(header)
		}
	}
	response, ok, err := g.Request.AuthenticateRequest(r)
	if err != nil {
		// Add the allowed front proxy names, because the error from k8s.io/apiserver does not list them.
		err = fmt.Errorf("%w; the allowed front proxy names are %q", err, g.names.Value())
	}
	return response, ok, err
}

func (g frontProxyGuard) isProxied(r *http.Request) bool {
	return r.TLS != nil && len(r.TLS.PeerCertificates) > 0 &&
		slices.ContainsFunc(g.usernameHeaders.Value(), func(header string) bool { return r.Header.Get(header) != "" })
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	requestx509 "k8s.io/apiserver/pkg/authentication/request/x509"
)

// Remember is the former name of [WithCertificateCache].
//
// Deprecated: Use WithCertificateCache.
func Remember(next authenticator.Request, users requestx509.VerifyOptionFunc, proxies *authenticatorfactory.RequestHeaderConfig) authenticator.Request {
	return WithCertificateCache(next, users, proxies)
}

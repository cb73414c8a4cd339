// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package delegatedauth delegates authentication and authorization to a cluster's kube-apiserver.
package delegatedauth

import (
	"context"
	"fmt"

	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/rest"
)

// Config configures delegated authentication and authorization.
type Config struct {
	// ClientConfig connects to kube-apiserver.
	ClientConfig   *rest.Config
	Authentication *genericoptions.DelegatingAuthenticationOptions
	Authorization  *genericoptions.DelegatingAuthorizationOptions
	// AllowAnyProxyName trusts every certificate from the front proxy CA if the cluster lists no allowed names.
	AllowAnyProxyName bool
}

// ApplyTo sets the authenticator and authorizer of config, and adds the cluster-trust readiness check.
func (c Config) ApplyTo(ctx context.Context, config *genericapiserver.Config) (err error) {
	if err := c.applyAuthentication(ctx, config); err != nil {
		return err
	}
	if config.Authorization.Authorizer, err = c.newAuthorizer(); err != nil {
		return fmt.Errorf("delegating authorization to %s: %w", c.ClientConfig.Host, err)
	}
	return nil
}

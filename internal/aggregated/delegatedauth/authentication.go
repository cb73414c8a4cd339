// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"context"
	"fmt"
	"net/http"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/authn"
)

const (
	// authenticationConfigMap is the ConfigMap in kube-system in which kube-apiserver publishes its CAs.
	authenticationConfigMap = "extension-apiserver-authentication"
	clientCAKey             = "client-ca-file"
	proxyCAKey              = "requestheader-client-ca-file"

	lookupTimeout = 30 * time.Second
)

func (c Config) applyAuthentication(ctx context.Context, config *genericapiserver.Config) error {
	client, err := kubernetes.NewForConfig(c.ClientConfig)
	if err != nil {
		return fmt.Errorf("--kubeconfig: %w", err)
	}
	published, err := c.readConfigMap(ctx, client)
	if err != nil {
		if !c.Authentication.TolerateInClusterLookupFailure {
			return err
		}
		klog.FromContext(ctx).Error(err, "Continuing without the cluster's authentication configuration; restart the server once it is readable")
	}
	authentication := *c.Authentication
	clientCA, err := dynamiccertificates.NewDynamicCAFromConfigMapController("client-ca", metav1.NamespaceSystem, authenticationConfigMap, clientCAKey, client)
	if err != nil {
		return err
	}
	authentication.ClientCert.CAContentProvider = clientCA
	if err := authentication.ApplyTo(&config.Authentication, config.SecureServing, nil); err != nil {
		return fmt.Errorf("delegating authentication to %s: %w", c.ClientConfig.Host, err)
	}
	config.Authentication.Authenticator = authn.WithCertificateCache(config.Authentication.Authenticator, clientCA.VerifyOptions, config.Authentication.RequestHeaderConfig)
	expected := map[string]dynamiccertificates.CAContentProvider{clientCAKey: clientCA}
	if headers := config.Authentication.RequestHeaderConfig; headers != nil {
		expected[proxyCAKey] = headers.CAContentProvider
		guard := frontProxyGuard{Request: config.Authentication.Authenticator, names: headers.AllowedClientNames, usernameHeaders: headers.UsernameHeaders}
		if !c.AllowAnyProxyName {
			if err := guard.check(); err != nil && published[proxyCAKey] != "" {
				return err
			}
			config.Authentication.Authenticator = guard
		}
	}
	config.AddReadyzChecks(caLoadedCheck(published, expected))
	return nil
}

// readConfigMap returns the data of authenticationConfigMap and logs any missing CAs. It fails if the ConfigMap is missing,
// because the server would otherwise start normally and then reject every request.
func (c Config) readConfigMap(ctx context.Context, client kubernetes.Interface) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	found, err := client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, authenticationConfigMap, metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("reading ConfigMap %s/%s from %s (the service account needs a RoleBinding to the Role "+
			"extension-apiserver-authentication-reader in that namespace): %w", metav1.NamespaceSystem, authenticationConfigMap, c.ClientConfig.Host, err)
	}
	logger := klog.FromContext(ctx)
	if found.Data[clientCAKey] == "" {
		logger.Error(nil, "The cluster has no client CA (kube-apiserver --client-ca-file); client certificates will be rejected")
	}
	if found.Data[proxyCAKey] == "" {
		logger.Error(nil, "The cluster has no front proxy CA (kube-apiserver --requestheader-client-ca-file); "+
			"proxied requests will be treated as anonymous")
	}
	return found.Data, nil
}

// caLoadedCheck fails until every CA in the ConfigMap is loaded. Until then, valid clients would be rejected.
func caLoadedCheck(published map[string]string, providers map[string]dynamiccertificates.CAContentProvider) healthz.HealthChecker {
	return healthz.NamedCheck("cluster-trust", func(*http.Request) error {
		for key, provider := range providers {
			if published[key] != "" && len(provider.CurrentCABundleContent()) == 0 {
				return fmt.Errorf("%s of the ConfigMap %s has not been loaded", key, authenticationConfigMap)
			}
		}
		return nil
	})
}

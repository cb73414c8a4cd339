// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubernetes/pkg/controlplane/controller/clusterauthenticationtrust"
)

// newTrustPublisher returns the controller of the ConfigMap from which extension API servers learn how to authenticate
// requests. Call it before the server runs, because the CAs accept no listener after that.
func (k *kinds) newTrustPublisher() *clusterauthenticationtrust.Controller {
	info := clusterauthenticationtrust.ClusterAuthenticationInfo{ClientCA: k.clientCA}
	if proxy := k.Generic.Authentication.RequestHeaderConfig; proxy != nil {
		info.RequestHeaderCA = proxy.CAContentProvider
		info.RequestHeaderAllowedNames = proxy.AllowedClientNames
		info.RequestHeaderUsernameHeaders = proxy.UsernameHeaders
		info.RequestHeaderUIDHeaders = proxy.UIDHeaders
		info.RequestHeaderGroupHeaders = proxy.GroupHeaders
		info.RequestHeaderExtraHeaderPrefixes = proxy.ExtraHeaderPrefixes
	}
	controller := clusterauthenticationtrust.NewClusterAuthenticationTrustController(info, k.client)
	k.Generic.SecureServing.ClientCA.AddListener(controller) // covers the front proxy's CA too
	return controller
}

func (k *kinds) checkTrustPublished(ctx context.Context) error {
	_, err := k.client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, "extension-apiserver-authentication", metav1.GetOptions{})
	return err
}

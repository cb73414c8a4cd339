// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllermanager

import (
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/controllers/systemnamespaces"
)

// SystemNamespacesHook returns a post-start hook that creates the system namespaces, and recreates missing ones later.
func SystemNamespacesHook(client kubernetes.Interface, factory informers.SharedInformerFactory) genericapiserver.PostStartHookFunc {
	namespaces := factory.Core().V1().Namespaces()
	synced := namespaces.Informer().HasSyncedChecker()
	return func(ctx genericapiserver.PostStartHookContext) error {
		if !cache.WaitFor(ctx, "", synced) {
			return nil // shutting down
		}
		if err := systemnamespaces.Run(ctx, client.CoreV1().Namespaces(), namespaces.Lister()); err != nil && ctx.Err() == nil {
			// Only log the error, because returning it from a post-start hook would terminate the process.
			klog.FromContext(ctx).Error(err, "Failed to create system namespaces; will retry")
		}
		return nil
	}
}

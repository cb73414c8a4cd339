// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/controller-manager/pkg/informerfactory"
	kubecontroller "k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/resourcequota"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
)

// quotaPeriod is how often quotas are recounted, and new kinds are discovered.
const quotaPeriod = 10 * time.Second

func newQuotaController(ctx context.Context, p parts) (controller, error) {
	config, err := quotainstall.NewQuotaConfigurationForControllers(generic.ListerFuncForResourceFunc(p.factory.ForResource), p.factory)
	if err != nil {
		return nil, err
	}
	otherKinds := metadatainformer.NewSharedInformerFactory(p.Metadata, 0)
	discover := p.Client.Discovery().ServerPreferredNamespacedResources
	started := make(chan struct{})
	c, err := resourcequota.NewController(ctx, &resourcequota.ControllerOptions{
		QuotaClient:               p.Client.CoreV1(),
		ResourceQuotaInformer:     p.core().ResourceQuotas(),
		ResyncPeriod:              kubecontroller.StaticResyncPeriodFunc(quotaPeriod),
		ReplenishmentResyncPeriod: kubecontroller.NoResyncPeriodFunc,
		Registry:                  generic.NewRegistry(config.Evaluators()),
		DiscoveryFunc:             discover,
		IgnoredResourcesFunc:      config.IgnoredResources,
		InformerFactory:           informerfactory.NewInformerFactory(p.factory, otherKinds),
		InformersStarted:          started,
		UpdateFilter:              quotainstall.DefaultUpdateFilter(),
	})
	if err != nil {
		return nil, err
	}
	otherKinds.Start(ctx.Done())
	return runFunc(func(ctx context.Context) {
		defer otherKinds.Shutdown()
		close(started)
		var syncing sync.WaitGroup
		syncing.Go(func() { c.Sync(ctx, discover, quotaPeriod) })
		c.Run(ctx, workers)
		syncing.Wait()
	}), nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/tools/cache"
	"k8s.io/controller-manager/pkg/informerfactory"
	kubecontroller "k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/resourcequota"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
)

const (
	// recountPeriod is kube-controller-manager's. It must be long, because a recount drops the charge for an object that
	// has been admitted but is not in the cache yet.
	recountPeriod = 5 * time.Minute
	// discoveryPeriod is how often controllers look for new kinds.
	discoveryPeriod = 10 * time.Second
)

func newQuotaController(ctx context.Context, p parts) (controller, error) {
	config, err := quotainstall.NewQuotaConfigurationForControllers(generic.ListerFuncForResourceFunc(p.factory.ForResource), p.factory)
	if err != nil {
		return nil, err
	}
	otherKinds := metadatainformer.NewSharedInformerFactory(p.Metadata, 0)
	discover := p.Client.Discovery().ServerPreferredNamespacedResources
	quotas := &quotaEvents{SharedIndexInformer: p.core().ResourceQuotas().Informer()}
	started := make(chan struct{})
	c, err := resourcequota.NewController(ctx, &resourcequota.ControllerOptions{
		QuotaClient:               p.Client.CoreV1(),
		ResourceQuotaInformer:     quotaInformer{p.core().ResourceQuotas(), quotas},
		ResyncPeriod:              kubecontroller.NoResyncPeriodFunc, // see recountPeriodically
		ReplenishmentResyncPeriod: kubecontroller.NoResyncPeriodFunc,
		Registry:                  quotaRegistry{generic.NewRegistry(config.Evaluators()), quotas},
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
		syncing.Go(func() { c.Sync(ctx, discover, discoveryPeriod) })
		syncing.Go(func() { quotas.recountPeriodically(ctx) })
		c.Run(ctx, workers)
		syncing.Wait()
	}), nil
}

// quotaRegistry has a quota counted as soon as a kind that it limits is discovered. Admission would otherwise refuse that
// kind until the next recount.
type quotaRegistry struct {
	quota.Registry
	quotas *quotaEvents
}

func (r quotaRegistry) Add(evaluator quota.Evaluator) {
	r.Registry.Add(evaluator)
	for _, object := range r.quotas.GetStore().List() {
		if limited := quota.ResourceNames(object.(*corev1.ResourceQuota).Spec.Hard); len(evaluator.MatchingResources(limited)) > 0 {
			r.quotas.handler.OnAdd(object, false)
		}
	}
}

// quotaEvents keeps the controller's event handler, which is the only way to its queue.
type quotaEvents struct {
	cache.SharedIndexInformer
	handler cache.ResourceEventHandler
}

func (e *quotaEvents) AddEventHandlerWithResyncPeriod(
	handler cache.ResourceEventHandler, period time.Duration,
) (cache.ResourceEventHandlerRegistration, error) {
	e.handler = handler
	return e.SharedIndexInformer.AddEventHandlerWithResyncPeriod(handler, period)
}

// recountPeriodically replaces the controller's timer, which also fires at startup, while a test creates its first objects.
func (e *quotaEvents) recountPeriodically(ctx context.Context) {
	_ = wait.PollUntilContextCancel(ctx, recountPeriod, false, func(context.Context) (bool, error) { // ends only with ctx
		for _, object := range e.GetStore().List() {
			e.handler.OnAdd(object, false)
		}
		return false, nil
	})
}

type quotaInformer struct {
	coreinformers.ResourceQuotaInformer
	events *quotaEvents
}

func (i quotaInformer) Informer() cache.SharedIndexInformer { return i.events }

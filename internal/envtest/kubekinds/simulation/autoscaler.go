// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"sync"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
	"k8s.io/kubernetes/pkg/controller/podautoscaler"
	"k8s.io/kubernetes/pkg/controller/podautoscaler/metrics"
	resourcemetrics "k8s.io/metrics/pkg/client/clientset/versioned/typed/metrics/v1beta1"
	custommetrics "k8s.io/metrics/pkg/client/custom_metrics"
	externalmetrics "k8s.io/metrics/pkg/client/external_metrics"
)

// These are kube-controller-manager's defaults.
const (
	autoscalerPeriod        = 15 * time.Second
	downscaleStabilization  = 5 * time.Minute
	autoscalerTolerance     = 0.1
	cpuInitializationPeriod = 5 * time.Minute
	initialReadinessDelay   = 30 * time.Second
)

// newAutoscaler returns upstream's controller. Unless a test serves metrics, it only enforces the replica limits.
func newAutoscaler(ctx context.Context, p parts) (controller, error) {
	if !p.Serves(autoscalingv2.SchemeGroupVersion.WithResource("horizontalpodautoscalers")) {
		return idle{}, nil
	}
	discovery := p.Client.Discovery()
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(discovery))
	// The scale client modifies its configuration.
	scales, scaleErr := scale.NewForConfig(rest.CopyConfig(p.Config), mapper, dynamic.LegacyAPIPathResolverFunc,
		scale.NewDiscoveryScaleKindResolver(discovery))
	resources, resourceErr := resourcemetrics.NewForConfig(p.Config)
	external, externalErr := externalmetrics.NewForConfig(p.Config)
	if err := errors.Join(scaleErr, resourceErr, externalErr); err != nil {
		return nil, err
	}
	customVersions := custommetrics.NewAvailableAPIsGetter(discovery)
	c := podautoscaler.NewHorizontalController(ctx, p.Client.CoreV1(), scales, p.Client.AutoscalingV2(), mapper,
		metrics.NewRESTMetricsClient(resources, custommetrics.NewForConfig(p.Config, mapper, customVersions), external),
		p.factory.Autoscaling().V2().HorizontalPodAutoscalers(), p.core().Pods(),
		autoscalerPeriod, downscaleStabilization, autoscalerTolerance, cpuInitializationPeriod, initialReadinessDelay)
	forgetDiscovery := func(context.Context) {
		mapper.Reset()
		customVersions.Invalidate()
	}
	return runFunc(func(ctx context.Context) {
		var running sync.WaitGroup
		running.Go(func() { wait.UntilWithContext(ctx, forgetDiscovery, discoveryPeriod) })
		c.Run(ctx, workers)
		running.Wait()
	}), nil
}

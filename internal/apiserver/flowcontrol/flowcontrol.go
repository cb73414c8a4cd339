// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package flowcontrol runs API Priority and Fairness with a built-in configuration, which is defined in policy.go. It is for
// servers that do not serve FlowSchemas and PriorityLevelConfigurations.
package flowcontrol

import (
	"context"
	"sync/atomic"
	"time"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	genericapiserver "k8s.io/apiserver/pkg/server"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/client-go/informers"
)

// Config configures API Priority and Fairness.
type Config struct {
	// MemoryUsage returns the fraction of the memory limit that is in use. It is nil if there is no limit. If it is set, every
	// LIST is treated as large, and LISTs by system:masters, which are normally exempt, are queued in their own priority level.
	MemoryUsage func() float64
}

// ApplyTo sets config.FlowControl. The number of seats is derived from the in-flight request limits in config. The server must
// run the returned hook, which waits until the flow control configuration is in effect.
func (c Config) ApplyTo(config *genericapiserver.Config) genericapiserver.PostStartHookFunc {
	memoryLimited := c.MemoryUsage != nil
	p := newPolicy(config.MaxRequestsInFlight, config.MaxMutatingRequestsInFlight, memoryLimited)
	factory := informers.NewSharedInformerFactory(nil, 0)
	addStaticInformer(factory, &flowcontrolv1.FlowSchema{}, &p.schemas)
	addStaticInformer(factory, &flowcontrolv1.PriorityLevelConfiguration{}, &p.levels)
	flowControl := &controller{
		Interface:   utilflowcontrol.New(factory, statusDiscardingClient{}, p.seats),
		informers:   factory,
		memoryUsage: c.MemoryUsage,
		queuedLists: map[string]*atomic.Int32{listsLevel: {}, adminListsLevel: {}},
	}
	config.FlowControl = flowControl
	config.StorageObjectCountTracker = conservativeTracker{config.StorageObjectCountTracker, memoryLimited}
	return flowControl.waitForPolicy
}

type controller struct {
	utilflowcontrol.Interface
	informers   informers.SharedInformerFactory
	memoryUsage func() float64
	// queuedLists counts waiting LISTs by priority level.
	queuedLists map[string]*atomic.Int32
}

func (c *controller) Run(stop <-chan struct{}) error {
	c.informers.Start(stop)
	// Wait for the informers here. Otherwise the upstream controller polls until they sync, which adds 100 ms to startup.
	c.informers.WaitForCacheSync(stop)
	return c.Interface.Run(stop)
}

func (c *controller) waitForPolicy(ctx genericapiserver.PostStartHookContext) error {
	// The poll fails only on shutdown. Ignore the error, because a failing post-start hook would crash the process.
	_ = wait.PollUntilContextCancel(ctx, 5*time.Millisecond, true, func(context.Context) (bool, error) {
		// The initial catch-all level has no queues, so GetMaxSeats returns 0 until the built-in policy is in effect.
		return c.GetMaxSeats(flowcontrolv1.PriorityLevelConfigurationNameCatchAll) > 0, nil
	})
	return nil
}

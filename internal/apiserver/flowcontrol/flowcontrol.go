// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package flowcontrol runs the API Priority and Fairness of k8s.io/apiserver with a built-in configuration, for a server
// that does not serve FlowSchemas and PriorityLevelConfigurations. policy.go holds that configuration.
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
	// MemoryUsage returns the fraction of the memory limit in use. It is nil if there is no limit. If it is set, every
	// LIST counts as large, and LISTs by system:masters, normally exempt, queue in a separate priority level.
	MemoryUsage func() float64
}

// ApplyTo sets config.FlowControl, with seats derived from the in-flight limits of config. The server must run the
// returned hook, which completes once the configuration is in effect.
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

// controller is the upstream controller with its own informers.
type controller struct {
	utilflowcontrol.Interface
	informers   informers.SharedInformerFactory
	memoryUsage func() float64
	// queuedLists counts waiting LISTs by priority level.
	queuedLists map[string]*atomic.Int32
}

// Run implements utilflowcontrol.Interface.
func (c *controller) Run(stop <-chan struct{}) error {
	c.informers.Start(stop)
	c.informers.WaitForCacheSync(stop) // upstream polls for this, which would add 100 ms to startup
	return c.Interface.Run(stop)
}

func (c *controller) waitForPolicy(ctx genericapiserver.PostStartHookContext) error {
	// The poll fails only on shutdown. Ignore the error, because a failing post-start hook would crash the process.
	_ = wait.PollUntilContextCancel(ctx, 5*time.Millisecond, true, func(context.Context) (bool, error) {
		// The limit is positive once the built-in policy applies, because the initial catch-all level has no queues.
		return c.GetMaxSeats(flowcontrolv1.PriorityLevelConfigurationNameCatchAll) > 0, nil
	})
	return nil
}

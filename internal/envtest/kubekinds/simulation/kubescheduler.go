// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"

	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/scheduler"
	schedulerconfig "k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
	"k8s.io/kubernetes/pkg/scheduler/profile"
)

// newScheduler returns kube-scheduler with its default profile, and a plugin for the simulated volumes.
func newScheduler(ctx context.Context, p parts) (controller, error) {
	config, err := latest.Default()
	if err != nil {
		return nil, err
	}
	plugins := &config.Profiles[0].Plugins.MultiPoint
	plugins.Enabled = append(plugins.Enabled, schedulerconfig.Plugin{Name: attachmentPluginName})
	// Its own informers omit finished pods, which would otherwise keep their resources.
	factory := scheduler.NewInformerFactory(p.Client, 0, nil)
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: p.Client.EventsV1()})
	s, err := scheduler.New(ctx, p.Client, factory, nil, profile.NewRecorderFactory(broadcaster), scheduler.WithProfiles(config.Profiles...),
		scheduler.WithFrameworkOutOfTreeRegistry(frameworkruntime.Registry{attachmentPluginName: newAttachmentPlugin}))
	if err != nil {
		broadcaster.Shutdown()
		return nil, err
	}
	factory.StartWithContext(ctx)
	return runFunc(func(ctx context.Context) {
		defer factory.Shutdown()
		defer broadcaster.Shutdown()
		if err := broadcaster.StartRecordingToSinkWithContext(ctx); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to record the scheduler's events")
		}
		factory.WaitForCacheSyncWithContext(ctx)
		_ = s.WaitForHandlersSync(ctx) // fails only at shutdown, and Run then releases the queue
		s.Run(ctx)
	}), nil
}

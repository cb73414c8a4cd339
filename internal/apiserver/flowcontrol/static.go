// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"time"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	flowcontrolapply "k8s.io/client-go/applyconfigurations/flowcontrol/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	flowcontrolclient "k8s.io/client-go/kubernetes/typed/flowcontrol/v1"
	"k8s.io/client-go/tools/cache"
)

// addStaticInformer registers an informer for the type of example that serves a fixed list instead of calling an API server.
func addStaticInformer(factory informers.SharedInformerFactory, example, list runtime.Object) {
	factory.InformerFor(example, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer {
		return cache.NewSharedIndexInformer(staticList{list}, example, 0, cache.Indexers{})
	})
}

// staticList is a collection that never changes.
type staticList struct{ list runtime.Object }

// List implements cache.ListerWatcher.
func (s staticList) List(metav1.ListOptions) (runtime.Object, error) {
	return s.list.DeepCopyObject(), nil
}

// Watch implements cache.ListerWatcher.
func (staticList) Watch(metav1.ListOptions) (watch.Interface, error) {
	return watch.NewProxyWatcher(make(chan watch.Event)), nil
}

// IsWatchListSemanticsUnSupported makes the reflector call List instead of waiting for initial events.
func (staticList) IsWatchListSemanticsUnSupported() bool { return true }

// statusDiscardingClient discards the flow controller's only write, which sets the Dangling condition of each FlowSchema.
type statusDiscardingClient struct {
	flowcontrolclient.FlowcontrolV1Interface
	flowcontrolclient.FlowSchemaInterface
}

// FlowSchemas implements FlowcontrolV1Interface.
func (c statusDiscardingClient) FlowSchemas() flowcontrolclient.FlowSchemaInterface { return c }

// ApplyStatus implements FlowSchemaInterface.
func (statusDiscardingClient) ApplyStatus(
	context.Context, *flowcontrolapply.FlowSchemaApplyConfiguration, metav1.ApplyOptions,
) (*flowcontrolv1.FlowSchema, error) {
	return &flowcontrolv1.FlowSchema{}, nil
}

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

// addStaticInformer registers an informer that serves a fixed list and never calls an API server. The example object determines
// the informer's type.
func addStaticInformer(factory informers.SharedInformerFactory, example, list runtime.Object) {
	factory.InformerFor(example, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer {
		return cache.NewSharedIndexInformer(staticList{list}, example, 0, cache.Indexers{})
	})
}

type staticList struct{ list runtime.Object }

func (s staticList) List(metav1.ListOptions) (runtime.Object, error) {
	return s.list.DeepCopyObject(), nil
}

func (staticList) Watch(metav1.ListOptions) (watch.Interface, error) {
	return watch.NewProxyWatcher(make(chan watch.Event)), nil
}

// IsWatchListSemanticsUnSupported makes the reflector call List instead of waiting for initial events.
func (staticList) IsWatchListSemanticsUnSupported() bool { return true }

// statusDiscardingClient ignores FlowSchema status updates. The flow controller makes no other writes: it only sets the Dangling
// condition.
type statusDiscardingClient struct {
	flowcontrolclient.FlowcontrolV1Interface
	flowcontrolclient.FlowSchemaInterface
}

func (c statusDiscardingClient) FlowSchemas() flowcontrolclient.FlowSchemaInterface { return c }

func (statusDiscardingClient) ApplyStatus(
	context.Context, *flowcontrolapply.FlowSchemaApplyConfiguration, metav1.ApplyOptions,
) (*flowcontrolv1.FlowSchema, error) {
	return &flowcontrolv1.FlowSchema{}, nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/klog/v2"
)

type objectWatch struct {
	name string
	open func(context.Context, metav1.ListOptions) (watch.Interface, error)
	// notifyOnDelete makes a deletion trigger a reconciliation. It is set for objects that the controller recreates.
	notifyOnDelete bool
}

// run signals the changed channel for each watch event until ctx is done. That includes the initial event of a new watch, because
// earlier changes may have been missed. A failed watch is retried only after resyncPeriod. That delay is acceptable, because
// Controller.Run also polls at that interval.
func (w objectWatch) run(ctx context.Context, changed chan<- struct{}) {
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		events, err := w.open(ctx, metav1.SingleObject(metav1.ObjectMeta{Name: w.name}))
		if err != nil {
			klog.FromContext(ctx).V(2).Info("Watch failed; falling back to polling", "name", w.name, "err", err)
			return
		}
		defer events.Stop()
		for event := range events.ResultChan() {
			if event.Type == watch.Deleted && !w.notifyOnDelete {
				continue
			}
			select {
			case changed <- struct{}{}:
			default: // a signal is already pending
			}
		}
	}, resyncPeriod)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcertificate

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/klog/v2"
)

// watched is an object that others may change.
type watched struct {
	name string
	open func(context.Context, metav1.ListOptions) (watch.Interface, error)
	// restored is set where a deletion is mended, too.
	restored bool
}

// run writes to changed when there may be something to mend, also when a watch begins, since nobody knows what was before. It returns
// when ctx ends. It's there for speed alone: a watch that can't be had is tried again after a period, by which Run looks anyway.
func (w watched) run(ctx context.Context, changed chan<- struct{}) {
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		events, err := w.open(ctx, metav1.SingleObject(metav1.ObjectMeta{Name: w.name}))
		if err != nil {
			klog.FromContext(ctx).V(2).Info("Watch failed; falling back to polling", "name", w.name, "err", err)
			return
		}
		defer events.Stop()
		for event := range events.ResultChan() {
			if event.Type == watch.Deleted && !w.restored {
				continue
			}
			select {
			case changed <- struct{}{}:
			default: // it is known already
			}
		}
	}, period)
}

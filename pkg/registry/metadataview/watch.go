// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package metadataview

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/watch"
)

// viewedWatch applies a view function (see New) to each event. watch.Filter is unsuitable, because its goroutine leaks if the
// reader stops while an event is in flight.
type viewedWatch struct {
	incoming watch.Interface
	view     func(watch.Event) watch.Event
	result   chan watch.Event
	end      context.CancelFunc
	stop     sync.Once
}

// newWatch wraps a watch and applies the view function to its events. It takes ownership of the wrapped watch. The watch also
// ends when ctx is done, because k8s.io/apiserver does not call Stop if it fails to start serving the watch.
func newWatch(ctx context.Context, incoming watch.Interface, view func(watch.Event) watch.Event) watch.Interface {
	ctx, end := context.WithCancel(ctx)
	w := &viewedWatch{incoming: incoming, view: view, result: make(chan watch.Event), end: end}
	go w.loop(ctx)
	return w
}

// ResultChan implements watch.Interface. The channel is closed when the incoming watch ends or Stop is called.
func (w *viewedWatch) ResultChan() <-chan watch.Event { return w.result }

// Stop ends the watch, even if an event is waiting to be read.
func (w *viewedWatch) Stop() {
	w.stop.Do(func() {
		w.end()
		w.incoming.Stop()
	})
}

func (w *viewedWatch) loop(ctx context.Context) {
	defer w.end()
	defer close(w.result)
	for {
		select {
		case <-ctx.Done():
			return
		case event, ok := <-w.incoming.ResultChan():
			if !ok {
				return
			}
			select {
			case w.result <- w.view(event):
			case <-ctx.Done():
				return
			}
		}
	}
}

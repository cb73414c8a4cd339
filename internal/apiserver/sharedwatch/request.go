// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sharedwatch

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/endpoints/responsewriter"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	cachermetrics "k8s.io/apiserver/pkg/storage/cacher/metrics"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// Request is a watch request that may be served from a shared watch. The caller of NewRequest must call Close.
type Request struct {
	resource   schema.GroupVersionResource
	format     *Format
	subscriber *subscriber
	// filter is optional. The subscribers of a group can have different ones.
	filter *requestctx.CreationFilter
	// headersWritten is true once the handler has written the headers of a successful response.
	headersWritten bool
}

// NewRequest returns a request for events of a resource.
func NewRequest(resource schema.GroupVersionResource) *Request { return &Request{resource: resource} }

// Close unsubscribes the request if it is subscribed.
func (r *Request) Close() {
	if r.subscriber != nil {
		r.subscriber.group.leave(r.subscriber)
		r.subscriber = nil
	}
}

type requestKey struct{}

// With returns a context that allows Storage to share the watch. Events are encoded in the given format. If the format is nil,
// the watch is not shared.
func (r *Request) With(ctx context.Context, format *Format) context.Context {
	if format == nil {
		return ctx
	}
	r.format = format
	return context.WithValue(ctx, requestKey{}, r)
}

func requestFrom(ctx context.Context) *Request {
	r, _ := ctx.Value(requestKey{}).(*Request)
	return r
}

// Watcher wraps a rest.Watcher. If the wrapped watcher filters or transforms the storage's events, the request falls back to an
// unshared watch.
func Watcher(inner rest.Watcher) rest.Watcher { return watcher{inner} }

type watcher struct{ rest.Watcher }

// Watch implements rest.Watcher.
func (w watcher) Watch(ctx context.Context, options *metainternalversion.ListOptions) (watch.Interface, error) {
	got, err := w.Watcher.Watch(ctx, options)
	r := requestFrom(ctx)
	if r == nil || r.subscriber == nil {
		return got, err
	}
	if _, untouched := got.(placeholderWatch); untouched && err == nil {
		return got, nil
	}
	r.Close()
	if got != nil {
		got.Stop()
	}
	return w.Watcher.Watch(context.WithValue(ctx, requestKey{}, nil), options)
}

// finalBookmarkLead is how long before a watch's deadline the final bookmark is sent. The watch cache uses the same value.
const finalBookmarkLead = 2 * time.Second

// Serve writes events until the watch ends, and returns the number of bytes written. It does nothing for an unshared watch.
func (r *Request) Serve(w http.ResponseWriter, req *http.Request) (written int) {
	if r.subscriber == nil || !r.headersWritten {
		return 0
	}
	info, _ := request.RequestInfoFrom(req.Context())
	metrics.RecordLongRunning(req, info, metrics.APIServerComponent, func() { written = r.serve(w, req) })
	return written
}

func (r *Request) serve(w http.ResponseWriter, req *http.Request) (written int) {
	// Bypass the ResponseWriter wrappers of the HTTP filters. They need only the headers, and would slow down each event.
	w = responsewriter.GetOriginal(w)
	flusher, ok := w.(http.Flusher)
	if !ok {
		return 0 // the k8s.io/apiserver watch handler also needs a Flusher, and has already sent an error
	}
	ctx, s := req.Context(), r.subscriber
	var done, due atomic.Bool
	defer s.wakeAt(s.deadline, &done)()
	if last := s.deadline.Add(-finalBookmarkLead); s.bookmarks && time.Now().Before(last) {
		defer s.wakeAt(last, &due)()
	}
	defer context.AfterFunc(ctx, func() { done.Store(true); s.wake() })()

	count := metrics.WatchEvents.WithContext(ctx).WithLabelValues(r.resource.Group, r.resource.Version, r.resource.Resource)
	sizes := metrics.WatchEventsSizes.WithContext(ctx).WithLabelValues(r.resource.Group, r.resource.Version, r.resource.Resource)
	for {
		<-s.wakeup
		if done.Load() {
			return written
		}
		batch, ok := s.group.take(s)
		if !ok {
			s.group.storage.recordTermination(ctx)
			return written
		}
		if !batch.hasMore && due.Swap(false) {
			batch.events = append(batch.events, s.group.bookmark(batch.version))
		}
		before := written
		for i, e := range batch.events {
			if done.Load() {
				return written
			}
			if !s.wants(e, batch.first+int64(i)) {
				continue
			}
			if hidden, err := r.hides(e); err != nil {
				klog.FromContext(ctx).Error(err, "Failed to filter watch event", "resource", r.resource)
				return written
			} else if hidden {
				continue
			}
			frame, err := e.frame(s.format)
			if err != nil {
				klog.FromContext(ctx).Error(err, "Failed to encode watch event", "resource", r.resource)
				return written
			}
			if _, err := w.Write(frame.data); err != nil {
				return written // the client has gone
			}
			written += len(frame.data)
			count.Inc()
			sizes.Observe(float64(frame.size))
		}
		clear(s.buffer) // let the events be garbage collected while the subscriber is idle
		if written > before {
			flusher.Flush()
		}
		if batch.done {
			return written
		}
		if batch.hasMore {
			s.group.trim(false)
			s.wake()
		}
	}
}

func (r *Request) hides(e *event) (bool, error) {
	if r.filter == nil || e.created.IsZero() {
		return false, nil
	}
	return r.filter.Hides(e.created)
}

// wakeAt starts a timer. At the given time, the timer sets the flag to true and wakes the subscriber.
func (s *subscriber) wakeAt(when time.Time, flag *atomic.Bool) (stop func() bool) {
	return time.AfterFunc(time.Until(when), func() { flag.Store(true); s.wake() }).Stop
}

// recordTermination counts and logs a watch that is terminated because its client is too slow.
func (s *Storage) recordTermination(ctx context.Context) {
	cachermetrics.TerminatedWatchersCounter.WithLabelValues(s.resource.Group, s.resource.Resource).Inc()
	klog.FromContext(ctx).V(1).Info("Terminated watch because the client is too slow", "resource", s.resource)
}

func (g *group) bookmark(version uint64) *event {
	object := g.storage.newFunc()
	// Cannot fail: every stored type has a resource version.
	_ = storage.APIObjectVersioner{}.UpdateObject(object, version)
	e := &event{Type: watch.Bookmark, version: version, object: object, groupBytes: &g.bytes}
	e.release()
	return e
}

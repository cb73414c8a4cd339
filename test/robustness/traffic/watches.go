// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// watcher behaves like an informer: it gets the initial state, resumes each watch where the last one ended, and starts over after
// 410 Gone.
//
// A roaming watcher moves to a random endpoint every few seconds. Other watchers stay connected, so that the Progress check fails
// if a watch silently stalls.
func (c *client) watcher(resource history.Resource, roaming bool) step {
	name := "events of " + string(resource)
	if roaming {
		name, c.endpoint = "events of resumed watches", anyEndpoint
	}
	count := c.require(name, 3)
	var revision int64
	return func(ctx context.Context) (err error) {
		endpoint, timeout := c.rest, 0
		if roaming {
			endpoint, timeout = c.endpoints[c.random.IntN(len(c.endpoints))], 1+c.random.IntN(3)
		}
		received := func() {
			if !roaming || revision != 0 {
				count()
			}
		}
		request := endpoint.Get().AbsPath(c.path(resource)).Param("timeoutSeconds", fmt.Sprint(timeout))
		revision, err = c.watch(ctx, request, history.Watch{Resource: resource, From: revision}, received)
		if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) || (roaming && c.random.IntN(4) == 0) {
			revision = 0
		}
		return err
	}
}

// watch records a watch stream and returns its last revision. If w.From is 0, it also records the initial events as a list.
func (c *client) watch(ctx context.Context, request *rest.Request, w history.Watch, received func()) (int64, error) {
	if w.From == 0 {
		request.Param("sendInitialEvents", "true").Param("resourceVersionMatch", "NotOlderThan")
	} else {
		request.Param("resourceVersion", fmt.Sprint(w.From))
	}
	initial := history.List{Call: c.now(), Client: c.id, Resource: w.Resource, Consistent: true}
	stream, err := request.Param("watch", "true").Param("allowWatchBookmarks", "true").MaxRetries(0).Stream(ctx)
	if err != nil {
		return w.From, err
	}
	defer stream.Close()
	defer c.record(func(h *history.History) { h.Watches = append(h.Watches, w) })
	for decoder := json.NewDecoder(stream); ; {
		var event struct {
			Type   watch.EventType
			Object json.RawMessage
		}
		if err := decoder.Decode(&event); err != nil {
			return w.End(), err
		}
		if event.Type == watch.Error {
			failure := &apierrors.StatusError{}
			c.must(json.Unmarshal(event.Object, &failure.ErrStatus))
			return w.End(), failure
		}
		switch object := c.decode(w.Resource, event.Object); {
		case w.From != 0:
			w.Events = append(w.Events, history.Event{Type: event.Type, Object: object})
			if event.Type != watch.Bookmark {
				received()
			}
		case event.Type != watch.Bookmark:
			initial.Items = append(initial.Items, object)
		case bytes.Contains(event.Object, []byte(metav1.InitialEventsAnnotationKey)):
			w.From, initial.Revision, initial.Return = object.Revision, object.Revision, c.now()
			c.record(func(h *history.History) { h.Lists = append(h.Lists, initial) })
		}
	}
}

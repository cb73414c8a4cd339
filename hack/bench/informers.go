// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// informers runs client-go informers against a session's server. They share connections, as they do behind kube-aggregator.
type informers struct {
	session     *session
	contentType string
	// firstWatchSeconds, if set, ends each informer's first watch early. An informer reconnects every 5 to 10 minutes by default.
	firstWatchSeconds int64

	connection *kubernetes.Clientset
	running    []cache.Controller
	tasks      wait.Group
	// resumed counts the watches that have started from a resource version, and updates the changes that informers have seen.
	resumed, updates atomic.Int64
}

// withInformers calls work, and then stops the informers that it has started.
func (s *session) withInformers(ctx context.Context, contentType string, work func(context.Context, *informers) error) error {
	i := &informers{session: s, contentType: contentType}
	defer i.tasks.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	return work(ctx, i)
}

// startDaemonSets starts n informers of all DaemonSets, and waits until they have synced.
func (i *informers) startDaemonSets(ctx context.Context, n int) error {
	return i.start(ctx, n, &appsv1.DaemonSet{}, func(c *kubernetes.Clientset, _ int) *cache.ListWatch {
		return cache.NewFilteredListWatchFromClient(c.AppsV1().RESTClient(), "daemonsets", metav1.NamespaceAll, i.adjust)
	})
}

func (i *informers) adjust(options *metav1.ListOptions) {
	switch {
	case options.SendInitialEvents != nil && i.firstWatchSeconds > 0:
		options.TimeoutSeconds = &i.firstWatchSeconds
	case options.SendInitialEvents == nil && options.Watch:
		i.resumed.Add(1)
	}
}

func (i *informers) start(ctx context.Context, n int, kind runtime.Object, source func(*kubernetes.Clientset, int) *cache.ListWatch) error {
	for range n {
		if len(i.running)%watchesPerConnection == 0 {
			if err := errors.Join(i.awaitSync(ctx), i.connect(ctx)); err != nil {
				return err
			}
		}
		_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
			ListerWatcher: source(i.connection, len(i.running)),
			ObjectType:    kind,
			Handler:       cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, _ any) { i.updates.Add(1) }},
		})
		i.running = append(i.running, informer)
		i.tasks.StartWithContext(ctx, informer.RunWithContext)
	}
	return i.awaitSync(ctx)
}

// connect opens the connection for the next informers. Each certificate gets its own from client-go.
func (i *informers) connect(ctx context.Context) error {
	config, err := i.session.server.user(userName)
	if err != nil {
		return err
	}
	config.ContentType = i.contentType
	config.QPS = -1
	if i.connection, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	// Concurrent first requests would each open a connection.
	_, err = i.connection.ServerVersionWithContext(ctx)
	return err
}

func (i *informers) awaitSync(ctx context.Context) error {
	for _, informer := range i.running {
		if err := poll(ctx, "the informers to sync", informer.HasSynced); err != nil {
			return err
		}
	}
	return nil
}

// awaitUpdates waits until the informers together have seen n changes.
func (i *informers) awaitUpdates(ctx context.Context, n int) error {
	return poll(ctx, "the informers to see all updates", func() bool { return i.updates.Load() >= int64(n) })
}

func poll(ctx context.Context, what string, done func() bool) error {
	err := wait.PollUntilContextCancel(ctx, 5*time.Millisecond, true, func(context.Context) (bool, error) { return done(), nil })
	if err != nil {
		return fmt.Errorf("waiting for %s: %w", what, err)
	}
	return nil
}

// annotations returns n requests that each change one of the first objects of a collection.
func (s *session) annotations(c collection, objects, n int) []request {
	changes := make([]request, n)
	for i := range changes {
		s.turns++
		changes[i] = request{method: http.MethodPatch, path: c.object(i % objects), contentType: "application/merge-patch+json",
			body: fmt.Appendf(nil, `{"metadata": {"annotations": {"turn": "%d"}}}`, s.turns)}
	}
	return changes
}

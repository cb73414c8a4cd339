// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// maxRemembered bounds the memory for the pods and controllers that have failed.
const maxRemembered = 10000

// history remembers why pods did not start. A tool that rolls back or cleans up deletes them, and often their Events too.
type history struct {
	mu sync.Mutex
	// causes is keyed by the UID of a pod, or of a controller that could not create one.
	causes map[types.UID]finding
	// creators has the controllers that have created a pod.
	creators sets.Set[types.UID]
}

// RecordHistory watches the cluster until ctx is done, so that Summary can explain the workloads that no longer exist.
func (c *Cluster) RecordHistory(ctx context.Context) error {
	client, err := c.newClient()
	if err != nil {
		return err
	}
	c.history.causes = map[types.UID]finding{}
	c.history.creators = sets.New[types.UID]()
	for resource, selector := range map[string]string{"pods": "", "events": "reason=FailedCreate"} {
		source := cache.NewFilteredListWatchFromClient(client.CoreV1().RESTClient(), resource, metav1.NamespaceAll,
			func(options *metav1.ListOptions) { options.FieldSelector = selector })
		list, err := source.ListWithContext(ctx, metav1.ListOptions{Limit: 1})
		if err != nil {
			return err
		}
		watcher, err := watchtools.NewRetryWatcherWithContext(ctx, list.(metav1.ListInterface).GetResourceVersion(), source)
		if err != nil {
			return err
		}
		go func() {
			for event := range watcher.ResultChan() {
				c.history.observe(event)
			}
		}()
	}
	return nil
}

func (h *history) observe(event watch.Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch object := event.Object.(type) {
	case *corev1.Pod:
		if owner := metav1.GetControllerOf(object); owner != nil && len(h.creators) < maxRemembered {
			h.creators.Insert(owner.UID)
		}
		if works(object) {
			delete(h.causes, object.UID)
		} else if cause := statedCause(object); cause != "" && object.DeletionTimestamp == nil {
			h.remember(object.UID, finding{object: assumptions.WorkloadOf(object), cause: cause})
		}
	case *corev1.Event:
		involved := object.InvolvedObject
		h.remember(involved.UID, finding{object: fmt.Sprintf("%s %s/%s", involved.Kind, involved.Namespace, involved.Name), cause: object.Message})
	}
}

func (h *history) remember(uid types.UID, f finding) {
	if len(h.causes) < maxRemembered {
		h.causes[uid] = f
	}
}

// explain returns one finding for each workload that had a pod which never started, unless it is among the listed ones.
func (h *history) explain(s snapshot, listed []finding) []finding {
	h.mu.Lock()
	defer h.mu.Unlock()
	causes := maps.Clone(h.causes)
	for _, pod := range s.pods.Items {
		if works(&pod) { // the watch can lag
			delete(causes, pod.UID)
		}
	}
	for _, set := range s.replicaSets.Items {
		if owner := metav1.GetControllerOf(&set); owner != nil && isListed(listed, fmt.Sprintf("%s %s/%s", owner.Kind, set.Namespace, owner.Name)) {
			delete(causes, set.UID)
		}
	}
	byObject := map[string]finding{}
	for uid, f := range causes {
		// A new namespace lacks its ServiceAccount for a moment. A quota can also refuse the later pods of a controller.
		recovered := h.creators.Has(uid) && !strings.Contains(f.cause, "exceeded quota")
		if !recovered && !isListed(listed, f.object) && f.cause > byObject[f.object].cause { // any fixed choice among the pods will do
			byObject[f.object] = f
		}
	}
	return slices.SortedFunc(maps.Values(byObject), func(a, b finding) int { return strings.Compare(a.object, b.object) })
}

func isListed(findings []finding, object string) bool {
	return slices.ContainsFunc(findings, func(f finding) bool { return f.object == object })
}

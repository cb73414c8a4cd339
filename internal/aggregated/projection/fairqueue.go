// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

// namespaceQueue orders a work queue so that namespaces take turns. A backlog in one, as behind a slow webhook, then does not delay
// the others for its whole length. The work queue serializes the calls.
type namespaceQueue struct {
	// turns lists the namespaces that have waiting names.
	turns   []string
	waiting map[string][]string
	length  int
}

var _ workqueue.Queue[cache.ObjectName] = &namespaceQueue{}

func newNamespaceQueue() *namespaceQueue { return &namespaceQueue{waiting: map[string][]string{}} }

// Touch implements workqueue.Queue.
func (*namespaceQueue) Touch(cache.ObjectName) {}

// Len implements workqueue.Queue.
func (q *namespaceQueue) Len() int { return q.length }

// Push implements workqueue.Queue.
func (q *namespaceQueue) Push(item cache.ObjectName) {
	if len(q.waiting[item.Namespace]) == 0 {
		q.turns = append(q.turns, item.Namespace)
	}
	q.waiting[item.Namespace] = append(q.waiting[item.Namespace], item.Name)
	q.length++
}

// Pop implements workqueue.Queue.
func (q *namespaceQueue) Pop() cache.ObjectName {
	namespace := q.turns[0]
	names := q.waiting[namespace]
	q.turns = q.turns[1:]
	q.length--
	if len(names) == 1 {
		delete(q.waiting, namespace)
	} else {
		q.waiting[namespace] = names[1:]
		q.turns = append(q.turns, namespace)
	}
	return cache.NewObjectName(namespace, names[0])
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// formerRetention is how long the graph remembers a former object without dependents. The watch of a dependent may lag behind.
const formerRetention = time.Minute

// formerObject is a custom object that the collector has seen, but that is not in the graph. It may still exist.
//
// Deleting a CRD deletes its objects and, a moment later, their endpoints. Their dependents must be collected all the same, so the
// graph remembers where such owners were stored.
type formerObject struct {
	*object
	since time.Time
}

// remember records a custom object that is not in the graph. The caller holds the lock.
func (g *graph) remember(o *object) {
	if o.kind.definition != nil {
		g.former[o.uid] = formerObject{o, time.Now()}
	}
}

// lastSeen returns the current or former object with the given UID, or nil.
func (g *graph) lastSeen(uid types.UID) *object {
	g.lock.Lock()
	defer g.lock.Unlock()
	if o := g.objects[uid]; o != nil {
		return o
	}
	return g.former[uid].object
}

func (g *graph) pruneFormer(now time.Time) {
	g.lock.Lock()
	defer g.lock.Unlock()
	for uid, o := range g.former {
		if len(g.dependents[uid]) == 0 && now.Sub(o.since) >= formerRetention {
			delete(g.former, uid)
		}
	}
}

// retire removes the objects of a custom kind whose definition has changed or is gone. The graph ignores later events of that kind.
func (g *graph) retire(k *kind) {
	g.lock.Lock()
	defer g.lock.Unlock()
	k.retired.Store(true)
	for uid, o := range g.objects {
		if o.kind == k {
			g.remove(uid)
		}
	}
}

// recheck enqueues the objects that may have been waiting for a change of the served kinds.
func (g *graph) recheck() {
	g.lock.Lock()
	defer g.lock.Unlock()
	for uid := range g.dependents {
		if g.objects[uid] == nil {
			g.enqueueDependents(uid)
		}
	}
	for uid, o := range g.objects {
		if o.phase == deletingDependents || o.phase == orphaning {
			g.enqueue(uid)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"fmt"
	"slices"
	"sync"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
)

type phase int

const (
	// The alive phase means that the object has no deletionTimestamp.
	alive phase = iota
	// terminating means that the object has a deletionTimestamp, but no garbage collection finalizer.
	terminating
	// deletingDependents means that the object is in foreground deletion and waits for its dependents to be deleted.
	deletingDependents
	// orphaning means that the object is being deleted and waits until its dependents no longer refer to it.
	orphaning
)

func phaseOf(m *metav1.PartialObjectMetadata) phase {
	switch {
	case m.DeletionTimestamp == nil:
		return alive
	case slices.Contains(m.Finalizers, metav1.FinalizerOrphanDependents):
		return orphaning
	case slices.Contains(m.Finalizers, metav1.FinalizerDeleteDependents):
		return deletingDependents
	}
	return terminating
}

// object is a node of the graph. It is immutable, and is replaced when the phase or the owners change.
type object struct {
	kind            *kind
	namespace, name string
	uid             types.UID
	phase           phase
	owners          []metav1.OwnerReference
	// version is a resourceVersion at which the object had this phase and these owners.
	version string
}

func newObject(k *kind, m *metav1.PartialObjectMetadata) *object {
	return &object{kind: k, namespace: m.Namespace, name: m.Name, uid: m.UID, phase: phaseOf(m), owners: m.OwnerReferences, version: m.ResourceVersion}
}

func (o *object) refersTo(owner types.UID) bool {
	return slices.ContainsFunc(o.owners, func(r metav1.OwnerReference) bool { return r.UID == owner })
}

// blocks reports whether the object has a reference to the given owner with blockOwnerDeletion set.
func (o *object) blocks(owner types.UID) bool {
	return slices.ContainsFunc(o.owners, func(r metav1.OwnerReference) bool { return r.UID == owner && ptr.Deref(r.BlockOwnerDeletion, false) })
}

func (o *object) String() string {
	if o.namespace == "" {
		return o.name
	}
	return o.namespace + "/" + o.name
}

// graph holds all watched objects and their owner references. The dependents map also has entries for owners that no watch has
// reported.
type graph struct {
	enqueue func(types.UID)

	// lock guards the fields below.
	lock       sync.Mutex
	objects    map[types.UID]*object
	dependents map[types.UID]map[types.UID]struct{}
	// unwatchedOwners holds the owners whose kind is not watched, such as Events. They are not in the objects map, so the collector
	// polls them.
	unwatchedOwners map[types.UID]*object
	former          map[types.UID]formerObject
}

func newGraph(enqueue func(types.UID)) *graph {
	return &graph{
		enqueue: enqueue, objects: map[types.UID]*object{}, dependents: map[types.UID]map[types.UID]struct{}{},
		unwatchedOwners: map[types.UID]*object{}, former: map[types.UID]formerObject{},
	}
}

func (g *graph) get(uid types.UID) *object {
	g.lock.Lock()
	defer g.lock.Unlock()
	return g.objects[uid]
}

func (g *graph) dependentsOf(uid types.UID) []*object {
	g.lock.Lock()
	defer g.lock.Unlock()
	found := make([]*object, 0, len(g.dependents[uid]))
	for dependent := range g.dependents[uid] {
		found = append(found, g.objects[dependent])
	}
	return found
}

func (g *graph) count(k *kind) int {
	g.lock.Lock()
	defer g.lock.Unlock()
	n := 0
	for _, o := range g.objects {
		if o.kind == k {
			n++
		}
	}
	return n
}

func (g *graph) blocked(owner types.UID) bool {
	g.lock.Lock()
	defer g.lock.Unlock()
	for dependent := range g.dependents[owner] {
		if g.objects[dependent].blocks(owner) {
			return true
		}
	}
	return false
}

// hasLiveOwners reports whether the graph shows that o is not garbage. That is the case if every owner of o is present, matches
// its owner reference, and is not being deleted in the foreground.
func (g *graph) hasLiveOwners(o *object) bool {
	g.lock.Lock()
	defer g.lock.Unlock()
	return !slices.ContainsFunc(o.owners, func(reference metav1.OwnerReference) bool {
		owner := g.objects[reference.UID]
		return owner == nil || owner.phase == deletingDependents || owner.name != reference.Name || owner.kind.Kind != reference.Kind ||
			owner.kind.GroupVersion().String() != reference.APIVersion || (owner.kind.namespaced && owner.namespace != o.namespace)
	})
}

// inBlockingCycle reports whether o is in a cycle of objects that block each other's foreground deletion. The cycle is detected
// only when its last member enters foreground deletion. That is sufficient, because the collector then processes that member and
// breaks the cycle.
func (g *graph) inBlockingCycle(o *object) bool {
	g.lock.Lock()
	defer g.lock.Unlock()
	seen := map[types.UID]bool{}
	for next := []*object{o}; len(next) > 0; next = next[1:] {
		for _, reference := range next[0].owners {
			owner := g.objects[reference.UID]
			if owner == nil || owner.phase != deletingDependents || seen[owner.uid] || !next[0].blocks(owner.uid) {
				continue
			}
			if owner.uid == o.uid {
				return true
			}
			seen[owner.uid] = true
			next = append(next, owner)
		}
	}
	return false
}

// pollOwner starts polling an owner that is not in the graph, because no watch would report its deletion.
func (g *graph) pollOwner(owner *object) {
	g.lock.Lock()
	defer g.lock.Unlock()
	if polled := g.unwatchedOwners[owner.uid]; g.objects[owner.uid] == nil && (polled == nil || polled.kind.retired.Load()) {
		g.unwatchedOwners[owner.uid] = owner
		g.remember(owner)
		g.enqueue(owner.uid)
	}
}

// unwatchedOwner returns the polled owner with the given UID. If that owner is now in the graph or has no dependents left, it
// removes the owner from unwatchedOwners and returns nil.
func (g *graph) unwatchedOwner(uid types.UID) *object {
	g.lock.Lock()
	defer g.lock.Unlock()
	if g.objects[uid] != nil || len(g.dependents[uid]) == 0 {
		delete(g.unwatchedOwners, uid)
	}
	return g.unwatchedOwners[uid]
}

func (g *graph) unwatchedOwnerGone(uid types.UID) {
	g.lock.Lock()
	defer g.lock.Unlock()
	delete(g.unwatchedOwners, uid)
	g.enqueueDependents(uid)
}

// put adds or replaces an object, and enqueues the objects that the change affects. The caller holds the lock.
func (g *graph) put(updated *object) {
	if updated.kind.retired.Load() {
		return
	}
	before := g.objects[updated.uid]
	if before != nil && before.phase == updated.phase && apiequality.Semantic.DeepEqual(before.owners, updated.owners) {
		return
	}
	g.objects[updated.uid] = updated
	delete(g.unwatchedOwners, updated.uid)
	delete(g.former, updated.uid)
	if before != nil {
		g.unlink(before)
	}
	for _, owner := range updated.owners {
		if g.dependents[owner.UID] == nil {
			g.dependents[owner.UID] = map[types.UID]struct{}{}
		}
		g.dependents[owner.UID][updated.uid] = struct{}{}
	}
	if len(updated.owners) > 0 || updated.phase == deletingDependents || updated.phase == orphaning {
		g.enqueue(updated.uid)
	}
	if updated.phase == deletingDependents && (before == nil || before.phase != deletingDependents) {
		g.enqueueDependents(updated.uid)
	}
}

// remove deletes an object and enqueues its dependents. The caller holds the lock.
func (g *graph) remove(uid types.UID) {
	if before := g.objects[uid]; before != nil {
		delete(g.objects, uid)
		g.remember(before)
		g.unlink(before)
		g.enqueueDependents(uid)
	}
}

// unlink removes an object's owner references from the graph. It enqueues each owner whose foreground deletion the object may
// have blocked.
func (g *graph) unlink(before *object) {
	for _, owner := range before.owners {
		delete(g.dependents[owner.UID], before.uid)
		if len(g.dependents[owner.UID]) == 0 {
			delete(g.dependents, owner.UID)
		}
		if known := g.objects[owner.UID]; known != nil && known.phase == deletingDependents {
			g.enqueue(owner.UID)
		}
	}
}

func (g *graph) enqueueDependents(uid types.UID) {
	for dependent := range g.dependents[uid] {
		g.enqueue(dependent)
	}
}

// source is a reflector store that feeds the objects of one kind into the graph.
type source struct {
	graph *graph
	kind  *kind
	// The listed channel is closed after the first complete list.
	listed    chan struct{}
	reflector *cache.Reflector
	// stop ends the watch of a custom kind.
	stop func()
}

var _ cache.TransformingStore = &source{}

// Transformer drops the metadata that the graph does not need, to save memory during a list.
func (s *source) Transformer() cache.TransformFunc {
	return func(item any) (any, error) {
		if m, ok := item.(*metav1.PartialObjectMetadata); ok {
			m.ManagedFields, m.Annotations, m.Labels = nil, nil, nil
		}
		return item, nil
	}
}

func (s *source) Add(item any) error { return s.Update(item) }

func (s *source) Update(item any) error {
	o, err := s.object(item)
	if err != nil {
		return err
	}
	s.graph.lock.Lock()
	defer s.graph.lock.Unlock()
	s.graph.put(o)
	return nil
}

func (s *source) Delete(item any) error {
	o, err := s.object(item)
	if err != nil {
		return err
	}
	s.graph.lock.Lock()
	defer s.graph.lock.Unlock()
	s.graph.remove(o.uid)
	return nil
}

// Replace implements cache.ReflectorStore. It also removes the objects that were deleted while the watch was down.
func (s *source) Replace(items []any, _ string) error {
	present := make(map[types.UID]bool, len(items))
	s.graph.lock.Lock()
	defer s.graph.lock.Unlock()
	for _, item := range items {
		o, err := s.object(item)
		if err != nil {
			return err
		}
		present[o.uid] = true
		s.graph.put(o)
	}
	for uid, known := range s.graph.objects {
		if known.kind == s.kind && !present[uid] {
			s.graph.remove(uid)
		}
	}
	// An owner may have been created and deleted while the watch was down, so recheck the dependents of every owner that is not
	// in the graph.
	for owner := range s.graph.dependents {
		if s.graph.objects[owner] == nil {
			s.graph.enqueueDependents(owner)
		}
	}
	select {
	case <-s.listed:
	default:
		close(s.listed)
	}
	return nil
}

func (s *source) Resync() error { return nil }

func (s *source) object(item any) (*object, error) {
	m, ok := item.(*metav1.PartialObjectMetadata)
	if !ok {
		return nil, fmt.Errorf("expected PartialObjectMetadata, got %T", item)
	}
	return newObject(s.kind, m), nil
}

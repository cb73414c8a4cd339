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
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
)

// phase is how far an object's deletion is.
type phase int

const (
	// alive is not deleted.
	alive phase = iota
	// leaving is deleted, and waits for others than the collector.
	leaving
	// awaiting is deleted, and waits for its dependents.
	awaiting
	// orphaning is deleted, and waits until its dependents have lost it as their owner.
	orphaning
)

func phaseOf(m *metav1.PartialObjectMetadata) phase {
	switch {
	case m.DeletionTimestamp == nil:
		return alive
	case slices.Contains(m.Finalizers, metav1.FinalizerOrphanDependents):
		return orphaning
	case slices.Contains(m.Finalizers, metav1.FinalizerDeleteDependents):
		return awaiting
	}
	return leaving
}

// object is what the graph knows of an object. It never changes: another one takes its place.
type object struct {
	kind            *kind
	namespace, name string
	uid             types.UID
	phase           phase
	owners          []metav1.OwnerReference
	// version is from when phase and owners became what they are, or later.
	version string
}

func newObject(k *kind, m *metav1.PartialObjectMetadata) *object {
	return &object{kind: k, namespace: m.Namespace, name: m.Name, uid: m.UID, phase: phaseOf(m), owners: m.OwnerReferences, version: m.ResourceVersion}
}

// refersTo tells whether an object has a certain owner.
func (o *object) refersTo(owner types.UID) bool {
	return slices.ContainsFunc(o.owners, func(r metav1.OwnerReference) bool { return r.UID == owner })
}

// blocks tells whether an owner that is deleted in the foreground waits for the object.
func (o *object) blocks(owner types.UID) bool {
	return slices.ContainsFunc(o.owners, func(r metav1.OwnerReference) bool { return r.UID == owner && ptr.Deref(r.BlockOwnerDeletion, false) })
}

// String implements fmt.Stringer.
func (o *object) String() string {
	if o.namespace == "" {
		return o.name
	}
	return o.namespace + "/" + o.name
}

// graph knows all objects, and who refers to whom. There is an entry in dependents for owners that nobody has seen, too.
type graph struct {
	// look is called with each object that something may have to be done about.
	look func(types.UID)

	// lock guards the rest.
	lock       sync.Mutex
	objects    map[types.UID]*object
	dependents map[types.UID]map[types.UID]struct{}
	// strangers are owners of kinds that aren't watched, such as Events. They are asked after now and then.
	strangers map[types.UID]*object
}

func newGraph(look func(types.UID)) *graph {
	return &graph{look: look, objects: map[types.UID]*object{}, dependents: map[types.UID]map[types.UID]struct{}{}, strangers: map[types.UID]*object{}}
}

// get returns nil for an object that isn't there.
func (g *graph) get(uid types.UID) *object {
	g.lock.Lock()
	defer g.lock.Unlock()
	return g.objects[uid]
}

// dependentsOf returns the objects that refer to an owner.
func (g *graph) dependentsOf(uid types.UID) []*object {
	g.lock.Lock()
	defer g.lock.Unlock()
	found := make([]*object, 0, len(g.dependents[uid]))
	for dependent := range g.dependents[uid] {
		found = append(found, g.objects[dependent])
	}
	return found
}

// count returns how many objects there are of a kind.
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

// blocked tells whether an owner that is deleted in the foreground has to wait.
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

// owned tells whether an object needs no closer look: each of its owners is there as it is referred to, and doesn't wait for it.
func (g *graph) owned(o *object) bool {
	g.lock.Lock()
	defer g.lock.Unlock()
	return !slices.ContainsFunc(o.owners, func(reference metav1.OwnerReference) bool {
		owner := g.objects[reference.UID]
		return owner == nil || owner.phase == awaiting || owner.name != reference.Name || owner.kind.Kind != reference.Kind ||
			owner.kind.GroupVersion().String() != reference.APIVersion || owner.kind.namespaced && owner.namespace != o.namespace
	})
}

// circular tells whether an object waits for itself, by way of others that wait. Only the last of them to be deleted has to find out.
func (g *graph) circular(o *object) bool {
	g.lock.Lock()
	defer g.lock.Unlock()
	seen := map[types.UID]bool{}
	for next := []*object{o}; len(next) > 0; next = next[1:] {
		for _, reference := range next[0].owners {
			owner := g.objects[reference.UID]
			if owner == nil || owner.phase != awaiting || seen[owner.uid] || !next[0].blocks(owner.uid) {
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

// follow has an owner asked after that isn't in the graph: nobody would tell when it goes.
func (g *graph) follow(owner *object) {
	g.lock.Lock()
	defer g.lock.Unlock()
	if g.objects[owner.uid] == nil && g.strangers[owner.uid] == nil {
		g.strangers[owner.uid] = owner
		g.look(owner.uid)
	}
}

// stranger returns an owner that is to be asked after, or nil when it's in the graph now or nobody refers to it any more.
func (g *graph) stranger(uid types.UID) *object {
	g.lock.Lock()
	defer g.lock.Unlock()
	if g.objects[uid] != nil || len(g.dependents[uid]) == 0 {
		delete(g.strangers, uid)
	}
	return g.strangers[uid]
}

// lose takes in that an owner is gone which was asked after.
func (g *graph) lose(uid types.UID) {
	g.lock.Lock()
	defer g.lock.Unlock()
	delete(g.strangers, uid)
	g.lookAtDependents(uid)
}

// put takes in what is known of an object now.
func (g *graph) put(now *object) {
	before := g.objects[now.uid]
	if before != nil && before.phase == now.phase && apiequality.Semantic.DeepEqual(before.owners, now.owners) {
		return
	}
	g.objects[now.uid] = now
	delete(g.strangers, now.uid)
	if before != nil {
		g.unlink(before)
	}
	for _, owner := range now.owners {
		if g.dependents[owner.UID] == nil {
			g.dependents[owner.UID] = map[types.UID]struct{}{}
		}
		g.dependents[owner.UID][now.uid] = struct{}{}
	}
	if len(now.owners) > 0 || now.phase == awaiting || now.phase == orphaning {
		g.look(now.uid)
	}
	if now.phase == awaiting && (before == nil || before.phase != awaiting) {
		g.lookAtDependents(now.uid)
	}
}

// remove takes in that an object is gone.
func (g *graph) remove(uid types.UID) {
	if before := g.objects[uid]; before != nil {
		delete(g.objects, uid)
		g.unlink(before)
		g.lookAtDependents(uid)
	}
}

// unlink forgets an object's references. An owner that has waited for the object may be free now.
func (g *graph) unlink(before *object) {
	for _, owner := range before.owners {
		delete(g.dependents[owner.UID], before.uid)
		if len(g.dependents[owner.UID]) == 0 {
			delete(g.dependents, owner.UID)
		}
		if known := g.objects[owner.UID]; known != nil && known.phase == awaiting {
			g.look(owner.UID)
		}
	}
}

func (g *graph) lookAtDependents(uid types.UID) {
	for dependent := range g.dependents[uid] {
		g.look(dependent)
	}
}

// source fills the graph with the objects of one kind. It is what a reflector takes for a store.
type source struct {
	graph *graph
	kind  *kind
	// listed is closed when the graph has all of them for the first time.
	listed chan struct{}
	// reflector knows how far the graph is.
	reflector *cache.Reflector
}

// upTo tells whether the graph knows all that has become of the kind until a version of any object.
func (s *source) upTo(version string) bool {
	order, err := resourceversion.CompareResourceVersion(s.reflector.LastSyncResourceVersion(), version)
	return err == nil && order >= 0
}

var _ cache.TransformingStore = &source{}

// Transformer keeps what the graph doesn't need out of a list while that is read.
func (s *source) Transformer() cache.TransformFunc {
	return func(item any) (any, error) {
		if m, ok := item.(*metav1.PartialObjectMetadata); ok {
			m.ManagedFields, m.Annotations, m.Labels = nil, nil, nil
		}
		return item, nil
	}
}

// Add implements cache.ReflectorStore.
func (s *source) Add(item any) error { return s.Update(item) }

// Update implements cache.ReflectorStore.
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

// Delete implements cache.ReflectorStore.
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

// Replace implements cache.ReflectorStore. It finds out what has gone while nobody was watching.
func (s *source) Replace(items []any, _ string) error {
	there := make(map[types.UID]bool, len(items))
	s.graph.lock.Lock()
	defer s.graph.lock.Unlock()
	for _, item := range items {
		o, err := s.object(item)
		if err != nil {
			return err
		}
		there[o.uid] = true
		s.graph.put(o)
	}
	for uid, known := range s.graph.objects {
		if known.kind == s.kind && !there[uid] {
			s.graph.remove(uid)
		}
	}
	// An owner may have come and gone since. Only its dependents know of it.
	for owner := range s.graph.dependents {
		if s.graph.objects[owner] == nil {
			s.graph.lookAtDependents(owner)
		}
	}
	select {
	case <-s.listed:
	default:
		close(s.listed)
	}
	return nil
}

// Resync implements cache.ReflectorStore.
func (s *source) Resync() error { return nil }

func (s *source) object(item any) (*object, error) {
	m, ok := item.(*metav1.PartialObjectMetadata)
	if !ok {
		return nil, fmt.Errorf("expected PartialObjectMetadata, got %T", item)
	}
	return newObject(s.kind, m), nil
}

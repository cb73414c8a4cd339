// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	appsinformers "k8s.io/client-go/informers/apps/v1"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// A stale DaemonSet looks like one that was restored from a backup. So the controller always reads a source from etcd, and takes a
// copy from its informer only for routine work, in which the precondition of a write catches a stale one.

// versions holds the resource versions of a source and its copy at the end of a sync that left both up to date.
type versions struct{ source, native string }

// watched holds the leader's informers.
type watched struct {
	// sources has only names and versions.
	sources cache.Store
	// natives has an informer for each watched namespace.
	natives map[string]cache.SharedIndexInformer
	held    *heldCopies
}

// watchObjects adds the informers to the queue.
func (c *controller) watchObjects() {
	sources := metadatainformer.NewFilteredMetadataInformer(c.sources.metadata, c.sources.resource, metav1.NamespaceAll, resyncPeriod, nil, nil).Informer()
	c.watched = watched{
		sources: sources.GetStore(), natives: map[string]cache.SharedIndexInformer{}, held: newHeldCopies(memory.CacheSize(maxHeldBytes)),
	}
	c.watch(sources, c.sourceChanged)
	for _, namespace := range c.namespaces.toWatch() {
		c.watched.natives[namespace] = appsinformers.NewDaemonSetInformer(c.host, namespace, resyncPeriod, nil)
		c.watch(c.watched.natives[namespace], c.nativeChanged)
	}
}

// watch calls onChange for each added, updated or deleted object.
func (c *controller) watch(informer cache.SharedIndexInformer, onChange func(metav1.Object)) {
	handle := func(obj any) {
		if tombstone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
			obj = tombstone.Obj
		}
		if object, ok := obj.(metav1.Object); ok {
			onChange(object)
		}
	}
	update := func(old, obj any) {
		// After a resync, a broken watch or a restore, the next sync trusts no informer.
		if object := obj.(metav1.Object); !isNewer(object.GetResourceVersion(), old.(metav1.Object).GetResourceVersion()) {
			c.lastSyncs.Delete(cache.MetaObjectToName(object))
		}
		handle(obj)
	}
	// Ignore the errors. These two calls can fail only after the informer has started, and it has not started yet.
	_ = informer.SetTransform(c.watched.held.reduce)
	_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: handle, UpdateFunc: update, DeleteFunc: handle})
	c.queue.informers = append(c.queue.informers, informer)
}

// isNewer is also true for versions that cannot be compared.
func isNewer(version, than string) bool {
	order, err := resourceversion.CompareResourceVersion(version, than)
	return err != nil || order > 0
}

// native returns the informer's DaemonSet, which must not be modified, or nil. listed is false until the informer has all of them.
func (w watched) native(name cache.ObjectName) (_ *appsv1.DaemonSet, listed bool) {
	informer := w.natives[name.Namespace]
	if informer == nil {
		informer = w.natives[metav1.NamespaceAll]
	}
	if informer == nil {
		return nil, false
	}
	listed = informer.HasSynced()
	obj, _, _ := informer.GetStore().GetByKey(name.String()) // an informer's store returns no error
	native, _ := obj.(*appsv1.DaemonSet)
	return native, listed
}

// source returns the informer's source, or nil.
func (w watched) source(name cache.ObjectName) *metav1.PartialObjectMetadata {
	obj, _, _ := w.sources.GetByKey(name.String())
	source, _ := obj.(*metav1.PartialObjectMetadata)
	return source
}

// hasNews is false if the informers have seen nothing that the last sync has not, which is so after its own writes.
func (w watched) hasNews(name cache.ObjectName, last versions) bool {
	native, _ := w.native(name)
	if native == nil || isNewer(native.ResourceVersion, last.native) {
		return true
	}
	source := w.source(name)
	return source == nil || isNewer(source.ResourceVersion, last.source)
}

// copyReader returns the reader for a sync of a source with a valid record. last is empty unless the previous sync succeeded.
func (c *controller) copyReader(source *appsv1.DaemonSet, r record, last versions) nativeReader {
	name := cache.MetaObjectToName(source)
	native, listed := c.watched.native(name)
	deleting := source.DeletionTimestamp != nil
	if native == nil {
		// An earlier pending revision must stay in the record until a read shows that no copy has it.
		revision, _ := c.key.copyRevision(source, r)
		if _, failing := c.lastFailure(name); listed && !failing && !deleting && r.awaitsFirstCopy(revision) {
			return assumeMissing
		}
		return c.getNative
	}
	// Such a change may need no write to the copy, so nothing would catch a stale one.
	unconfirmed := isPending(&source.Status) && r.Pending == "" && !deleting
	if unconfirmed || isNewer(last.native, native.ResourceVersion) || !r.owns(source, native) || native.DeletionTimestamp != nil {
		return c.getNative
	}
	return func(context.Context, string, string) (*appsv1.DaemonSet, error) { return native.DeepCopy(), nil }
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

var (
	// ErrConflict means that Create found an object with the same name, or that Update or Delete found none with the same
	// resourceVersion.
	ErrConflict = errors.New("the object was changed by another request")
	// ErrExpired means that List or Watch no longer has the history since Query.Revision. The client then relists.
	ErrExpired = errors.New("too old resource version")
	// ErrUnavailable means that a backend cannot be used for now. The client gets 503, and the text of an error that
	// wraps this one is only logged. Network errors and SQL connection errors need no wrapping.
	ErrUnavailable = errors.New("a backend of the server is unavailable")
)

// Store holds the methods with which an author keeps the objects of a kind outside etcd. Only List is required.
//
// Item is the kind's Go type in its storage version. The server converts it to and from the hub version, and sets
// apiVersion and kind in the objects that it writes. To read objects of several versions, use a [Codec].
//
// A store keeps whole objects, and sets resourceVersion to a positive decimal number that grows with each write. The
// server has defaulted, validated and admitted the objects that it passes, and passes none in a dry run.
type Store[Item any] struct {
	// List returns the objects of a query.
	List func(context.Context, Query) ([]Item, error)
	// Get returns nil if there is no such object.
	Get func(ctx context.Context, namespace, name string) (*Item, error)
	// Create stores an object, and returns it with its resourceVersion. It returns ErrConflict if the name is taken.
	Create func(context.Context, *Item) (*Item, error)
	// Update is like Create, but replaces the object that has the same name and resourceVersion, or returns ErrConflict.
	// The comparison and the write must be atomic.
	Update func(context.Context, *Item) (*Item, error)
	// Delete removes the object that has the same name and resourceVersion, or returns ErrConflict.
	Delete func(context.Context, *Item) error
	// Revision returns the revision of the latest change. It is required with Watch. It must be positive even before the
	// first write, and no change with a lower revision may become visible later. No revision may be used twice, even after the
	// database has lost writes.
	Revision func(context.Context) (int64, error)
	// Watch sends each change after Query.Revision, in order, until the context is done or send fails. It may skip
	// the changes outside the query's namespace and name. It must not call send concurrently, or after it has returned.
	Watch func(ctx context.Context, q Query, send func(Change[Item]) error) error
}

// Change is one write to a Store. Without Old and New, it only reports that all changes up to Revision were sent.
type Change[Item any] struct {
	// Revision is higher than that of every earlier change. It is also the resourceVersion of New.
	Revision int64
	// Old is nil for a creation, and New for a deletion. Selectors and views need both states of an update.
	Old, New *Item
}

// StoreConfig describes the resource that a Store keeps.
type StoreConfig struct {
	// Scheme has the defaults and conversions of the kind.
	Scheme     *runtime.Scheme
	Namespaced bool
	// Server is optional. It is registry.Deps.RESTOptions, from which the store gets the server's limits.
	Server generic.RESTOptionsGetter
}

// serverLimits is implemented by the server's RESTOptionsGetter.
type serverLimits interface {
	LimitStore(generic.StorageDecorator) (_ generic.StorageDecorator, maxBytes int64)
}

// StoreOptions returns the options with which a generic registry uses store in place of etcd. The registry then
// provides the same behavior as for a stored kind.
func StoreOptions[Item any, T Pointer[Item]](store Store[Item], config StoreConfig) generic.RESTOptionsGetter {
	return &adapter[Item, T]{store: store, config: config}
}

// keyPrefix starts the keys "PREFIX[/NAMESPACE][/NAME]" that the registry passes.
const keyPrefix = "/objects"

// adapter implements storage.Interface with a Store. A T is in the storage version, and an Object in the hub version.
type adapter[Item any, T Pointer[Item]] struct {
	store    Store[Item]
	config   StoreConfig
	resource schema.GroupResource
	// maxBytes limits the JSON encoding of an object, unless it is 0.
	maxBytes int64
	memory   memoryGuard
	// hub is the struct type of the hub version, and kinds are the versions that have the type T.
	hub   reflect.Type
	kinds []schema.GroupVersionKind
}

// GetRESTOptions implements generic.RESTOptionsGetter.
func (a adapter[Item, T]) GetRESTOptions(resource schema.GroupResource, hub runtime.Object) (generic.RESTOptions, error) {
	if a.store.List == nil || (a.store.Watch == nil) != (a.store.Revision == nil) {
		return generic.RESTOptions{}, errors.New("a store needs List, and both or neither of Watch and Revision")
	}
	a.resource, a.memory = resource, unlimitedMemory{}
	if err := a.findVersions(hub); err != nil {
		return generic.RESTOptions{}, err
	}
	if guard, ok := a.config.Server.(memoryGuard); ok {
		a.memory = guard
		guard.ObserveStore(resource, 0)
	}
	open := storageargs.Fixed(&a)
	if server, ok := a.config.Server.(serverLimits); ok {
		open, a.maxBytes = server.LimitStore(open)
	}
	// The registry needs a codec only to copy the result of a dry run. With an empty scheme, it converts nothing.
	none := runtime.NewScheme()
	codec := json.NewSerializerWithOptions(json.DefaultMetaFactory, none, none, json.SerializerOptions{})
	return generic.RESTOptions{
		StorageConfig: (&storagebackend.Config{Codec: codec}).ForResource(resource), Decorator: open,
		ResourcePrefix: keyPrefix, EnableGarbageCollection: true,
	}, nil
}

// parse returns the namespace and the name in a key. Either may be empty.
func (a *adapter[Item, T]) parse(key string) Key {
	rest := strings.Trim(strings.TrimPrefix(key, keyPrefix), "/")
	if !a.config.Namespaced {
		return Key{Name: rest}
	}
	namespace, name, _ := strings.Cut(rest, "/")
	return Key{namespace, name}
}

// path is the inverse of parse.
func (k Key) path() string {
	if k.Namespace == "" {
		return keyPrefix + "/" + k.Name
	}
	return keyPrefix + "/" + k.Namespace + "/" + k.Name
}

// isText is false for a key from a URL that no object can have, and that a database would reject with an error.
func (k Key) isText() bool {
	return utf8.ValidString(k.path()) && !strings.ContainsRune(k.path(), 0)
}

// Versioner implements storage.Interface.
func (*adapter[Item, T]) Versioner() storage.Versioner { return storage.APIObjectVersioner{} }

// GetCurrentResourceVersion implements storage.Interface.
func (a *adapter[Item, T]) GetCurrentResourceVersion(ctx context.Context) (uint64, error) {
	revision, err := a.revision(ctx, "")
	return uint64(revision), err
}

// ReadinessCheck implements storage.Interface.
func (*adapter[Item, T]) ReadinessCheck() error { return nil }

// Stats implements storage.Interface. It and the methods below are for etcd, and the registry does not call them.
func (*adapter[Item, T]) Stats(context.Context) (storage.Stats, error) {
	return storage.Stats{}, errors.ErrUnsupported
}

// RequestWatchProgress implements storage.Interface.
func (*adapter[Item, T]) RequestWatchProgress(context.Context) error { return errors.ErrUnsupported }

// EnableResourceSizeEstimation implements storage.Interface.
func (*adapter[Item, T]) EnableResourceSizeEstimation(storage.KeysFunc) error {
	return errors.ErrUnsupported
}

// CompactRevision implements storage.Interface.
func (*adapter[Item, T]) CompactRevision() int64 { return 0 }

func clearKind(obj runtime.Object) {
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
}

var _ storage.Interface = &adapter[metav1.PartialObjectMetadata, *metav1.PartialObjectMetadata]{}

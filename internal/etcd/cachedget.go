// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/etcd3"
)

// cachedGets saves a consistent get its decoding. The value is still read from etcd and decrypted, but if it has the revision of the
// watch cache's object, the result is that object. The etcd3 store must have a revisionDecoder.
type cachedGets struct {
	storage.Interface
	cache     *cacher.Cacher
	newObject func() runtime.Object
}

// Get implements storage.Interface.
func (s cachedGets) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	// Other requests may modify what they read. A get with a resource version shares the cache's object in any case.
	info, isRequest := request.RequestInfoFrom(ctx)
	isPlainGet := isRequest && info.Verb == "get" && info.Subresource == "" && opts == storage.GetOptions{}
	if isPlainGet && s.cache.Ready() {
		if cached := s.newObject(); s.cache.Get(ctx, key, storage.GetOptions{ResourceVersion: "0"}, cached) == nil {
			out = withCandidate{Object: out, cached: cached}
		}
	}
	return s.Interface.Get(ctx, key, opts, out)
}

// withCandidate is the destination of a read, and some revision of the key that is read.
type withCandidate struct {
	runtime.Object
	cached runtime.Object
}

// revisionDecoder decodes nothing if a candidate has the right revision.
type revisionDecoder struct{ etcd3.Decoder }

// Decode implements etcd3.Decoder.
func (d revisionDecoder) Decode(value []byte, into runtime.Object, revision int64) error {
	read, found := into.(withCandidate)
	if !found {
		return d.Decoder.Decode(value, into, revision)
	}
	version, err := storage.APIObjectVersioner{}.ObjectResourceVersion(read.cached)
	if err != nil || version != uint64(revision) {
		return d.Decoder.Decode(value, read.Object, revision)
	}
	reflect.ValueOf(read.Object).Elem().Set(reflect.ValueOf(read.cached).Elem())
	return nil
}

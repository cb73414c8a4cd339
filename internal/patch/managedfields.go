// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/fieldmanager/unvalidated"
)

// To patch an object, the library makes JSON or maps of all of it and an object of what comes out. Half of that are managedFields, which hardly
// a patch is about, and where the new object has none, the library goes on with those of the old one. So such a patch gets a bare object: one
// without them.

// bareOnce has objects of which the next reader gets a bare copy: that's the patch. What encodes or converts an object isn't told for whom, but has the
// very object that the storage gave to the library, which is there for one request alone.
type bareOnce struct{ objects sync.Map }

// read returns what the reader of an object gets.
func (b *bareOnce) read(object runtime.Object) runtime.Object {
	if _, ok := b.objects.LoadAndDelete(object); ok {
		return unvalidated.WithoutManagedFields(object)
	}
	return object
}

// during calls update, whose first reader of object gets a bare copy.
func (b *bareOnce) during(update storage.UpdateFunc, object runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
	if _, ok := object.(metav1.ObjectMetaAccessor); ok {
		b.objects.Store(object, nil)
		defer b.objects.Delete(object)
	}
	return update(object, response)
}

// withBare is update for a patch that leaves managedFields alone.
func (p *patch) withBare(update storage.UpdateFunc) storage.UpdateFunc {
	return func(object runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
		changed, ttl, err := p.bareOnce.during(update, object, response)
		if p.kind != types.StrategicMergePatchType && showsPatched(err) {
			return update(object, response)
		}
		return changed, ttl, err
	}
}

// showsPatched tells whether an error has all of the patched object in it: the library couldn't decode it. Of a strategic merge patch, such an error
// shows the patch.
func showsPatched(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) && strings.HasPrefix(status.Status().Message, ` "" is invalid: patch: `)
}

// leavesManagers tells whether a patch surely neither changes managedFields nor looks at them.
func leavesManagers(kind types.PatchType, body []byte) bool {
	// Only \u spells a letter in another way.
	if bytes.Contains(body, []byte("managedFields")) || bytes.Contains(body, []byte(`\u`)) {
		return false
	}
	switch kind {
	case types.MergePatchType, types.StrategicMergePatchType:
		return true
	case types.JSONPatchType:
		// Paths of all metadata end like this, and so does a key of whatever the whole object can be compared with.
		return !bytes.Contains(body, []byte(`metadata"`))
	default:
		return false
	}
}

// bareCodecs encode objects for patches.
type bareCodecs struct {
	runtime.NegotiatedSerializer
	once *bareOnce
}

// EncoderForVersion implements runtime.NegotiatedSerializer.
func (c bareCodecs) EncoderForVersion(encoder runtime.Encoder, gv runtime.GroupVersioner) runtime.Encoder {
	library := c.NegotiatedSerializer.EncoderForVersion(encoder, gv)
	if allocating, ok := library.(runtime.EncoderWithAllocator); ok {
		return bareEncoder{allocating, c.once}
	}
	return library
}

// bareEncoder leaves EncodeWithAllocator as it is: that's for answers.
type bareEncoder struct {
	runtime.EncoderWithAllocator
	once *bareOnce
}

// Encode implements runtime.Encoder.
func (e bareEncoder) Encode(object runtime.Object, w io.Writer) error {
	return e.EncoderWithAllocator.Encode(e.once.read(object), w)
}

// bareConvertor converts objects for strategic merge patches.
type bareConvertor struct {
	runtime.ObjectConvertor
	once *bareOnce
}

// ConvertToVersion implements runtime.ObjectConvertor.
func (c bareConvertor) ConvertToVersion(object runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	return c.ObjectConvertor.ConvertToVersion(c.once.read(object), gv)
}

// Serializer hides managedFields from JSON patches and merge patches that do not use them.
func (l Limiter) Serializer(codecs runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	return bareCodecs{codecs, l.bareOnce}
}

// Convertor hides managedFields from strategic merge patches that do not use them.
func (l Limiter) Convertor(convertor runtime.ObjectConvertor) runtime.ObjectConvertor {
	return bareConvertor{convertor, l.bareOnce}
}

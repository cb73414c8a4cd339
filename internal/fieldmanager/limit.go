// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// withoutTooMany leaves out managedFields that it would take minutes to read. The library reads those that a client sends before it asks anybody,
// and goes on with those of the stored object where there are none.
func withoutTooMany(object runtime.Object) {
	if o, ok := object.(metav1.ObjectMetaAccessor); ok && patchcost.TooManyOwned(o.GetObjectMeta().GetManagedFields()) {
		o.GetObjectMeta().SetManagedFields(nil)
	}
}

// readableCodecs decode what is sent, and what JSON patches and merge patches make.
type readableCodecs struct{ runtime.NegotiatedSerializer }

// DecoderToVersion implements runtime.NegotiatedSerializer.
func (c readableCodecs) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return readableDecoder{c.NegotiatedSerializer.DecoderToVersion(decoder, gv)}
}

type readableDecoder struct{ runtime.Decoder }

// Decode implements runtime.Decoder.
func (d readableDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := d.Decoder.Decode(data, defaults, into)
	withoutTooMany(object)
	return object, kind, err
}

// readableConvertor converts what strategic merge patches make.
type readableConvertor struct{ runtime.ObjectConvertor }

// ConvertToVersion implements runtime.ObjectConvertor.
func (c readableConvertor) ConvertToVersion(object runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	converted, err := c.ObjectConvertor.ConvertToVersion(object, gv)
	withoutTooMany(converted)
	return converted, err
}

// briefly tells managedFields of no object with lists or maps so long that it would take minutes to find out who has which item. The library
// then leaves managedFields as they were. Where there are twice as many items they are left out by kube-apiserver, too: they
// take more space than etcd has for an object.
type briefly struct {
	managedfields.TypeConverter
	costs *patchcost.Estimator
}

// ObjectToTyped implements managedfields.TypeConverter.
func (b briefly) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	items, err := b.costs.Keyed(object)
	if err != nil {
		return nil, err
	}
	if items > patchcost.MaxKeyed {
		return nil, fmt.Errorf("lists and maps with %d items are too long for managedFields, which take %d", items, patchcost.MaxKeyed)
	}
	return b.TypeConverter.ObjectToTyped(object, options...)
}

// LimitSerializer drops oversized managedFields from the objects that s decodes.
func LimitSerializer(s runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	return readableCodecs{s}
}

// LimitConvertor drops oversized managedFields from the objects that c converts.
func LimitConvertor(c runtime.ObjectConvertor) runtime.ObjectConvertor { return readableConvertor{c} }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// dropOversizedManagedFields clears client-supplied managedFields that are too expensive to decode, so that the field manager
// uses the stored managedFields. This cannot be an admission plugin, because the field manager runs before admission.
func dropOversizedManagedFields(object runtime.Object) {
	if metadata := document.ObjectMeta(object); metadata != nil && patch.TooManyOwned(metadata.ManagedFields) {
		metadata.ManagedFields = nil
	}
}

// limitedSerializer drops oversized managedFields from request bodies and from the results of JSON patches and merge patches.
type limitedSerializer struct{ runtime.NegotiatedSerializer }

func (s limitedSerializer) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return limitedDecoder{s.NegotiatedSerializer.DecoderToVersion(decoder, gv)}
}

type limitedDecoder struct{ runtime.Decoder }

func (d limitedDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := d.Decoder.Decode(data, defaults, into)
	dropOversizedManagedFields(object)
	return object, kind, err
}

// limitedConvertor drops oversized managedFields from the results of strategic merge patches.
type limitedConvertor struct{ runtime.ObjectConvertor }

func (c limitedConvertor) ConvertToVersion(object runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	converted, err := c.ObjectConvertor.ConvertToVersion(object, gv)
	dropOversizedManagedFields(converted)
	return converted, err
}

// sizeLimitedConverter returns an error for an object that exceeds the patch.MaxKeyed limit. An update of such an object
// still succeeds, but leaves managedFields unchanged. kube-apiserver stops tracking fields at about twice that size, when
// managedFields no longer fit in etcd.
type sizeLimitedConverter struct {
	managedfields.TypeConverter
	costs *patch.CostEstimator
}

func (c sizeLimitedConverter) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	items, err := c.costs.Keyed(object)
	if err != nil {
		return nil, err
	}
	if items > patch.MaxKeyed {
		return nil, fmt.Errorf("too many list items and map entries to track in managedFields: got %d, limit is %d", items, patch.MaxKeyed)
	}
	return c.TypeConverter.ObjectToTyped(object, options...)
}

// LimitSerializer drops oversized managedFields from the objects that s decodes.
func LimitSerializer(s runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	return limitedSerializer{s}
}

// LimitConvertor drops oversized managedFields from the objects that c converts.
func LimitConvertor(c runtime.ObjectConvertor) runtime.ObjectConvertor { return limitedConvertor{c} }

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package scheme builds a runtime.Scheme and codecs from the declared API groups. There is no global scheme, because
// one process can run several servers and each can rename its groups.
//
// This package is meant for import by other modules.
//
// Call [New] with the groups that registry-gen generated. Use [Native] to keep their names, or [Served] to rename them. Each kind
// has one Go type, called the hub, which also acts as its internal version. The codecs and convertors of a [Scheme] normalize an
// object whenever they decode or convert it to the hub; see [resource.Resource].
package scheme

import (
	"fmt"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// Scheme holds the types, codecs and convertors of the served groups. It must not be modified after New returns.
type Scheme struct {
	*runtime.Scheme
	// Codecs encodes and decodes without normalization. Use Requests for request bodies and Storage for etcd.
	Codecs serializer.CodecFactory
	// Storage is the serializer for etcd. It normalizes decoded objects and clears their apiVersion and kind.
	Storage runtime.StorageSerializer
	// Requests is the serializer for API requests. It normalizes decoded objects.
	Requests runtime.NegotiatedSerializer
	// Convertor and UnsafeConvertor convert between versions, and normalize objects converted to the internal version.
	// UnsafeConvertor's result may share memory with its input.
	Convertor, UnsafeConvertor runtime.ObjectConvertor
	// ParameterCodec reads query parameters.
	ParameterCodec runtime.ParameterCodec
}

// Options configures a Scheme.
type Options struct {
	// CBOR adds the CBOR media types, as kube-apiserver's CBORServingAndStorage feature gate does.
	CBOR bool
}

// Served is an API group together with the name under which it is served.
type Served struct {
	resource.Group
	// The As field holds the served group name and the hub version. It equals Group.GroupVersion() unless the group is renamed.
	As schema.GroupVersion
}

// Native returns the groups as Served values that keep their original names.
func Native(groups []resource.Group) []Served {
	served := make([]Served, 0, len(groups))
	for _, group := range groups {
		served = append(served, Served{Group: group, As: group.GroupVersion()})
	}
	return served
}

// New returns a scheme with the served groups. It fails if two groups have the same served name, or if a group cannot
// be installed.
func New(served []Served, options Options) (*Scheme, error) {
	scheme := runtime.NewScheme()
	// Register the options types, such as ListOptions, that every server needs.
	metav1.AddToGroupVersion(scheme, schema.GroupVersion{Version: "v1"})

	names := map[string]bool{}
	hooks := normalizers{}
	for _, group := range served {
		if names[group.As.Group] {
			return nil, fmt.Errorf("group %q is served twice", group.As.Group)
		}
		names[group.As.Group] = true
		if err := group.Install(scheme, group.As); err != nil {
			return nil, fmt.Errorf("installing group %q: %w", group.As.Group, err)
		}
		if err := validateVersions(scheme, group); err != nil {
			return nil, fmt.Errorf("group %q: %w", group.As.Group, err)
		}
		if err := scheme.SetVersionPriority(group.GroupVersions()...); err != nil {
			return nil, fmt.Errorf("setting the version priority of group %q: %w", group.As.Group, err)
		}
		for _, r := range group.Resources {
			registerScale(scheme, r)
			if r.Normalize != nil {
				hooks[reflect.TypeOf(r.New())] = r.Normalize
			}
		}
	}

	factoryOptions := []serializer.CodecFactoryOptionsMutator{
		serializer.WithStreamingCollectionEncodingToJSON(),
		serializer.WithStreamingCollectionEncodingToProtobuf(),
	}
	if options.CBOR {
		factoryOptions = append(factoryOptions, serializer.WithSerializer(cbor.NewSerializerInfo))
	}
	codecs := serializer.NewCodecFactory(scheme, factoryOptions...)
	return &Scheme{
		Scheme:          scheme,
		Codecs:          codecs,
		Storage:         storageCodecs{CodecFactory: codecs, normalizers: hooks},
		Requests:        requestCodecs{CodecFactory: codecs, normalizers: hooks, internal: newInternalTypes(scheme, codecs, factoryOptions)},
		Convertor:       convertor{ObjectConvertor: scheme, normalizers: hooks},
		UnsafeConvertor: convertor{ObjectConvertor: runtime.UnsafeObjectConvertor(scheme), normalizers: hooks},
		ParameterCodec:  runtime.NewParameterCodec(scheme),
	}, nil
}

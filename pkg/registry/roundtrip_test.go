// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package registry_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	appsfuzzer "k8s.io/kubernetes/pkg/apis/apps/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/authentication/install"
	_ "k8s.io/kubernetes/pkg/apis/authorization/install"
	certificatesfuzzer "k8s.io/kubernetes/pkg/apis/certificates/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	corefuzzer "k8s.io/kubernetes/pkg/apis/core/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	_ "k8s.io/kubernetes/pkg/apis/events/install"
	rbacfuzzer "k8s.io/kubernetes/pkg/apis/rbac/fuzzer"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// The tests in this file run random objects of every resource through the codecs. The seeds are fixed and appear in
// failure messages, so failures are reproducible.

const objectsPerResource = 150

type servedResource struct {
	resource.Resource
	gv  schema.GroupVersion
	hub schema.GroupVersion
}

func forEachResource(t *testing.T, body func(*testing.T, servedResource)) {
	t.Helper()
	for _, group := range builtingroups.Standalone() {
		for _, r := range group.Resources {
			gv := group.GroupVersion()
			t.Run(schema.GroupResource{Group: gv.Group, Resource: r.Plural}.String(), func(t *testing.T) {
				t.Parallel()
				body(t, servedResource{Resource: r, gv: gv, hub: schema.GroupVersion{Group: gv.Group, Version: runtime.APIVersionInternal}})
			})
		}
	}
}

// upstream reports whether kube-apiserver serves the group. It uses client-go's scheme, because legacyscheme has only the groups
// that this file imports.
func (r servedResource) upstream() bool { return clientscheme.Scheme.IsGroupRegistered(r.gv.Group) }

func (r servedResource) mediaTypes() []string {
	types := []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeCBOR}
	if r.Protobuf() {
		types = append(types, runtime.ContentTypeProtobuf)
	}
	return types
}

func newScheme(t *testing.T) *scheme.Scheme {
	t.Helper()
	var groups []resource.Group
	for _, group := range builtingroups.Standalone() {
		groups = append(groups, group.Group)
	}
	s, err := scheme.New(scheme.Native(groups), scheme.Options{CBOR: true})
	require.NoError(t, err)
	return s
}

// fuzzerOf returns the fuzzer that kube-apiserver's round-trip tests use for its internal types.
func fuzzerOf(seed int64) *randfill.Filler {
	funcs := fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, corefuzzer.Funcs, appsfuzzer.Funcs, certificatesfuzzer.Funcs, rbacfuzzer.Funcs)
	return fuzzer.FuzzerFor(funcs, rand.NewSource(seed), legacyscheme.Codecs)
}

// external returns a random object of the served version. For a built-in kind, it fuzzes kube-apiserver's internal
// type and converts it, so that the result is one that kube-apiserver could return.
func (r servedResource) external(t *testing.T, seed int64) runtime.Object {
	t.Helper()
	if !r.upstream() {
		obj := r.New()
		fuzzerOf(seed).Fill(obj)
		newScheme(t).Default(obj)
		return obj
	}
	internal, err := legacyscheme.Scheme.New(r.hub.WithKind(r.Kind))
	if err != nil {
		t.Fatalf("%s is not known to kube-apiserver, or its package is not imported here: %v", r.Kind, err)
	}
	fuzzerOf(seed).Fill(internal)
	obj, err := legacyscheme.Scheme.ConvertToVersion(internal, r.gv)
	require.NoError(t, err)
	legacyscheme.Scheme.Default(obj)
	return obj
}

// random is like servedResource.external, but normalizes the object and converts it to the hub type.
func (r servedResource) random(t *testing.T, seed int64) runtime.Object {
	t.Helper()
	obj := r.external(t, seed)
	if r.Normalize != nil {
		require.NoError(t, r.Normalize(obj))
	}
	if reflect.TypeOf(obj) != reflect.TypeOf(r.New()) { // the served type differs from the hub type
		hub, err := newScheme(t).ConvertToVersion(obj, r.hub)
		require.NoError(t, err)
		obj = hub
	}
	// Hub objects have an empty apiVersion and kind.
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return obj
}

func info(t *testing.T, negotiated runtime.NegotiatedSerializer, mediaType string) runtime.SerializerInfo {
	t.Helper()
	found, ok := runtime.SerializerInfoForMediaType(negotiated.SupportedMediaTypes(), mediaType)
	if !ok {
		t.Fatalf("%s is not supported", mediaType)
	}
	return found
}

func TestRoundTrip(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s := newScheme(t)
	forEachResource(t, func(t *testing.T, r servedResource) {
		for seed := range int64(objectsPerResource) {
			want := r.random(t, seed)
			before := want.DeepCopyObject()
			for _, mediaType := range r.mediaTypes() {
				data, err := runtime.Encode(s.Codecs.EncoderForVersion(info(t, s.Codecs, mediaType).Serializer, r.gv), want)
				if err != nil {
					t.Fatalf("seed %d: could not encode %s: %v", seed, mediaType, err)
				}
				for who, negotiated := range map[string]runtime.NegotiatedSerializer{"storage": s.Codecs, "request": s.Requests} {
					got, gvk, err := negotiated.DecoderToVersion(info(t, negotiated, mediaType).StrictSerializer, r.hub).Decode(data, nil, nil)
					if err != nil {
						t.Fatalf("seed %d: could not decode %s of a %s: %v", seed, mediaType, who, err)
					}
					if *gvk != r.gv.WithKind(r.Kind) {
						t.Errorf("seed %d: %s decoded as %s, want the served kind", seed, mediaType, gvk)
					}
					if !apiequality.Semantic.DeepEqual(want, got) {
						t.Fatalf("seed %d: %s of a %s (-want +got):\n%s", seed, mediaType, who, cmp.Diff(want, got))
					}
				}
			}
			if !apiequality.Semantic.DeepEqual(before, want) {
				t.Fatalf("seed %d: encoding changed the object (-before +after):\n%s", seed, cmp.Diff(before, want))
			}
		}
	})
}

func TestRoundTripOfLists(t *testing.T) {
	t.Parallel()
	s := newScheme(t)
	forEachResource(t, func(t *testing.T, r servedResource) {
		if !r.Stored() {
			return
		}
		list := r.NewList()
		var items []runtime.Object
		for seed := range int64(3) {
			items = append(items, r.random(t, seed))
		}
		require.NoError(t, meta.SetList(list, items))
		for _, mediaType := range r.mediaTypes() {
			data, err := runtime.Encode(s.Codecs.EncoderForVersion(info(t, s.Codecs, mediaType).Serializer, r.gv), list)
			require.NoError(t, err)
			got, gvk, err := s.Codecs.DecoderToVersion(info(t, s.Codecs, mediaType).StrictSerializer, r.hub).Decode(data, nil, nil)
			require.NoError(t, err)
			if want := r.gv.WithKind(r.Kind + "List"); *gvk != want {
				t.Errorf("type is %s, want %s", gvk, want)
			}
			if !apiequality.Semantic.DeepEqual(list, got) {
				t.Errorf("%s (-want +got):\n%s", mediaType, cmp.Diff(list, got))
			}
		}
	})
}

func storageCodec(t *testing.T, r servedResource, codecs serializer.CodecFactory) runtime.Codec {
	t.Helper()
	codec, _, err := serverstorage.NewStorageCodec(serverstorage.StorageCodecConfig{
		StorageMediaType:  runtime.ContentTypeProtobuf,
		StorageSerializer: codecs,
		StorageVersion:    r.gv,
		MemoryVersion:     r.hub,
		Config:            storagebackend.Config{},
	})
	require.NoError(t, err)
	return codec
}

// replaceNilValues makes nil map values empty, as protobuf decoding does in both Pinnace and kube-apiserver.
func replaceNilValues(obj runtime.Object) {
	var data map[string][]byte
	switch obj := obj.(type) {
	case *corev1.ConfigMap:
		data = obj.BinaryData
	case *corev1.Secret:
		data = obj.Data
	}
	for key, value := range data {
		if value == nil {
			data[key] = []byte{}
		}
	}
}

// Pinnace and kube-apiserver store identical bytes, and each can read what the other stored.
func TestStoredBytes(t *testing.T) {
	t.Parallel()
	s := newScheme(t)
	forEachResource(t, func(t *testing.T, r servedResource) {
		if !r.upstream() {
			return
		}
		ours, theirs := storageCodec(t, r, s.Codecs), storageCodec(t, r, legacyscheme.Codecs)
		for seed := range int64(objectsPerResource) {
			want := r.random(t, seed)
			replaceNilValues(want)
			stored, err := runtime.Encode(ours, want)
			require.NoError(t, err)
			if !bytes.HasPrefix(stored, []byte("k8s\x00")) {
				t.Fatalf("seed %d: stored bytes have no protobuf envelope: %q", seed, stored[:min(len(stored), 40)])
			}
			internal, err := runtime.Decode(theirs, stored)
			if err != nil {
				t.Fatalf("seed %d: kube-apiserver could not decode the stored bytes: %v", seed, err)
			}
			again, err := runtime.Encode(theirs, internal)
			require.NoError(t, err)
			if !bytes.Equal(stored, again) {
				t.Fatalf("seed %d: kube-apiserver would store different bytes (-ours +theirs):\n%s", seed, cmp.Diff(stored, again))
			}
			got, err := runtime.Decode(ours, again)
			require.NoError(t, err)
			if !apiequality.Semantic.DeepEqual(want, got) {
				t.Fatalf("seed %d: read from storage (-want +got):\n%s", seed, cmp.Diff(want, got))
			}
		}
	})
}

// Decoding a partial object, with defaulting and normalization, gives the same result as in kube-apiserver.
func TestDecodedLikeKubeAPIServer(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s := newScheme(t)
	forEachResource(t, func(t *testing.T, r servedResource) {
		if !r.upstream() {
			return
		}
		refused := 0
		for seed := range int64(objectsPerResource) {
			body := partialBody(t, r, seed)
			ours, oursErr := decodeAndEncode(t, r, s.Requests, body)
			theirs, theirsErr := decodeAndEncode(t, r, legacyscheme.Codecs, body)
			if fmt.Sprint(oursErr) != fmt.Sprint(theirsErr) {
				t.Fatalf("seed %d: error is %v, want %v, for %s", seed, oursErr, theirsErr, body)
			}
			if theirsErr != nil {
				refused++
				continue
			}
			if diff := cmp.Diff(theirs, ours); diff != "" {
				t.Fatalf("seed %d: %s (-kube-apiserver +ours):\n%s", seed, body, diff)
			}
		}
		// The comparison is meaningful only if most objects decode.
		if refused > objectsPerResource/2 {
			t.Errorf("%d of %d objects were refused, want at most half", refused, objectsPerResource)
		}
	})
}

func decodeAndEncode(t *testing.T, r servedResource, negotiated runtime.NegotiatedSerializer, body []byte) (map[string]any, error) {
	t.Helper()
	obj, _, err := negotiated.DecoderToVersion(info(t, negotiated, runtime.ContentTypeJSON).Serializer, r.hub).Decode(body, nil, nil)
	if err != nil {
		return nil, err
	}
	out := map[string]any{}
	for _, mediaType := range []string{runtime.ContentTypeJSON, runtime.ContentTypeProtobuf} {
		data, err := runtime.Encode(negotiated.EncoderForVersion(info(t, negotiated, mediaType).Serializer, r.gv), obj)
		require.NoError(t, err)
		out[mediaType] = data
		if mediaType == runtime.ContentTypeJSON {
			var decoded map[string]any
			require.NoError(t, json.Unmarshal(data, &decoded))
			out[mediaType] = decoded
		}
	}
	return out, nil
}

func partialBody(t *testing.T, r servedResource, seed int64) []byte {
	t.Helper()
	data, err := runtime.Encode(legacyscheme.Codecs.LegacyCodec(r.gv), r.external(t, seed))
	require.NoError(t, err)
	var body map[string]any
	require.NoError(t, json.Unmarshal(data, &body))
	source := rand.New(rand.NewSource(seed))
	dropRandomFields(source, body)
	metadata, ok := body["metadata"].(map[string]any)
	if !ok {
		metadata = map[string]any{}
	}
	annotations := map[string]any{}
	for _, value := range []string{"0", "7", "-3", "+07", "9223372036854775807", "seven"} {
		if source.Intn(6) == 0 {
			annotations[appsv1.DeprecatedTemplateGeneration] = value
		}
	}
	metadata["annotations"] = annotations
	body["metadata"], body["apiVersion"], body["kind"] = metadata, r.gv.String(), r.Kind
	out, err := json.Marshal(body)
	require.NoError(t, err)
	return out
}

// dropRandomFields removes random fields at every depth, and sets others to null or {}.
func dropRandomFields(source *rand.Rand, value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			switch _, isObject := value[key].(map[string]any); {
			case source.Intn(8) == 0:
				delete(value, key)
			case source.Intn(20) == 0:
				value[key] = nil
			case isObject && source.Intn(20) == 0:
				value[key] = map[string]any{}
			default:
				dropRandomFields(source, value[key])
			}
		}
	case []any:
		for _, item := range value {
			dropRandomFields(source, item)
		}
	}
}

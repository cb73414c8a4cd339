// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

var (
	appsV1  = schema.GroupVersion{Group: "apps", Version: "v1"}
	appsHub = schema.GroupVersion{Group: "apps", Version: runtime.APIVersionInternal}
)

// unnormalized returns a DaemonSet with a non-canonical template generation and an unset maxSurge.
func unnormalized() *appsv1.DaemonSet {
	one := intstr.FromInt32(1)
	return &appsv1.DaemonSet{
		APIVersion: "apps/v1", Kind: "DaemonSet",
		Name: "x", Annotations: map[string]string{appsv1.DeprecatedTemplateGeneration: "+07"},
		Spec: appsv1.DaemonSetSpec{UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
			Type: appsv1.OnDeleteDaemonSetStrategyType, RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &one},
		}},
	}
}

func summarize(obj runtime.Object) string {
	ds, ok := obj.(*appsv1.DaemonSet)
	if !ok {
		return "no DaemonSet"
	}
	out := "generation " + ds.Annotations[appsv1.DeprecatedTemplateGeneration]
	if rolling := ds.Spec.UpdateStrategy.RollingUpdate; rolling == nil || rolling.MaxSurge == nil {
		return out + ", no surge"
	}
	return out + ", surge " + ds.Spec.UpdateStrategy.RollingUpdate.MaxSurge.String()
}

const (
	normalized = "generation 7, surge 0"
	untouched  = "generation +07, no surge"
)

func encodings() []string {
	return []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf, runtime.ContentTypeCBOR}
}

func serializer(t *testing.T, negotiated runtime.NegotiatedSerializer, mediaType string) runtime.SerializerInfo {
	t.Helper()
	info, ok := runtime.SerializerInfoForMediaType(negotiated.SupportedMediaTypes(), mediaType)
	if !ok {
		t.Fatalf("%s is not supported", mediaType)
	}
	return info
}

func encoded(t *testing.T, s *scheme.Scheme, mediaType string, obj runtime.Object) []byte {
	t.Helper()
	data, err := runtime.Encode(serializer(t, s.Codecs, mediaType).Serializer, obj)
	require.NoError(t, err)
	return data
}

func TestRequestsAreNormalized(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{CBOR: true})
	for _, mediaType := range encodings() {
		for name, test := range map[string]struct {
			negotiated runtime.NegotiatedSerializer
			want       string
		}{
			"a request":    {negotiated: s.Requests, want: normalized},
			"plain codecs": {negotiated: s.Codecs, want: untouched},
		} {
			t.Run(name+" in "+mediaType, func(t *testing.T) {
				t.Parallel()
				data := encoded(t, s, mediaType, unnormalized())
				decoder := test.negotiated.DecoderToVersion(serializer(t, test.negotiated, mediaType).Serializer, appsHub)
				got, gvk, err := decoder.Decode(data, nil, nil)
				require.NoError(t, err)
				if summarize(got) != test.want {
					t.Errorf("got %s, want %s", summarize(got), test.want)
				}
				if want := appsV1.WithKind("DaemonSet"); *gvk != want {
					t.Errorf("decoded kind = %s, want %s", gvk, want)
				}

				into := &appsv1.DaemonSet{}
				got, _, err = decoder.Decode(data, nil, into)
				require.NoError(t, err)
				if got != runtime.Object(into) || summarize(into) != test.want {
					t.Errorf("decoded into an object: got %s, want %s", summarize(into), test.want)
				}
				if kind := into.GroupVersionKind(); test.want == normalized && !kind.Empty() {
					t.Errorf("the decoded object has the kind %s, want none", kind)
				}
			})
		}
	}
}

// Conversion must not modify its argument, because an update converts the stored object to v1 and then reuses the original.
func TestConversionLeavesItsArgumentAsItIs(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for name, convertor := range map[string]runtime.ObjectConvertor{"safe": s.Convertor, "unsafe": s.UnsafeConvertor} {
		live := &appsv1.DaemonSet{Name: "x"}
		converted, err := convertor.ConvertToVersion(live, appsV1)
		require.NoError(t, err)
		if kind := converted.GetObjectKind().GroupVersionKind(); kind != appsV1.WithKind("DaemonSet") {
			t.Errorf("%s: converted to %s, want an apps/v1 DaemonSet", name, kind)
		}
		if kind := live.GroupVersionKind(); !kind.Empty() {
			t.Errorf("%s: the argument's kind was set to %s, want it to stay empty", name, kind)
		}
	}
}

func TestStrictErrorComesWithANormalizedObject(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{CBOR: true})
	for mediaType, body := range map[string]string{
		runtime.ContentTypeJSON: `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"annotations":{"deprecated.daemonset.template.generation":"+07"}},` +
			`"spec":{"odd":1,"updateStrategy":{"type":"OnDelete","rollingUpdate":{}}}}`,
		runtime.ContentTypeYAML: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {annotations: {deprecated.daemonset.template.generation: '+07'}}\n" +
			"spec: {odd: 1, updateStrategy: {type: OnDelete, rollingUpdate: {}}}\n",
	} {
		t.Run(mediaType, func(t *testing.T) {
			t.Parallel()
			decoder := s.Requests.DecoderToVersion(serializer(t, s.Requests, mediaType).StrictSerializer, appsHub)
			got, _, err := decoder.Decode([]byte(body), nil, nil)
			if !runtime.IsStrictDecodingError(err) || !strings.Contains(err.Error(), `unknown field "spec.odd"`) {
				t.Errorf("error is %v, want a strict one that names the field", err)
			}
			if summarize(got) != normalized {
				t.Errorf("got %s, want %s", summarize(got), normalized)
			}
		})
	}
}

// If normalization fails, the caller gets an error and no object, as when conversion fails in kube-apiserver.
func TestNormalizationErrorReachesTheCaller(t *testing.T) {
	t.Parallel()
	const (
		body = `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"annotations":{"deprecated.daemonset.template.generation":"seven"}},"spec":{"odd":1}}`
		want = `strconv.ParseInt: parsing "seven": invalid syntax`
	)
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	info := serializer(t, s.Requests, runtime.ContentTypeJSON)
	unparsable := &appsv1.DaemonSet{Annotations: map[string]string{appsv1.DeprecatedTemplateGeneration: "seven"}}
	tests := map[string]func() (runtime.Object, error){
		"decoding": func() (runtime.Object, error) {
			obj, _, err := s.Requests.DecoderToVersion(info.Serializer, appsHub).Decode([]byte(body), nil, nil)
			return obj, err
		},
		"strict decoding": func() (runtime.Object, error) {
			obj, _, err := s.Requests.DecoderToVersion(info.StrictSerializer, appsHub).Decode([]byte(body), nil, nil)
			return obj, err
		},
		"converting":          func() (runtime.Object, error) { return s.Convertor.ConvertToVersion(unparsable, appsHub) },
		"converting unsafely": func() (runtime.Object, error) { return s.UnsafeConvertor.ConvertToVersion(unparsable, appsHub) },
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := test()
			if err == nil || err.Error() != want {
				t.Errorf("error is %v, want %s", err, want)
			}
			if got != nil {
				t.Errorf("got an object along with the error: %v", got)
			}
		})
	}
}

func TestDecodingErrorIsPassedThrough(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for name, body := range map[string]string{
		"not JSON":        `{`,
		"an unknown kind": `{"apiVersion":"apps/v1","kind":"Deployment"}`,
		"no kind":         `{"apiVersion":"apps/v1"}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			decode := func(negotiated runtime.NegotiatedSerializer) (runtime.Object, *schema.GroupVersionKind, string) {
				obj, gvk, err := negotiated.DecoderToVersion(serializer(t, negotiated, runtime.ContentTypeJSON).Serializer, appsHub).Decode([]byte(body), nil, nil)
				if err == nil {
					t.Fatal("decoding succeeded, want an error")
				}
				return obj, gvk, err.Error()
			}
			_, wantKind, want := decode(s.Codecs)
			_, gotKind, got := decode(s.Requests)
			if got != want {
				t.Errorf("error is %s, want %s", got, want)
			}
			if diff := cmp.Diff(wantKind, gotKind); diff != "" {
				t.Errorf("decoded kind (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOtherObjectsAreLeftAlone(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	want := &corev1.Namespace{Name: "x"}
	hub := schema.GroupVersion{Version: runtime.APIVersionInternal}
	got, err := s.Convertor.ConvertToVersion(want.DeepCopy(), hub)
	require.NoError(t, err)
	if diff := cmp.Diff(runtime.Object(want), got); diff != "" {
		t.Errorf("converted (-want +got):\n%s", diff)
	}
	decoder := s.Requests.DecoderToVersion(serializer(t, s.Requests, runtime.ContentTypeJSON).Serializer, hub)
	got, _, err = decoder.Decode([]byte(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"x"}}`), nil, nil)
	require.NoError(t, err)
	if got.(*corev1.Namespace).Name != "x" {
		t.Errorf("decoded %v, want the Namespace x", got)
	}
}

func TestConvertorsNormalizeOnlyIntoTheHub(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	for name, convertor := range map[string]runtime.ObjectConvertor{"safe": s.Convertor, "unsafe": s.UnsafeConvertor} {
		for target, test := range map[string]struct {
			gv   runtime.GroupVersioner
			want string
		}{
			"the hub":                 {gv: appsHub, want: normalized},
			"the served version":      {gv: appsV1, want: untouched},
			"one of several versions": {gv: schema.GroupVersions{appsV1}, want: untouched},
			"a version by its group":  {gv: runtime.NewMultiGroupVersioner(appsV1, schema.GroupKind{Group: "apps"}), want: untouched},
		} {
			t.Run(name+" to "+target, func(t *testing.T) {
				t.Parallel()
				in := unnormalized()
				got, err := convertor.ConvertToVersion(in, test.gv)
				require.NoError(t, err)
				if summarize(got) != test.want {
					t.Errorf("got %s, want %s", summarize(got), test.want)
				}
				// A safe convertor must not modify its argument. An unsafe convertor may reuse the argument as its result.
				if name == "safe" && summarize(in) != untouched {
					t.Errorf("the argument was changed: %s", summarize(in))
				}
			})
		}
	}
}

func TestConversionErrorIsPassedThrough(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	target := schema.GroupVersion{Group: "apps", Version: "v9"}
	_, want := s.Scheme.ConvertToVersion(unnormalized(), target)
	got, err := s.Convertor.ConvertToVersion(unnormalized(), target)
	if err == nil || want == nil || err.Error() != want.Error() {
		t.Errorf("error is %v, want %v", err, want)
	}
	if got != nil {
		t.Errorf("got an object along with the error: %v", got)
	}
}

func TestStoredObjects(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{CBOR: true})
	for _, mediaType := range encodings() {
		for name, into := range map[string]*appsv1.DaemonSet{"a new object": nil, "an existing object": {}} {
			t.Run(mediaType+" into "+name, func(t *testing.T) {
				t.Parallel()
				decoder := s.Storage.DecoderToVersion(serializer(t, s.Codecs, mediaType).Serializer, appsHub)
				var target runtime.Object
				if into != nil {
					target = into
				}
				obj, gvk, err := decoder.Decode(encoded(t, s, mediaType, unnormalized()), nil, target)
				require.NoError(t, err)
				if kind := obj.GetObjectKind().GroupVersionKind(); !kind.Empty() {
					t.Errorf("the decoded object has the kind %s, want none", kind)
				}
				if want := appsV1.WithKind("DaemonSet"); *gvk != want {
					t.Errorf("decoded kind = %s, want %s", gvk, want)
				}
				if summarize(obj) != normalized {
					t.Errorf("got %s, want %s", summarize(obj), normalized)
				}
			})
		}
	}
}

// sameUIDDecoder returns objects that share their UID string, as encoding/json does.
type sameUIDDecoder struct{}

func (sameUIDDecoder) Decode([]byte, *schema.GroupVersionKind, runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	return &appsv1.DaemonSet{UID: "uid"}, new(appsV1.WithKind("DaemonSet")), nil
}

// The list cache tells the states of an object apart by the address of that string.
func TestEachStoredObjectHasItsOwnUIDString(t *testing.T) {
	t.Parallel()
	decoder := newScheme(t, scheme.Native(groups()), scheme.Options{}).Storage.DecoderToVersion(sameUIDDecoder{}, appsHub)
	decode := func() string {
		obj, _, err := decoder.Decode(nil, nil, nil)
		require.NoError(t, err)
		return string(obj.(*appsv1.DaemonSet).UID)
	}
	first, second := decode(), decode()
	if first != "uid" || second != "uid" {
		t.Errorf("got the UIDs %q and %q, want uid", first, second)
	}
	if reflect.ValueOf(first).UnsafePointer() == reflect.ValueOf(second).UnsafePointer() {
		t.Error("two decoded objects share their UID string")
	}
}

func TestStoredObjectsThatAreBroken(t *testing.T) {
	t.Parallel()
	s := newScheme(t, scheme.Native(groups()), scheme.Options{})
	decoder := s.Storage.DecoderToVersion(serializer(t, s.Codecs, runtime.ContentTypeJSON).Serializer, appsHub)
	for body, want := range map[string]string{
		`x`: "couldn't get version/kind",
		`{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"annotations":{"deprecated.daemonset.template.generation":"seven"}}}`: `parsing "seven": invalid syntax`,
	} {
		obj, _, err := decoder.Decode([]byte(body), nil, &appsv1.DaemonSet{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, want one with %s", body, err, want)
		}
		if obj != nil {
			t.Errorf("%s: got an object along with the error", body)
		}
	}
}

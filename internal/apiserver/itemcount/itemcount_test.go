// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protowire"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apiserver"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/randfill"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var counter = NewCounter(scheme.Scheme, apiextensions.Scheme)

// recursive matches most of the fields through which a schema contains schemas.
var recursive = regexp.MustCompile(`^(AllOf|AnyOf|OneOf|Not|Definitions|PatternProperties|AdditionalItems)$`)

func TestJSON(t *testing.T) {
	t.Parallel()
	container := int64(reflect.TypeFor[corev1.Container]().Size())
	if container > anyStruct {
		t.Errorf("anyStruct is less than the %d bytes of a container", container)
	}
	for document, want := range map[string]Count{
		`{ }`:                         {Items: 1},
		`[[], {}, 1]`:                 {Items: 4, Indents: 3},
		`{"a": {"b": [1, 2]}}`:        {Items: 5, Indents: 9},
		`["a,[{", "\",", "\\", 0]`:    {Items: 5, Indents: 4},
		`{"initContainers":[0,null]}`: {Items: 4, Indents: 5, StructBytes: 2 * container},
		`{"initContainers":{"a":0}}`:  {Items: 3, Indents: 3},
		`{"\u0063ontainers":[{}]}`:    {Items: 3, Indents: 3, StructBytes: anyStruct},
		`]],["`:                       {Items: 2, Indents: 1},
	} {
		want.Bytes = int64(len(document))
		if diff := cmp.Diff(want, counter.JSON([]byte(document))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", document, diff)
		}
	}
}

// encodings returns an object as JSON, YAML, CBOR and protobuf.
func encodings(t *testing.T, object runtime.Object) (asJSON, asYAML, asCBOR, asProtobuf []byte) {
	t.Helper()
	kinds, _, err := scheme.Scheme.ObjectKinds(object)
	require.NoError(t, err)
	object.GetObjectKind().SetGroupVersionKind(kinds[0])
	asJSON, err = json.Marshal(object)
	require.NoError(t, err)
	asYAML, err = yaml.JSONToYAML(asJSON)
	require.NoError(t, err)
	asCBOR, err = cbor.Marshal(object)
	require.NoError(t, err)
	asProtobuf, err = runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object)
	require.NoError(t, err)
	return asJSON, asYAML, asCBOR, asProtobuf
}

func TestMediaTypesAgree(t *testing.T) {
	t.Parallel()
	const entries = 1000
	pod := func(spec corev1.PodSpec) runtime.Object {
		return &appsv1.DaemonSet{Spec: appsv1.DaemonSetSpec{Template: corev1.PodTemplateSpec{Spec: spec}}}
	}
	labels, list := map[string]string{}, "["+strings.Repeat("0,", entries-1)+"0]"
	for i := range entries {
		labels[strings.Repeat("k", i+1)] = "v"
	}
	for name, tt := range map[string]struct {
		object runtime.Object
		want   int64
	}{
		"structs": {pod(corev1.PodSpec{Tolerations: make([]corev1.Toleration, entries)}), entries},
		"strings": {pod(corev1.PodSpec{Containers: []corev1.Container{{Args: make([]string, entries)}}}), entries},
		"numbers": {pod(corev1.PodSpec{SecurityContext: &corev1.PodSecurityContext{SupplementalGroups: make([]int64, entries)}}), entries},
		"a map":   {&corev1.Secret{Labels: labels}, entries},
		"a list in a map": {&certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
			Extra: map[string]certificatesv1.ExtraValue{"a": slices.Repeat([]string{"text"}, entries)},
		}}, entries},
		"embedded JSON": {&appsv1.ControllerRevision{Data: runtime.RawExtension{Raw: []byte(`{"a":` + list + `}`)}}, entries},
		"managedFields": {&corev1.Secret{
			ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(`{"a":` + list + `}`)}}}, entries},
		"text that looks like JSON":      {&corev1.ConfigMap{Data: map[string]string{"a": list}}, 0},
		"bytes that look like a message": {&corev1.Secret{Data: map[string][]byte{"a": []byte(strings.Repeat("\x0a\x00", entries))}}, 0},
	} {
		asJSON, asYAML, asCBOR, asProtobuf := encodings(t, tt.object)
		fromYAML, err := counter.YAML(asYAML)
		require.NoError(t, err)
		fromJSON := counter.JSON(asJSON)
		for format, got := range map[string]Count{"JSON": fromJSON, "YAML": fromYAML, "CBOR": counter.CBOR(asCBOR), "protobuf": counter.Stored(asProtobuf)} {
			const otherFields = 25
			if got.Items < tt.want || got.Items > tt.want+otherFields || max(got.StructBytes-fromJSON.StructBytes, fromJSON.StructBytes-got.StructBytes) > otherFields*anyStruct {
				t.Errorf("%s as %s: got %+v, want %d items and %d bytes of structs", name, format, got, tt.want, fromJSON.StructBytes)
			}
		}
		if bound := YAMLBound(asYAML); bound.Items < fromYAML.Items {
			t.Errorf("%s: the bound %d is below the count %d", name, bound.Items, fromYAML.Items)
		}
	}
}

// A message that cannot be followed counts as the worst case, which would refuse an ordinary object.
func TestEveryKindCanBeFollowed(t *testing.T) {
	t.Parallel()
	followed := 0
	for _, kinds := range counter.schemes {
		for kind, goType := range kinds.AllKnownTypes() {
			object, ok := reflect.TypeAssert[interface{ Marshal() ([]byte, error) }](reflect.New(goType))
			if !ok || kind.Version == runtime.APIVersionInternal {
				continue
			}
			skipObject := func(*runtime.Object, randfill.Continue) {}
			randfill.NewWithSeed(1).NilChance(0).NumElements(1, 1).MaxDepth(16).Funcs(skipObject).SkipFieldsWithPattern(recursive).Fill(object)
			encoded, err := object.Marshal()
			require.NoError(t, err)
			if !counter.countMessage(&Count{}, encoded, goType, 1) {
				t.Errorf("%s cannot be followed", kind)
			}
			followed++
		}
	}
	if followed < 100 {
		t.Errorf("only %d kinds were tried", followed)
	}
}

func TestYAMLAliases(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("x", 1000)
	got, err := counter.YAML([]byte("a: &a [" + text + ", 1]\nb: [*a, *a, *a]"))
	require.NoError(t, err)
	if got.Items != 14 || got.Bytes != 4006 {
		t.Errorf("got %+v, want 14 items and 4006 bytes", got)
	}

	// The count of a document that the decoder gives up on must not overflow.
	nested := "a0: &a0 [x]\n"
	for name := 'b'; name <= 'z'; name++ {
		nested += string(name) + "0: &" + string(name) + "0 [" + strings.Repeat("*"+string(name-1)+"0,", 10) + "]\n"
	}
	got, err = counter.YAML([]byte(nested))
	require.NoError(t, err)
	if _, err := yaml.YAMLToJSON([]byte(nested)); err == nil || got.Items < 1000 || got.Items > 50_000 {
		t.Errorf("got %+v and the decoder's error %v, want an error and the items until then", got, err)
	}
}

func TestCBOROfIndefiniteLength(t *testing.T) {
	t.Parallel()
	// A map whose key has two chunks, and whose value is a tagged list of three maps.
	document := "\xbf\x7f\x63con\x67tainers\xff\xd9\xd9\xf7\x9f\xa0\xa0\xa0\xff\xff"
	want := Count{Items: 5, Bytes: int64(len(document)), StructBytes: 3 * anyStruct, Indents: 7}
	if diff := cmp.Diff(want, counter.CBOR([]byte(document))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestProtobufThatCannotBeFollowed(t *testing.T) {
	t.Parallel()
	entries := []byte(strings.Repeat("\x0a\x00", 1000))
	nest := func(number protowire.Number, content []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), content)
	}
	csr := runtime.TypeMeta{APIVersion: "certificates.k8s.io/v1", Kind: "CertificateSigningRequest"}
	for name, envelope := range map[string]runtime.Unknown{
		"no kind":                 {Raw: nest(3, entries)},
		"a malformed end":         {TypeMeta: csr, Raw: nest(3, append(entries, 0xff))},
		"a wrong tag in an entry": {TypeMeta: csr, Raw: nest(2, nest(6, protowire.AppendBytes(protowire.AppendTag(nil, 2, protowire.VarintType), entries)))},
	} {
		encoded, err := envelope.Marshal()
		require.NoError(t, err)
		if got := counter.Protobuf(append([]byte(protobufPrefix), encoded...)); got.Items < 1000 {
			t.Errorf("%s: got %d items, want at least 1000", name, got.Items)
		}
	}
}

func TestDamagedDocuments(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	asJSON, _, asCBOR, asProtobuf := encodings(t, &corev1.Pod{
		Name: "a", Labels: map[string]string{"a": "b"},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Args: []string{"a", `"`}}}},
	})
	for _, document := range [][]byte{asJSON, append([]byte(cborPrefix), asCBOR...), asProtobuf} {
		for range 5000 {
			damaged := []byte(string(document[:1+random.IntN(len(document))]))
			damaged[random.IntN(len(damaged))] = byte(random.IntN(256))
			if got := counter.Stored(damaged); got.Items > int64(len(damaged))+1 {
				t.Fatalf("%q has %d items", damaged, got.Items)
			}
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package intern

import (
	"fmt"
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unsafe"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newCSR(n int) *certificatesv1.CertificateSigningRequest {
	now := metav1.Now()
	return &certificatesv1.CertificateSigningRequest{
		Name: fmt.Sprint("request-", n), UID: types.UID(fmt.Sprint("uid-", n)), ResourceVersion: fmt.Sprint(n), Labels: map[string]string{"team": strings.Clone("agents")},
		ManagedFields: []metav1.ManagedFieldsEntry{{
			Manager: strings.Clone("agent"), Operation: "Update", APIVersion: "certificates.k8s.io/v1", Time: &now, FieldsType: "FieldsV1",
			FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{".":{},"f:team":{}}}}`),
		}},
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request: []byte("a request"), SignerName: strings.Clone("example.com/agents"), Usages: []certificatesv1.KeyUsage{"digital signature", "client auth"},
			Username: "alice", Groups: []string{"system:authenticated"},
			Extra: map[string]certificatesv1.ExtraValue{"authentication.kubernetes.io/credential-id": {"X509SHA256=c87cd87008884abd3424b3548ebc5c52"}},
		},
	}
}

func newDaemonSet(n int) *appsv1.DaemonSet {
	labels := map[string]string{"app": "agent"}
	return &appsv1.DaemonSet{
		Namespace: "ns", Name: fmt.Sprint("set-", n), UID: types.UID(fmt.Sprint("uid-", n)), Labels: labels,
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
				RestartPolicy: "Always", Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent"}, {Name: "logs", Image: "registry.example/logs"}},
			}},
		},
	}
}

func TestEqualValuesAreShared(t *testing.T) {
	var p Pool
	first, second := newCSR(1), newCSR(2)
	first.Kind, second.Kind = strings.Clone("Request"), strings.Clone("Request")
	want := second.DeepCopy()
	p.intern(first)
	p.intern(second)
	if diff := cmp.Diff(want, second); diff != "" {
		t.Errorf("the object has changed: %s", diff)
	}
	first.Labels["team"] = "others"
	first.Spec.Extra["more"] = nil
	if second.Labels["team"] != "others" || len(second.Spec.Extra) != 2 {
		t.Error("the maps are not shared")
	}
	if first.ManagedFields[0].FieldsV1 != second.ManagedFields[0].FieldsV1 {
		t.Error("the managedFields field sets are not shared")
	}
	if unsafe.StringData(first.Spec.SignerName) != unsafe.StringData(second.Spec.SignerName) {
		t.Error("the signer's name is not shared")
	}
	if unsafe.StringData(first.Kind) == unsafe.StringData(second.Kind) {
		t.Error("the kind was interned, but its address identifies the object's document")
	}
	if unsafe.StringData(string(first.UID)) == unsafe.StringData(string(second.UID)) {
		t.Error("the UID was interned, but the list cache needs each object's UID string to have its own address")
	}
	first.Spec.Groups = append(first.Spec.Groups, "mine")
	if more := append(second.Spec.Groups, "ours"); first.Spec.Groups[1] != "mine" || more[1] != "ours" {
		t.Error("append modified another object's slice")
	}
}

func TestLongValuesAreNotShared(t *testing.T) {
	var p Pool
	long := strings.Repeat("long", 100)
	for range 2 {
		object := newCSR(1)
		object.Annotations = map[string]string{"note": long}
		p.intern(object)
		if object.Annotations["note"] != long {
			t.Fatal("the annotation has changed")
		}
		object.Annotations["note"] = "short"
	}
}

func TestOnlyEqualValuesAreShared(t *testing.T) {
	long := strings.Repeat("a", 253) + "/" + strings.Repeat("b", 63)
	many := map[string]string{}
	for n := range 1000 {
		many[strconv.Itoa(n)] = ""
	}
	labelled := []map[string]string{
		{long: "app", long + "c": "agent"}, {"app": "agent"}, {"app": ""}, {"": "app"}, {}, nil, {"a": "b", "c": "d"}, {"a": "bc", "d": ""}, {long: ""}, many,
		{"a": long}, {"a": strings.Repeat("a", maxValueBytes)}, {"a": strings.Repeat("a", maxValueBytes-1)}, {"a": strings.Repeat("a", maxValueBytes+1)},
	}
	lists := [][]string{{"a", "b"}, {"ab"}, {"a", "b", ""}, {}, nil, {""}, {long}, slices.Sorted(maps.Keys(many))}
	var p Pool
	for range 2 {
		for _, labels := range labelled {
			for _, groups := range lists {
				object := &certificatesv1.CertificateSigningRequest{
					Labels: labels, Annotations: labels, ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(strings.Repeat(fmt.Sprint(groups), 9))}},
					Spec: certificatesv1.CertificateSigningRequestSpec{Groups: groups, Extra: map[string]certificatesv1.ExtraValue{"a": groups, "b": nil}},
				}
				want := object.DeepCopy()
				p.intern(object)
				if diff := cmp.Diff(want, object); diff != "" {
					t.Fatal(diff)
				}
			}
		}
	}
	if limit := maxFieldsBytes; cap(p.scratch) > 2*limit {
		t.Errorf("the scratch buffer holds %d bytes, for values of at most %d", cap(p.scratch), limit)
	}
}

// TestKeysDoNotCollide checks that different values get different pool keys, because out-of-tree kinds may have any field type.
func TestKeysDoNotCollide(t *testing.T) {
	parts := []string{"", "a", "b", "c", "\x00", "\x01", "\x01a", strings.Repeat("x", 127), strings.Repeat("x", 128), strings.Repeat("x", maxValueBytes+1)}
	random := rand.New(rand.NewSource(1))
	var value func(typ reflect.Type) reflect.Value
	value = func(typ reflect.Type) reflect.Value {
		v, size := reflect.New(typ).Elem(), random.Intn(5)-1
		switch {
		case typ == reflect.TypeFor[*metav1.FieldsV1]() && size > 0:
			v.Set(reflect.ValueOf(metav1.NewFieldsV1(parts[random.Intn(len(parts))])))
		case typ.Kind() == reflect.String:
			v.SetString(parts[random.Intn(len(parts))])
		case typ.Kind() == reflect.Slice && size >= 0:
			v.Set(reflect.MakeSlice(typ, size, size))
			for i := range size {
				v.Index(i).Set(value(typ.Elem()))
			}
		case typ.Kind() == reflect.Map && size >= 0:
			v.Set(reflect.MakeMap(typ))
			for range size {
				v.SetMapIndex(value(typ.Key()), value(typ.Elem()))
			}
		}
		return v
	}
	for _, typ := range []reflect.Type{
		reflect.TypeFor[string](), reflect.TypeFor[[]string](), reflect.TypeFor[map[string]string](), reflect.TypeFor[map[string][]string](),
		reflect.TypeFor[map[string]map[string]string](), reflect.TypeFor[map[string][]map[string]string](), reflect.TypeFor[map[string]map[string][]string](),
		reflect.TypeFor[*metav1.FieldsV1](), reflect.TypeFor[map[string]*metav1.FieldsV1](),
	} {
		seen := map[string]reflect.Value{}
		for range 20_000 {
			v := value(typ)
			content, ok := appendKey(nil, v)
			if !ok {
				continue
			}
			if same, ok := seen[string(content)]; ok && !reflect.DeepEqual(same.Interface(), v.Interface()) {
				t.Fatalf("%s: %#v and %#v have the same key", typ, same, v)
			}
			seen[string(content)] = v
		}
		if len(seen) < len(parts)/2 {
			t.Errorf("%s: only %d distinct values could be interned, too few to test for collisions", typ, len(seen))
		}
	}
}

func TestSharingChangesNothing(t *testing.T) {
	scheme := runtime.NewScheme()
	require.NoError(t, appsv1.AddToScheme(scheme))
	require.NoError(t, certificatesv1.AddToScheme(scheme))
	var p Pool
	for seed := range int64(300) {
		for _, object := range []runtime.Object{&appsv1.DaemonSet{}, &certificatesv1.CertificateSigningRequest{}} {
			// Use few distinct strings, so that many values are equal.
			filler := fuzzer.FuzzerFor(fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, func(serializer.CodecFactory) []any {
				return []any{func(s *string, c randfill.Continue) { *s = strings.Repeat("s", []int{0, 1, 2, 200, 300}[c.Intn(5)]) }}
			}), rand.NewSource(seed), serializer.NewCodecFactory(scheme)).NumElements(0, 3)
			filler.Fill(object)
			want := object.DeepCopyObject()
			p.intern(object)
			if diff := cmp.Diff(want, object); diff != "" {
				t.Fatalf("seed %d: %s", seed, diff)
			}
		}
	}
}

func TestPoolIsBounded(t *testing.T) {
	var p Pool
	for n := range 20_000 {
		object := newCSR(n)
		object.Spec.Username = fmt.Sprint("user-", n)
		p.intern(object)
		if p.size > generationBytes {
			t.Fatalf("the pool holds %d bytes after %d objects, want at most generationBytes", p.size, n)
		}
	}
	if limit := generationBytes / entryOverhead; len(p.young) > limit || len(p.old) > limit {
		t.Errorf("the generations hold %d and %d values, want at most %d each", len(p.young), len(p.old), limit)
	}
	if _, ok := p.young[poolKey{reflect.TypeFor[string](), "\x05agent"}]; !ok {
		t.Error("a value that every object uses was evicted")
	}
}

func TestVerifyDetectsMutation(t *testing.T) {
	for name, change := range map[string]func(*certificatesv1.CertificateSigningRequest){
		"a label": func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels["more"] = "" },
		"a group": func(csr *certificatesv1.CertificateSigningRequest) { csr.Spec.Groups[0] = "others" },
		"managedFields": func(csr *certificatesv1.CertificateSigningRequest) {
			csr.ManagedFields[0].FieldsV1.SetRawBytes([]byte("{}"))
		},
	} {
		var p Pool
		object := newCSR(1)
		p.intern(object)
		require.NoError(t, p.Verify())
		object.Spec.Username = "another" // replaces the field, not the shared value
		require.NoError(t, p.Verify())
		change(object)
		if p.Verify() == nil {
			t.Errorf("%s: the modification was not detected", name)
		}
	}
}

func BenchmarkIntern(b *testing.B) {
	for name, object := range map[string]runtime.Object{"request": newCSR(1), "set": newDaemonSet(1)} {
		b.Run(name, func(b *testing.B) {
			var p Pool
			b.ReportAllocs()
			for b.Loop() {
				p.intern(object)
			}
		})
	}
}

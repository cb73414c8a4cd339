// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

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
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
	"sigs.k8s.io/randfill"
)

func somebodysRequest(n int) *certificatesv1.CertificateSigningRequest {
	now := metav1.Now()
	return &certificatesv1.CertificateSigningRequest{
		ObjectMeta: metav1.ObjectMeta{
			Name: fmt.Sprint("request-", n), UID: types.UID(fmt.Sprint("uid-", n)), ResourceVersion: fmt.Sprint(n), Labels: map[string]string{"team": strings.Clone("agents")},
			ManagedFields: []metav1.ManagedFieldsEntry{{
				Manager: strings.Clone("agent"), Operation: "Update", APIVersion: "certificates.k8s.io/v1", Time: &now, FieldsType: "FieldsV1",
				FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{".":{},"f:team":{}}}}`),
			}},
		},
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request: []byte("a request"), SignerName: strings.Clone("example.com/agents"), Usages: []certificatesv1.KeyUsage{"digital signature", "client auth"},
			Username: "somebody", Groups: []string{"system:authenticated"},
			Extra: map[string]certificatesv1.ExtraValue{"authentication.kubernetes.io/credential-id": {"X509SHA256=c87cd87008884abd3424b3548ebc5c52"}},
		},
	}
}

func someSet(n int) *appsv1.DaemonSet {
	labels := map[string]string{"app": "agent"}
	return &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: fmt.Sprint("set-", n), UID: types.UID(fmt.Sprint("uid-", n)), Labels: labels},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
				RestartPolicy: "Always", Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent"}, {Name: "logs", Image: "registry.example/logs"}},
			}},
		},
	}
}

func TestAlikeObjectsShare(t *testing.T) {
	var a alike
	first, second := somebodysRequest(1), somebodysRequest(2)
	want := second.DeepCopy()
	a.share(first)
	a.share(second)
	if diff := cmp.Diff(want, second); diff != "" {
		t.Errorf("the object has changed: %s", diff)
	}
	first.Labels["team"] = "others"
	first.Spec.Extra["more"] = nil
	if second.Labels["team"] != "others" || len(second.Spec.Extra) != 2 {
		t.Error("the maps are not shared")
	}
	if first.ManagedFields[0].FieldsV1 != second.ManagedFields[0].FieldsV1 {
		t.Error("the names of fields are not shared")
	}
	if unsafe.StringData(first.Spec.SignerName) != unsafe.StringData(second.Spec.SignerName) {
		t.Error("the signer's name is not shared")
	}
	if unsafe.StringData(string(first.UID)) == unsafe.StringData(string(second.UID)) {
		t.Error("the UID is shared: lists tell by its place which object is which")
	}
	first.Spec.Groups = append(first.Spec.Groups, "mine")
	if more := append(second.Spec.Groups, "ours"); first.Spec.Groups[1] != "mine" || more[1] != "ours" { //nolint:gocritic // that is the question
		t.Error("who appends to a list changes that of others")
	}
}

func TestLongValuesAreNotShared(t *testing.T) {
	var a alike
	long := strings.Repeat("long", 100)
	for range 2 {
		object := somebodysRequest(1)
		object.Annotations = map[string]string{"note": long}
		a.share(object)
		if object.Annotations["note"] != long {
			t.Fatal("the annotation has changed")
		}
		object.Annotations["note"] = "short"
	}
}

// Two values may only be taken for each other if they are equal, however long their parts are.
func TestOnlyEqualValuesAreShared(t *testing.T) {
	long := strings.Repeat("a", 253) + "/" + strings.Repeat("b", 63)
	many := map[string]string{}
	for n := range 1000 {
		many[strconv.Itoa(n)] = ""
	}
	labelled := []map[string]string{
		{long: "app", long + "c": "agent"}, {"app": "agent"}, {"app": ""}, {"": "app"}, {}, nil, {"a": "b", "c": "d"}, {"a": "bc", "d": ""}, {long: ""}, many,
		{"a": long}, {"a": strings.Repeat("a", longestAlike)}, {"a": strings.Repeat("a", longestAlike-1)}, {"a": strings.Repeat("a", longestAlike+1)},
	}
	lists := [][]string{{"a", "b"}, {"ab"}, {"a", "b", ""}, {}, nil, {""}, {long}, slices.Sorted(maps.Keys(many))}
	var a alike
	for range 2 {
		for _, labels := range labelled {
			for _, groups := range lists {
				object := &certificatesv1.CertificateSigningRequest{
					ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: labels, ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(strings.Repeat(fmt.Sprint(groups), 9))}}},
					Spec:       certificatesv1.CertificateSigningRequestSpec{Groups: groups, Extra: map[string]certificatesv1.ExtraValue{"a": groups, "b": nil}},
				}
				want := object.DeepCopy()
				a.share(object)
				if diff := cmp.Diff(want, object); diff != "" {
					t.Fatal(diff)
				}
			}
		}
	}
	if most := longestFields; cap(a.scratch) > 2*most {
		t.Errorf("%d bytes are kept to compare with, of values of at most %d", cap(a.scratch), most)
	}
}

// Kinds of others may have fields of any type.
func TestOnlyEqualValuesHaveTheSameContent(t *testing.T) {
	parts := []string{"", "a", "b", "c", "\x00", "\x01", "\x01a", strings.Repeat("x", 127), strings.Repeat("x", 128), strings.Repeat("x", longestAlike+1)}
	random := rand.New(rand.NewSource(1))
	var value func(of reflect.Type) reflect.Value
	value = func(of reflect.Type) reflect.Value {
		v, size := reflect.New(of).Elem(), random.Intn(5)-1
		switch {
		case of == reflect.TypeFor[*metav1.FieldsV1]() && size > 0:
			v.Set(reflect.ValueOf(metav1.NewFieldsV1(parts[random.Intn(len(parts))])))
		case of.Kind() == reflect.String:
			v.SetString(parts[random.Intn(len(parts))])
		case of.Kind() == reflect.Slice && size >= 0:
			v.Set(reflect.MakeSlice(of, size, size))
			for i := range size {
				v.Index(i).Set(value(of.Elem()))
			}
		case of.Kind() == reflect.Map && size >= 0:
			v.Set(reflect.MakeMap(of))
			for range size {
				v.SetMapIndex(value(of.Key()), value(of.Elem()))
			}
		}
		return v
	}
	for _, of := range []reflect.Type{
		reflect.TypeFor[string](), reflect.TypeFor[[]string](), reflect.TypeFor[map[string]string](), reflect.TypeFor[map[string][]string](),
		reflect.TypeFor[map[string]map[string]string](), reflect.TypeFor[map[string][]map[string]string](), reflect.TypeFor[map[string]map[string][]string](),
		reflect.TypeFor[*metav1.FieldsV1](), reflect.TypeFor[map[string]*metav1.FieldsV1](),
	} {
		seen := map[string]reflect.Value{}
		for range 20_000 {
			v := value(of)
			content, ok := appendContent(nil, v)
			if !ok {
				continue
			}
			if same, ok := seen[string(content)]; ok && !reflect.DeepEqual(same.Interface(), v.Interface()) {
				t.Fatalf("%s: %#v and %#v are taken for the same", of, same, v)
			}
			seen[string(content)] = v
		}
		if len(seen) < len(parts)/2 {
			t.Errorf("%s: only %d values may be shared", of, len(seen))
		}
	}
}

// Whatever an object has, it's the same after others have shared with it.
func TestSharingChangesNothing(t *testing.T) {
	scheme := runtime.NewScheme()
	must(t, appsv1.AddToScheme(scheme))
	must(t, certificatesv1.AddToScheme(scheme))
	var a alike
	for seed := range int64(300) {
		for _, object := range []runtime.Object{&appsv1.DaemonSet{}, &certificatesv1.CertificateSigningRequest{}} {
			// A few values each, many of which are the same.
			filler := fuzzer.FuzzerFor(fuzzer.MergeFuzzerFuncs(metafuzzer.Funcs, func(serializer.CodecFactory) []any {
				return []any{func(s *string, c randfill.Continue) { *s = strings.Repeat("s", []int{0, 1, 2, 200, 300}[c.Intn(5)]) }}
			}), rand.NewSource(seed), serializer.NewCodecFactory(scheme)).NumElements(0, 3)
			filler.Fill(object)
			want := object.DeepCopyObject()
			a.share(object)
			if diff := cmp.Diff(want, object); diff != "" {
				t.Fatalf("seed %d: %s", seed, diff)
			}
		}
	}
}

// What is kept of old objects is bounded.
func TestValuesOfThePastAreForgotten(t *testing.T) {
	var a alike
	for n := range 20_000 {
		object := somebodysRequest(n)
		object.Spec.Username = fmt.Sprint("user-", n)
		a.share(object)
		if a.size > alikeBytes {
			t.Fatalf("%d bytes are kept after %d objects", a.size, n)
		}
	}
	if most := alikeBytes / perValue; len(a.young) > most || len(a.old) > most {
		t.Errorf("%d and %d values are kept, at most %d each are right", len(a.young), len(a.old), most)
	}
	if _, ok := a.young[content{reflect.TypeFor[string](), "\x05agent"}]; !ok {
		t.Error("what all have is forgotten")
	}
}

func TestWhatIsChangedInPlaceIsFound(t *testing.T) {
	for name, change := range map[string]func(*certificatesv1.CertificateSigningRequest){
		"a label": func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels["more"] = "" },
		"a group": func(csr *certificatesv1.CertificateSigningRequest) { csr.Spec.Groups[0] = "others" },
		"managedFields": func(csr *certificatesv1.CertificateSigningRequest) {
			csr.ManagedFields[0].FieldsV1.SetRawBytes([]byte("{}"))
		},
	} {
		var a alike
		object := somebodysRequest(1)
		a.share(object)
		must(t, a.check())
		object.Spec.Username = "another" // this one's own
		must(t, a.check())
		if change(object); a.check() == nil {
			t.Errorf("%s: nobody noticed", name)
		}
	}
}

// What a watch cache holds shares, what is read to be changed doesn't.
func TestOnlyWhatIsKeptIsShared(t *testing.T) {
	e := start(t)
	labels := map[string]string{"team": "agents"}
	create := func(s storage.Interface, name string) {
		pod := &example.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, Labels: labels}}
		must(t, s.Create(t.Context(), podsPrefix+"ns/"+name, pod, &example.Pod{}, 0))
	}
	s, destroy, err := storageFactory{e, &e.alike}.newStorage(podConfig(t, false), podsPrefix, newPod, newPodList)
	must(t, err)
	defer destroy()
	watching, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{ResourceVersion: "1", Predicate: storage.Everything, Recursive: true})
	must(t, err)
	defer watching.Stop()
	create(s, "one")
	create(s, "two")

	seen := (<-watching.ResultChan()).Object.(*example.Pod)
	var list example.PodList
	must(t, s.GetList(t.Context(), podsPrefix, storage.ListOptions{Predicate: storage.Everything, Recursive: true}, &list))
	var own example.Pod
	must(t, s.Get(t.Context(), podsPrefix+"ns/one", storage.GetOptions{}, &own))
	place := func(pod *example.Pod) uintptr { return reflect.ValueOf(pod.Labels).Pointer() }
	if place(seen) != place(&list.Items[0]) || place(seen) != place(&list.Items[1]) {
		t.Error("the labels of what is listed and what is watched are not shared")
	}
	if place(&own) == place(seen) {
		t.Error("the labels of an object that was read by itself are shared")
	}
}

func BenchmarkAlike(b *testing.B) {
	for name, object := range map[string]runtime.Object{"request": somebodysRequest(1), "set": someSet(1)} {
		b.Run(name, func(b *testing.B) {
			var a alike
			b.ReportAllocs()
			for b.Loop() {
				a.share(object)
			}
		})
	}
}

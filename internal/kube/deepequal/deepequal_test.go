// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package deepequal

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/randfill"
)

// Each pair differs in at most one value, at a random place.
func TestResultsMatchTheLibraries(t *testing.T) {
	t.Parallel()
	results := map[[2]bool]int{}
	for seed := range int64(300) {
		filler := randfill.NewWithSeed(seed).NilChance(0.3).NumElements(0, 2).Funcs(
			func(q *resource.Quantity, c randfill.Continue) {
				*q = resource.MustParse([]string{"1Ki", "1024", "1"}[c.Intn(3)])
			},
			func(f *metav1.FieldsV1, c randfill.Continue) { f.SetRawBytes([]byte(c.String(2))) },
		)
		a := &corev1.Pod{}
		filler.Fill(a)
		b := a.DeepCopy()
		places := settable(reflect.ValueOf(b).Elem())
		var choice uint32
		filler.Fill(&choice)
		filler.Fill(places[int(choice)%len(places)].Addr().Interface())

		want := [2]bool{equality.Semantic.DeepEqual(a, b), reflect.DeepEqual(a, b)}
		if got := [2]bool{Semantic(a, b), Identical(reflect.ValueOf(a), reflect.ValueOf(b))}; got != want {
			t.Errorf("seed %d: Semantic and Identical returned %v, want %v", seed, got, want)
		}
		results[want]++
	}
	if len(results) != 3 {
		t.Errorf("the pairs do not cover each possible result: %v", results)
	}
}

func settable(v reflect.Value) []reflect.Value {
	if !v.CanSet() {
		return nil
	}
	places := []reflect.Value{v}
	switch v.Kind() {
	case reflect.Pointer:
		places = append(places, settable(v.Elem())...)
	case reflect.Slice:
		for i := range v.Len() {
			places = append(places, settable(v.Index(i))...)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			places = append(places, settable(field)...)
		}
	}
	return places
}

func TestIdenticalDocuments(t *testing.T) {
	t.Parallel()
	documents := []map[string]any{nil, {}, {"a": nil}, {"b": nil}, {"a": 1}, {"a": 1.0}, {"a": []any{1}}, {"a": []byte("a")}, {"a": [1]int{1}}, {"a": [1]int{2}}}
	for i, a := range documents {
		for j, b := range documents {
			if got := Identical(reflect.ValueOf(a), reflect.ValueOf(b)); got != (i == j) {
				t.Errorf("Identical(%#v, %#v) = %t", a, b, got)
			}
		}
	}
}

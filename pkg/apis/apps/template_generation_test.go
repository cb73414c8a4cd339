// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps_test

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// limit is the maximum total size of an object's annotation keys and values, in bytes.
const limit = 256 << 10

func annotationOfSize(size int) map[string]string {
	return map[string]string{"filler": strings.Repeat("x", size-len("filler"))}
}

func withTemplateGeneration(annotations map[string]string, value string) map[string]string {
	all := maps.Clone(annotations)
	all[appsv1.DeprecatedTemplateGeneration] = value
	return all
}

func TestTemplateGeneration(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		annotations map[string]string
		selfLink    string
		want        int64
	}{
		"absent":                       {},
		"a number":                     {annotations: generation("12"), want: 12},
		"a negative number":            {annotations: generation("-2"), want: -2},
		"garbage":                      {annotations: generation("x")},
		"out of range":                 {annotations: generation("99999999999999999999")},
		"hidden":                       {selfLink: "deprecated.daemonset.template.generation=7;/apis/x", want: 7},
		"hidden and in the annotation": {annotations: generation("3"), selfLink: "deprecated.daemonset.template.generation=7;", want: 3},
		"selfLink sent by a client":    {selfLink: "/apis/apps/v1/daemonsets/x"},
		"malformed hidden value":       {selfLink: "deprecated.daemonset.template.generation=seven"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ds := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations, ds.SelfLink = test.annotations, test.selfLink })
			if got := apps.TemplateGeneration(ds); got != test.want {
				t.Errorf("got %d, want %d", got, test.want)
			}
		})
	}
}

func TestSetTemplateGeneration(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		annotations map[string]string
		want        map[string]string
	}{
		"no annotations":               {want: generation("4")},
		"others stay":                  {annotations: map[string]string{"a": "b"}, want: withTemplateGeneration(map[string]string{"a": "b"}, "4")},
		"an old value is replaced":     {annotations: generation("3"), want: generation("4")},
		"an invalid value is replaced": {annotations: generation("x"), want: generation("4")},
		"the same one stays":           {annotations: generation("4"), want: generation("4")},
		"a plus sign is lost":          {annotations: generation("+4"), want: generation("4")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shared := maps.Clone(test.annotations)
			ds := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations = shared })
			apps.SetTemplateGeneration(ds, 4)
			if diff := cmp.Diff(test.want, ds.Annotations); diff != "" {
				t.Errorf("annotations (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.annotations, shared); diff != "" {
				t.Errorf("the shared map was modified (-before +after):\n%s", diff)
			}
		})
	}
}

func TestWithoutTemplateGeneration(t *testing.T) {
	t.Parallel()
	plain := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations = map[string]string{"a": "b"} })
	if got := apps.WithoutTemplateGeneration(plain); got != plain {
		t.Error("an object without the annotation was copied")
	}

	ds := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations = withTemplateGeneration(map[string]string{"a": "b"}, "4") })
	before := ds.DeepCopy()
	got := apps.WithoutTemplateGeneration(ds)
	if diff := cmp.Diff(toInternal(t, ds).ObjectMeta, got.ObjectMeta); diff != "" {
		t.Errorf("the metadata differs from that of upstream's internal type (-upstream +got):\n%s", diff)
	}
	if diff := cmp.Diff(before.Spec, got.Spec); diff != "" {
		t.Errorf("the returned spec differs from the input's:\n%s", diff)
	}
	if diff := cmp.Diff(before, ds); diff != "" {
		t.Errorf("the object was changed (-before +after):\n%s", diff)
	}
}

func TestHideTemplateGeneration(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		annotations map[string]string
		selfLink    string
		wantHidden  bool
	}{
		"small annotations hide nothing":                   {annotations: generation("5")},
		"an object without the annotation hides nothing":   {annotations: annotationOfSize(limit + 1)},
		"not hidden if the total is at the limit":          {annotations: withTemplateGeneration(annotationOfSize(limit-len(appsv1.DeprecatedTemplateGeneration)-1), "5")},
		"hidden if the total is one byte over the limit":   {annotations: withTemplateGeneration(annotationOfSize(limit-len(appsv1.DeprecatedTemplateGeneration)), "5"), wantHidden: true},
		"hidden if the other annotations are at the limit": {annotations: withTemplateGeneration(annotationOfSize(limit), "5"), wantHidden: true},
		"the client's selfLink is preserved":               {annotations: withTemplateGeneration(annotationOfSize(limit), "5"), selfLink: "a;b", wantHidden: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shared := maps.Clone(test.annotations)
			ds := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations, ds.SelfLink = shared, test.selfLink })
			before, want := ds.DeepCopy(), apps.TemplateGeneration(ds)

			apps.HideTemplateGeneration(ds)
			if _, visible := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; test.wantHidden && visible {
				t.Error("the template generation annotation is present, want it hidden")
			}
			if changed := !reflect.DeepEqual(before, ds); changed != test.wantHidden {
				t.Errorf("object changed: %t, want %t", changed, test.wantHidden)
			}
			if got := apps.TemplateGeneration(ds); got != want {
				t.Errorf("generation is %d while hidden, want %d", got, want)
			}
			if len(test.annotations) != len(shared) {
				t.Error("the shared map was modified")
			}

			apps.RevealTemplateGeneration(ds)
			if !reflect.DeepEqual(before, ds) {
				t.Error("hiding and revealing changed the object")
			}
		})
	}
}

func TestRevealTemplateGenerationOfClientsSelfLink(t *testing.T) {
	t.Parallel()
	ds := rawDaemonSet(func(ds *appsv1.DaemonSet) {
		ds.Annotations, ds.SelfLink = generation("1"), "deprecated.daemonset.template.generation=9;x"
	})
	before := ds.DeepCopy()
	apps.RevealTemplateGeneration(ds)
	if diff := cmp.Diff(before, ds); diff != "" {
		t.Errorf("a client's selfLink was treated as a hidden annotation (-before +after):\n%s", diff)
	}
}

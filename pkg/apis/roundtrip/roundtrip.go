// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package roundtrip checks that conversion between the versions of an API group loses no data. registry-gen generates a fuzz test
// that calls it.
package roundtrip

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"reflect"
	"runtime/debug"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	"k8s.io/apimachinery/pkg/api/equality"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/diff"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// Check verifies that random objects of each kind survive two round trips: from the hub version through each other version, and
// from each other version through the hub. It returns an error if an object changes. If a type can be converted only when its
// values are valid, pass a custom sigs.k8s.io/randfill function for it in funcs.
func Check(group resource.Group, seed int64, funcs ...any) error {
	scheme := runtime.NewScheme()
	if err := group.Install(scheme, group.GroupVersion()); err != nil {
		return err
	}
	filler := fuzzer.FuzzerFor(metafuzzer.Funcs, rand.NewSource(seed), serializer.NewCodecFactory(scheme)).NumElements(0, 2).MaxDepth(20).Funcs(
		// These types must contain valid JSON, so they cannot be filled with random bytes.
		func(raw *runtime.RawExtension, c randfill.Continue) {
			raw.Raw = fmt.Appendf(nil, `{"n":%d}`, c.Int31())
		},
		func(raw *json.RawMessage, c randfill.Continue) { *raw = fmt.Appendf(nil, `{"n":%d}`, c.Int31()) },
		func(raw *apiextensionsv1.JSON, c randfill.Continue) {
			raw.Raw = fmt.Appendf(nil, `{"n":%d}`, c.Int31())
		},
		func(*metav1.FieldsV1, randfill.Continue) {},
		// Upstream's fuzzer leaves every TypeMeta empty. Fill it, because conversion must preserve a nested TypeMeta.
		func(meta *metav1.TypeMeta, _ randfill.Continue) {
			meta.APIVersion, meta.Kind = "example.com/v1", "Nested"
		},
	).Funcs(funcs...)

	var errs []error
	for _, r := range group.Resources {
		hub := schema.GroupVersionKind{Group: group.Name, Version: group.HubVersion(r), Kind: r.Kind}
		for _, version := range group.Versions {
			spoke := hub.GroupKind().WithVersion(version.Name)
			if spoke == hub || !scheme.Recognizes(spoke) {
				continue
			}
			for _, trip := range []struct{ from, via schema.GroupVersionKind }{{hub, spoke}, {spoke, hub}} {
				if err := check(scheme, filler, trip.from, trip.via); err != nil {
					errs = append(errs, fmt.Errorf("converting %s from %s to %s and back: %w", r.Kind, trip.from.Version, trip.via.Version, err))
				}
			}
		}
	}
	if len(errs) > 0 {
		errs = append(errs, errors.New("if a conversion accepts only valid objects, define roundTripFuncs and regenerate"))
	}
	return errors.Join(errs...)
}

func check(scheme *runtime.Scheme, filler *randfill.Filler, from, via schema.GroupVersionKind) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("panic: %v\n%s", reason, debug.Stack())
		}
	}()
	random, err := scheme.New(from)
	if err != nil {
		return err
	}
	filler.Fill(random)
	random.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	original, err := throughJSON(random)
	if err != nil {
		return err
	}
	converted, err := convert(scheme, original, via)
	if err != nil {
		return err
	}
	result, err := convert(scheme, converted, from)
	if err != nil {
		return err
	}
	if !equality.Semantic.DeepEqual(original, result) {
		return fmt.Errorf("the object changed (-before +after):\n%s", diff.Diff(original, result))
	}
	return nil
}

func convert(scheme *runtime.Scheme, in runtime.Object, to schema.GroupVersionKind) (runtime.Object, error) {
	out, err := scheme.New(to)
	if err != nil {
		return nil, err
	}
	before := in.DeepCopyObject()
	if err := scheme.Convert(in, out, nil); err != nil {
		return nil, err
	}
	// A conversion must not modify its input, because the watch cache shares objects between requests.
	if !equality.Semantic.DeepEqual(before, in) {
		return nil, fmt.Errorf("the conversion to %s modified its input (-before +after):\n%s", to.Version, diff.Diff(before, in))
	}
	return throughJSON(out)
}

// throughJSON encodes obj as JSON and decodes it again. This drops any data that storage or an API response would lose.
func throughJSON(obj runtime.Object) (runtime.Object, error) {
	data, err := json.Marshal(obj)
	if err != nil {
		return nil, err
	}
	decoded := reflect.New(reflect.TypeOf(obj).Elem()).Interface().(runtime.Object)
	return decoded, json.Unmarshal(data, decoded)
}

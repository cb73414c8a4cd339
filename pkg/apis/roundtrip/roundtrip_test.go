// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roundtrip_test

import (
	"errors"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/roundtrip"
)

type (
	hub   = coordinationv1.Lease
	spoke = coordinationv1beta1.Lease
)

// leases returns a test group of Leases. The conversion from v1 (hub) to v1beta1 (spoke) calls afterConversion as its last step.
func leases(afterConversion func(*hub, *spoke)) resource.Group {
	return resource.Group{
		Name: coordinationv1.GroupName, Version: "v1",
		Versions:  []resource.Version{{Name: "v1"}, {Name: "v1beta1"}},
		Resources: []resource.Resource{{Kind: "Lease"}},
		Install: func(scheme *runtime.Scheme, gv schema.GroupVersion) error {
			scheme.AddKnownTypes(gv, &hub{})
			scheme.AddKnownTypes(coordinationv1beta1.SchemeGroupVersion, &spoke{})
			err := scheme.AddConversionFunc(&hub{}, &spoke{}, func(a, b any, _ conversion.Scope) error {
				in, out := a.(*hub), b.(*spoke)
				out.ObjectMeta, out.Spec = in.ObjectMeta, coordinationv1beta1.LeaseSpec(in.Spec)
				afterConversion(in, out)
				return nil
			})
			if err != nil {
				return err
			}
			return scheme.AddConversionFunc(&spoke{}, &hub{}, func(a, b any, _ conversion.Scope) error {
				in, out := a.(*spoke), b.(*hub)
				out.ObjectMeta, out.Spec = in.ObjectMeta, coordinationv1.LeaseSpec(in.Spec)
				return nil
			})
		},
	}
}

// reference is a test kind with a nested TypeMeta. The type parameter gives each API version its own Go type.
type reference[Version any] struct {
	metav1.TypeMeta `json:",inline"`

	Target metav1.TypeMeta `json:"target"`
}

func (r *reference[Version]) DeepCopyObject() runtime.Object { return new(*r) }

func TestCheckFillsNestedTypeMeta(t *testing.T) {
	group := leases(nil)
	group.Install = func(scheme *runtime.Scheme, gv schema.GroupVersion) error {
		a, b := &reference[hub]{}, &reference[spoke]{}
		scheme.AddKnownTypeWithName(gv.WithKind("Lease"), a)
		scheme.AddKnownTypeWithName(coordinationv1beta1.SchemeGroupVersion.WithKind("Lease"), b)
		drop := func(_, _ any, _ conversion.Scope) error { return nil }
		return errors.Join(scheme.AddConversionFunc(a, b, drop), scheme.AddConversionFunc(b, a, drop))
	}
	if err := roundtrip.Check(group, 0); err == nil || !strings.Contains(err.Error(), "the object changed") {
		t.Errorf("got %v, want an error because the conversion drops the Target field", err)
	}
}

func TestCheck(t *testing.T) {
	dropHolder := func(_ *hub, out *spoke) { out.Spec.HolderIdentity = nil }
	emptySpecs := []any{func(*coordinationv1.LeaseSpec, randfill.Continue) {}, func(*coordinationv1beta1.LeaseSpec, randfill.Continue) {}}
	for name, c := range map[string]struct {
		after func(*hub, *spoke)
		funcs []any
		want  string
	}{
		"lossless":           {after: func(*hub, *spoke) {}},
		"drops a field":      {after: dropHolder, want: "the object changed"},
		"field is never set": {after: dropHolder, funcs: emptySpecs},
		"modifies its input": {after: func(in *hub, _ *spoke) { in.Name += "x" }, want: "modified its input"},
	} {
		var err error
		for seed := int64(0); seed < 20 && err == nil; seed++ {
			err = roundtrip.Check(leases(c.after), seed, c.funcs...)
		}
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

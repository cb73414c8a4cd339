// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/scale"
	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

// Lamp has a CRD. Version v1beta1 has the same Go type and another schema, and v1alpha1 has the type OldLamp.
type Lamp struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              LampSpec `json:"spec"`
	Status            struct {
		Bulbs    int32           `json:"bulbs"`
		Selector string          `json:"selector,omitempty"`
		Age      metav1.Duration `json:"age"`
	} `json:"status"`
}

type LampSpec struct {
	Room   string          `json:"room"`
	On     bool            `json:"lit,omitempty"`
	Bulbs  int32           `json:"bulbs,omitempty"`
	Dimmed *bool           `json:"dimmed,omitempty"`
	Timer  metav1.Duration `json:"timer,omitempty"`
	Label  string          `json:"label,omitempty"`
	Plugs  []Plug          `json:"plugs,omitempty"`
}

type Plug struct {
	ID  string `json:"id"`
	Key string `json:"key,omitempty"`
}

type OldLamp struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              struct {
		Place string `json:"place"`
		Bulbs string `json:"bulbs,omitempty"`
	} `json:"spec"`
}

// Desk has only rules, and no OpenAPIModelName method.
type Desk struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              struct {
		Owner   string `json:"owner"`
		Legs    int32  `json:"legs"`
		Wood    string `json:"wood"`
		Drawers []struct {
			Name string `json:"name"`
		} `json:"drawers"`
	} `json:"spec"`
	Status struct {
		Phase string `json:"phase"`
	} `json:"status"`
}

type list[T any] struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []T `json:"items"`
}

type (
	LampList    list[Lamp]
	OldLampList list[OldLamp]
	DeskList    list[Desk]
)

// The kinds redefine their accessors, as cert-manager's Issuer does.
func (l *Lamp) GetObjectMeta() *metav1.ObjectMeta   { return &l.ObjectMeta }
func (l *OldLamp) GetObjectMeta() metav1.Object     { return l }
func (l *OldLamp) GetObjectKind() schema.ObjectKind { return l }
func (d *Desk) GetObjectMeta() metav1.ObjectMeta    { return d.ObjectMeta }

func (l *Lamp) DeepCopyObject() runtime.Object {
	out := *l
	l.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	out.Spec.Plugs = slices.Clone(l.Spec.Plugs)
	if l.Spec.Dimmed != nil {
		out.Spec.Dimmed = new(*l.Spec.Dimmed)
	}
	return &out
}

func (l *OldLamp) DeepCopyObject() runtime.Object {
	out := *l
	l.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

func (d *Desk) DeepCopyObject() runtime.Object {
	out := *d
	d.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// No test modifies the items of a list, or the drawers of a desk.
func (l *LampList) DeepCopyObject() runtime.Object    { return new(*l) }
func (l *OldLampList) DeepCopyObject() runtime.Object { return new(*l) }
func (l *DeskList) DeepCopyObject() runtime.Object    { return new(*l) }

const (
	group      = "home.example.com"
	lampSchema = `
        type: object
        properties:
          spec:
            type: object
            required: [room]
            properties:
              room: {type: string, x-kubernetes-validations: [{rule: self == oldSelf, message: is immutable}]}
              lit: {type: boolean, default: true}
              bulbs: {type: integer, default: 1, maximum: 10}
              dimmed: {type: boolean, default: true}
              timer: {type: string}
              label: {type: string}
              plugs:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [id]
                items: {type: object, required: [id], properties: {id: {type: string}, key: {type: string}}}
              %s
          status:
            type: object
            properties: {bulbs: {type: integer}, selector: {type: string}, age: {type: string}}`
)

var manifest = `
metadata: {name: lamps.home.example.com}
spec:
  group: home.example.com
  names: {kind: Lamp, plural: lamps}
  scope: Cluster
  versions:
  - name: v1
    served: true
    subresources:
      status: {}
      scale: {specReplicasPath: .spec.bulbs, statusReplicasPath: .status.bulbs, labelSelectorPath: .status.selector}
    selectableFields: [{jsonPath: .spec.lit}]
    additionalPrinterColumns: [{name: Timer, type: string, jsonPath: .spec.timer}]
    schema:
      openAPIV3Schema:` + fmt.Sprintf(lampSchema, "extra: {type: string}") + `
  - name: v1beta1
    served: true
    deprecated: true
    deprecationWarning: use v1
    subresources: {status: {}}
    schema:
      openAPIV3Schema:` + fmt.Sprintf(lampSchema, "") + `
  - name: v1alpha1
    served: true
    selectableFields: [{jsonPath: .spec.place}]
    additionalPrinterColumns: [{name: Place, type: string, jsonPath: .spec.place}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, properties: {place: {type: string, maxLength: 8}, bulbs: {type: string}}}`

const deskSchema = `
type: object
properties:
  spec:
    type: object
    required: [owner, legs]
    x-kubernetes-validations: [{rule: "!has(self.wood) || self.wood != 'pine' || self.legs > 3", message: pine needs four legs}]
    properties:
      owner: {type: string}
      legs: {type: integer, maximum: 6}
      wood: {type: string, enum: [oak, pine]}
      drawers:
        type: array
        x-kubernetes-list-type: map
        x-kubernetes-list-map-keys: [name]
        items: {type: object, required: [name], properties: {name: {type: string}}}
  status: {type: object, required: [phase], properties: {phase: {type: string}}}`

func install(s *runtime.Scheme, gv schema.GroupVersion) error {
	version := func(name string) schema.GroupVersion { return schema.GroupVersion{Group: gv.Group, Version: name} }
	for _, name := range []string{"v1", runtime.APIVersionInternal} {
		s.AddKnownTypes(version(name), &Lamp{}, &LampList{}, &Desk{}, &DeskList{})
	}
	s.AddKnownTypes(version("v1beta1"), &Lamp{}, &LampList{})
	s.AddKnownTypeWithName(version("v1alpha1").WithKind("Lamp"), &OldLamp{})
	s.AddKnownTypeWithName(version("v1alpha1").WithKind("LampList"), &OldLampList{})
	for _, name := range []string{"v1", "v1beta1", "v1alpha1"} {
		metav1.AddToGroupVersion(s, version(name))
	}
	s.AddTypeDefaultingFunc(&Lamp{}, func(object any) {
		if lamp := object.(*Lamp); lamp.Spec.Room == "attic" && lamp.Spec.Label == "" {
			lamp.Spec.Label = "dusty"
		}
	})
	emptyLists := func(any, any, conversion.Scope) error { return nil }
	return errors.Join(
		s.AddConversionFunc(&LampList{}, &OldLampList{}, emptyLists), s.AddConversionFunc(&OldLampList{}, &LampList{}, emptyLists),
		s.AddConversionFunc(&Lamp{}, &OldLamp{}, func(a, b any, _ conversion.Scope) error {
			in, out := a.(*Lamp), b.(*OldLamp)
			out.ObjectMeta, out.Spec.Place = in.ObjectMeta, in.Spec.Room
			if in.Spec.Bulbs != 0 {
				out.Spec.Bulbs = fmt.Sprint(in.Spec.Bulbs)
			}
			return nil
		}),
		s.AddConversionFunc(&OldLamp{}, &Lamp{}, func(a, b any, _ conversion.Scope) error {
			in, out := a.(*OldLamp), b.(*Lamp)
			out.ObjectMeta, out.Spec.Room = in.ObjectMeta, in.Spec.Place
			if in.Spec.Bulbs == "" {
				return nil
			}
			bulbs, err := strconv.ParseInt(in.Spec.Bulbs, 10, 32)
			out.Spec.Bulbs = int32(bulbs)
			return err
		}))
}

// handWritten changes and rejects lamps according to their label.
type handWritten struct {
	runtime.ObjectTyper
	names.NameGenerator
}

func (handWritten) NamespaceScoped() bool                                     { return false }
func (handWritten) AllowCreateOnUpdate(context.Context) bool                  { return false }
func (handWritten) AllowUnconditionalUpdate(context.Context) bool             { return true }
func (handWritten) Canonicalize(runtime.Object)                               {}
func (handWritten) WarningsOnCreate(context.Context, runtime.Object) []string { return nil }
func (handWritten) WarningsOnUpdate(_ context.Context, _, _ runtime.Object) []string {
	return nil
}

func (h handWritten) PrepareForCreate(ctx context.Context, object runtime.Object) {
	h.PrepareForUpdate(ctx, object, nil)
}

func (handWritten) PrepareForUpdate(_ context.Context, object, old runtime.Object) {
	lamp, ok := object.(*Lamp)
	switch {
	case !ok:
	case lamp.Spec.Label == "zero":
		lamp.Spec.On, lamp.Spec.Bulbs, lamp.Spec.Dimmed = false, 0, nil
	case lamp.Spec.Label == "keep timer" && old != nil:
		lamp.Spec.Timer = old.(*Lamp).Spec.Timer
	case lamp.Spec.Label == "rebuild":
		*lamp = Lamp{ObjectMeta: lamp.ObjectMeta, Spec: lamp.Spec}
	}
}

func (handWritten) Validate(_ context.Context, object runtime.Object) field.ErrorList {
	if lamp, ok := object.(*Lamp); ok && lamp.Spec.Label == "forbidden" {
		return field.ErrorList{field.Forbidden(field.NewPath("spec", "label"), "by the strategy")}
	}
	if desk, ok := object.(*Desk); ok && desk.Spec.Legs == 100 {
		return field.ErrorList{field.Forbidden(field.NewPath("spec", "legs"), "by the strategy")}
	}
	return nil
}

func (h handWritten) ValidateUpdate(ctx context.Context, object, _ runtime.Object) field.ErrorList {
	return h.Validate(ctx, object)
}

// plugin works on the Go object, and then on the document, as a mutating webhook does. A dry run must not change a desk.
type plugin struct{ *admission.Handler }

func (plugin) Admit(_ context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if desk, ok := a.GetObject().(*Desk); ok && a.IsDryRun() && !equality.Semantic.DeepEqual(desk, a.GetOldObject()) {
		return fmt.Errorf("%+v differs from %+v", desk, a.GetOldObject())
	}
	lamp, ok := a.GetObject().(*Lamp)
	if ok && lamp.Labels["rebuild"] != "" {
		*lamp = Lamp{ObjectMeta: lamp.ObjectMeta, Spec: lamp.Spec}
	}
	if !ok || lamp.Spec.Label != "admit" {
		return nil
	}
	lamp.Spec.Bulbs = 7
	versioned, err := admission.ConvertToGVK(lamp, a.GetKind(), o)
	if err != nil {
		return err
	}
	content := versioned.(runtime.Unstructured).UnstructuredContent()
	seen, err := json.Marshal(content["spec"])
	content["spec"].(map[string]any)["label"] = string(seen)
	o.GetObjectDefaulter().Default(versioned)
	return errors.Join(err, o.GetObjectConvertor().Convert(versioned, lamp, nil))
}

// hideLabel is the view of lamps.
func hideLabel(_ context.Context, u user.Info, lamp *Lamp) *Lamp {
	if u.GetName() == "guest" {
		lamp.Spec.Label = ""
		for i := range lamp.Spec.Plugs {
			lamp.Spec.Plugs[i].Key = ""
		}
	}
	if u.GetName() == "stranger" {
		return &Lamp{ObjectMeta: lamp.ObjectMeta, Spec: LampSpec{Room: lamp.Spec.Room}}
	}
	return lamp
}

// hideOwner is the view of desks.
func hideOwner(_ context.Context, u user.Info, desk *Desk) *Desk {
	if u.GetName() == "guest" {
		desk.Spec.Owner = ""
	}
	return desk
}

// subresource serves a copy of a store without closing it.
type subresource struct{ rest.Patcher }

func (subresource) Destroy() {}

func homeGroup() registry.Group {
	lamps := New(Config{Manifest: manifest, Hub: "v1", Install: install})
	desks := NewRules(RulesConfig{Group: group, Kind: "Desk", Hub: "v1", Install: install, Schemas: map[string]string{"v1": deskSchema}})
	resources := []resource.Resource{
		{
			Kind: "Lamp", Plural: "lamps", Singular: "lamp", CRD: lamps, Subresources: []resource.Subresource{{Name: "status"}, {Name: "scale"}},
			New: func() runtime.Object { return &Lamp{} }, NewList: func() runtime.Object { return &LampList{} },
		},
		{
			Kind: "Desk", Plural: "desks", Singular: "desk", Rules: desks,
			New: func() runtime.Object { return &Desk{} }, NewList: func() runtime.Object { return &DeskList{} },
		},
	}
	return registry.Group{
		Name: group, Version: "v1", StorageVersion: "v1", Install: install, Resources: resources,
		Versions: []resource.Version{{Name: "v1"}, {Name: "v1beta1"}, {Name: "v1alpha1"}},
		Definitions: func(common.ReferenceCallback) map[string]common.OpenAPIDefinition {
			const prefix = "github.com/pinnace-io/pinnace/pkg/registry/crd."
			return map[string]common.OpenAPIDefinition{
				prefix + "Desk":     {Schema: *new(spec.Schema).Typed("object", "")},
				prefix + "DeskList": {Schema: *new(spec.Schema).Typed("object", "")},
			}
		},
		Storage: func(deps registry.Deps) (map[string]rest.Storage, error) {
			strategy := handWritten{deps.Scheme, names.SimpleNameGenerator}
			newStore := func(r resource.Resource) *genericregistry.Store {
				return &genericregistry.Store{
					NewFunc: r.New, NewListFunc: r.NewList, CreateStrategy: strategy, UpdateStrategy: strategy, DeleteStrategy: strategy,
					DefaultQualifiedResource:  schema.GroupResource{Group: group, Resource: r.Plural},
					SingularQualifiedResource: schema.GroupResource{Group: group, Resource: r.Singular},
				}
			}
			lampStore, deskStore, options := newStore(resources[0]), newStore(resources[1]), &generic.StoreOptions{RESTOptions: deps.RESTOptions}
			deskStore.TableConvertor = rest.NewDefaultTableConvertor(deskStore.DefaultQualifiedResource)
			err := errors.Join(
				lamps.Configure(lampStore, options), lampStore.CompleteWithOptions(options),
				desks.Configure(deskStore), deskStore.CompleteWithOptions(&generic.StoreOptions{RESTOptions: deps.RESTOptions}))
			status, repair := *lampStore, *lampStore
			status.UpdateStrategy, repair.UpdateStrategy = lamps.Subresource("status", strategy), lamps.Subresource("repair", strategy)
			return map[string]rest.Storage{
				"lamps": view.New(deps.Scheme, hideLabel).Store(lampStore), "lamps/status": subresource{&status}, "lamps/repair": subresource{&repair},
				"lamps/scale": scale.NewREST(Scale[*Lamp](lamps, lampStore)), "desks": view.New(deps.Scheme, hideOwner).Store(deskStore),
			}, err
		},
	}
}

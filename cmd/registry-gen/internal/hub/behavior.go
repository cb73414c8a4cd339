// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hub

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// Behavior holds the Go fields that the status, scale and printColumn markers refer to.
type Behavior struct {
	// Versions are the API versions that include the kind.
	Versions []string
	// NonStatusFields are the top-level fields that an update through /status cannot change. The list covers all versions.
	NonStatusFields []string
	// Conditions is status.conditions if that is a []metav1.Condition, and nil otherwise.
	Conditions *Access
	// DesiredReplicas, ObservedReplicas and Selector are the fields that /scale exposes.
	DesiredReplicas, ObservedReplicas, Selector *Access
	Columns                                     []Column
}

// Access describes how Go code reaches a field.
type Access struct {
	// Selector is the field's Go selector, such as "Spec.Replicas".
	Selector string
	// Pointers lists the pointer fields on the path to the field, including the field itself. Each is a prefix of Selector.
	Pointers []string
	// Type is the field's type, without the pointer.
	Type *types.Type

	comments []string
}

// Pointer reports whether the field itself is a pointer.
func (a *Access) Pointer() bool { return slices.Contains(a.Pointers, a.Selector) }

// IsString reports whether the field's underlying type is string.
func (a *Access) IsString() bool { return underlying(a.Type) == types.String }

func access(object *types.Type, path []string) (*Access, error) {
	resolved, leaf, err := walk(object, path)
	if err != nil {
		return nil, err
	}
	return &Access{Selector: resolved.expression(), Pointers: resolved.pointers, Type: leaf, comments: resolved.comments}, nil
}

func underlying(t *types.Type) *types.Type {
	for t.Kind == types.Alias {
		t = t.Underlying
	}
	return t
}

// CheckBehavior resolves a resource's status, scale and printColumn markers, and checks its spoke versions.
func (t *Types) CheckBehavior(group *declaration.Group, r declaration.Resource, problems *problem.List) Behavior {
	object := t.lookup(r.TypePackage, r.Kind)
	if object == nil {
		return Behavior{} // Check reports the missing type
	}
	b := Behavior{Versions: []string{cmp.Or(r.Version, group.Version)}}
	if m := r.ResourceMarker; r.Version != "" && t.lookup(group.VersionPackage(group.Version), r.Kind) != nil {
		problems.Add(m.Pos, m.String(), "the hub version %s also has the type %s; make the alias refer to that one", group.Version, r.Kind)
	}
	b.status(object, r, problems)
	if conditions, err := access(object, []string{"status", "conditions"}); err == nil {
		if list := underlying(conditions.Type); list.Kind == types.Slice && list.Elem.Name == (types.Name{Package: metaPackage, Name: "Condition"}) {
			b.Conditions = conditions
		}
	}
	if s := r.Scale; s != nil && !s.Defined {
		if err := b.scale(object, s); err != nil {
			problems.Add(s.Marker.Pos, s.Marker.String(), "%s", err)
		}
	}
	for _, declared := range r.PrintColumns {
		column, err := resolveColumn(object, declared)
		if err != nil {
			problems.Add(declared.Marker.Pos, declared.Marker.String(), "%s", err)
		}
		b.Columns = append(b.Columns, column)
	}
	for _, version := range group.Spokes() {
		if spoke := t.lookup(group.PackageOf(r, version.Name), r.Kind); spoke != nil && version.Name != r.Version {
			b.Versions = append(b.Versions, version.Name)
			b.status(spoke, r, problems)
			t.checkSpoke(spoke, version, r, problems)
		}
	}
	return b
}

// checkSpoke checks that the declared field paths also exist in a spoke version, because the field manager needs them there.
func (t *Types) checkSpoke(spoke *types.Type, version declaration.Version, r declaration.Resource, problems *problem.List) {
	var found problem.List
	r.TypePackage, r.SelectableFields = spoke.Name.Package, nil
	t.Check(r, &found)
	if s := r.Scale; s != nil && !s.Defined {
		if _, err := access(spoke, s.SpecIn(version.Name)); err != nil {
			found.Add(s.Marker.Pos, s.Marker.String(), "%s (set the path with the option %s=PATH)", err, version.Name)
		}
	}
	for _, p := range found {
		problems.Add(p.Pos, p.Marker, "in %s, %s", version.Name, p.Text)
	}
}

func (b *Behavior) status(object *types.Type, r declaration.Resource, problems *problem.List) {
	i := slices.IndexFunc(r.Subresources, func(s declaration.Subresource) bool { return s.OnlyStatus })
	if i < 0 {
		return
	}
	for _, member := range members(object) {
		switch name := jsonName(member); name {
		case "apiVersion", "kind", "", "-":
		case "status":
			if m := r.Subresources[i].Marker; member.Name != "Status" && r.Manifest == "" {
				problems.Add(m.Pos, m.String(), "the Go field %s of %s must be named Status", member.Name, r.Kind)
			}
		default:
			if !slices.Contains(b.NonStatusFields, name) {
				b.NonStatusFields = append(b.NonStatusFields, name)
			}
		}
	}
}

func (b *Behavior) scale(object *types.Type, s *declaration.Scale) (err error) {
	if s.Spec[0] == "status" {
		return errors.New("the desired replica count cannot be in the status")
	}
	isInt32 := func(a *Access) bool { return a.Type.Name == types.Int32.Name }
	if b.DesiredReplicas, err = scaleField(object, s.Spec, "int32", isInt32); err != nil {
		return err
	}
	if b.ObservedReplicas, err = scaleField(object, s.Status, "int32", isInt32); err != nil || s.Selector == nil {
		return err
	}
	b.Selector, err = scaleField(object, s.Selector, "string or metav1.LabelSelector", func(a *Access) bool {
		return a.Type == types.String || a.Type.Name == types.Name{Package: metaPackage, Name: "LabelSelector"}
	})
	return err
}

func scaleField(object *types.Type, path []string, want string, supported func(*Access) bool) (*Access, error) {
	field, err := access(object, path)
	switch {
	case err != nil:
		return nil, err
	case !supported(field):
		return nil, fmt.Errorf("%s has type %s; expected %s", strings.Join(path, "."), field.Type.Name.Name, want)
	case len(field.Pointers) > 0 && field.Pointers[0] != field.Selector:
		return nil, fmt.Errorf("%s is a pointer; the structs that contain %s must be present in every object", field.Pointers[0], strings.Join(path, "."))
	}
	return field, nil
}

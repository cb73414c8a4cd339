// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"errors"
	"slices"
	"strings"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-tools/pkg/crd"
	crdmarkers "sigs.k8s.io/controller-tools/pkg/crd/markers"
	"sigs.k8s.io/controller-tools/pkg/markers"
)

// Place is the kind of declaration that a marker describes.
type Place = markers.TargetType

// The places of markers.
const (
	OnPackage = markers.DescribesPackage
	OnType    = markers.DescribesType
	OnField   = markers.DescribesField
)

// Markers interprets single markers of controller-tools. A marker's text omits the leading "+".
type Markers struct{ registry *markers.Registry }

// NewMarkers returns the markers that affect a CustomResourceDefinition.
func NewMarkers() Markers {
	registry := &markers.Registry{}
	utilruntime.Must(crdmarkers.Register(registry))
	return Markers{registry}
}

// Names returns the sorted names of all markers.
func (m Markers) Names() []string {
	var names []string
	for _, definition := range m.registry.AllDefinitions() {
		names = append(names, definition.Name)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Name returns the name of a marker, or "" if controller-tools ignores the text in that place.
func (m Markers) Name(text string, place Place) string {
	if definition := m.registry.Lookup("+"+text, place); definition != nil {
		return definition.Name
	}
	return ""
}

// Apply adds the effect of a marker to a schema. A marker that does not describe a schema changes nothing.
func (m Markers) Apply(text string, place Place, s *Schema) error {
	definition := m.registry.Lookup("+"+text, place)
	if definition == nil {
		return nil
	}
	value, err := definition.Parse("+" + text)
	marker, ok := value.(crd.SchemaMarker)
	if err != nil || !ok {
		return err
	}
	if strings.HasPrefix(definition.Name, crdmarkers.ValidationItemsPrefix) {
		if s.Items == nil {
			return errors.New("applies only to lists")
		}
		s = s.Items.Schema
	}
	return marker.ApplyToSchema(&crdmarkers.SchemaContext{}, s)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

// Scale locates the fields that the scale subresource exposes.
type Scale struct {
	// Spec, Status and Selector are JSON paths in the hub version. Selector is optional.
	Spec, Status, Selector []string
	// SpecByVersion overrides Spec for the spoke versions in which the replica count has a different path.
	SpecByVersion map[string][]string
	// Defined is set instead of the paths if the kind's CustomResourceDefinition has them.
	Defined bool
	Marker  marker.Marker
}

// SpecIn returns the path of the desired replica count in a version.
func (s *Scale) SpecIn(version string) []string {
	if path, ok := s.SpecByVersion[version]; ok {
		return path
	}
	return s.Spec
}

// PrintColumn is a table column that shows one field.
type PrintColumn struct {
	Name string
	// Path is the field's JSON path, relative to the object, or to the selected item if List is set.
	Path []string
	// List, if set, is the JSON path of a list. The column shows the first item whose field named Key equals Value.
	List       []string
	Key, Value string
	Priority   int32
	Marker     marker.Marker
}

// behaviorGrammar defines the markers that let a resource omit a hand-written strategy or hand-written table columns.
func behaviorGrammar() []Definition {
	return []Definition{
		{
			Key: "generation", Place: OnType, Form: "+pinnace:generation", read: func(r *resourceReader, _ marker.Marker) { r.resource.Generation = true },
			Help: "Sets metadata.generation to 1 on create, and increments it when a field outside metadata and status changes.",
		},
		{
			Key: "status", Place: OnType, Form: "+pinnace:status", read: (*resourceReader).status,
			Help: "Serves /status, which changes only the status. The main endpoint ignores the status in requests. StatusStrategy is optional.",
		},
		{
			Key: "scale", Place: OnType, Form: "+pinnace:scale=PATH,status=PATH[,selector=PATH][,VERSION=PATH]", takesValue: true, read: (*resourceReader).scale,
			Help: "Serves /scale from the desired and observed replica counts (int32) and a selector (string or LabelSelector). VERSION=PATH locates the desired count in a spoke version that has it elsewhere. Requires --all.",
		},
		{
			Key: "printColumn", Place: OnType, Form: "+pinnace:printColumn=NAME,path=PATH[,priority=NUMBER]", takesValue: true, repeatable: true, read: (*resourceReader).printColumn,
			Help: "A table column between Name and Age. PATH can select a list item, as in status.conditions[type=Ready].status. kubectl shows priorities above 0 only with -o wide.",
		},
	}
}

func (r *resourceReader) status(m marker.Marker) {
	if r.checkUnique(m, r.subresourceNames(), "status") {
		r.resource.Status = true
		r.resource.Subresources = append(r.resource.Subresources, Subresource{Name: "status", Get: true, Table: true, OnlyStatus: true, Marker: m})
	}
}

func (r *resourceReader) subresourceNames() []string {
	var names []string
	for _, sub := range r.resource.Subresources {
		names = append(names, sub.Name)
	}
	return names
}

func (r *resourceReader) scale(m marker.Marker) {
	known := len(*r.problems)
	allowed := []string{"status", "selector"}
	for _, spoke := range r.group.Spokes() {
		allowed = append(allowed, spoke.Name)
	}
	spec, options := r.options(m, allowed...)
	if _, ok := options["status"]; !ok {
		r.problems.Add(m.Pos, m.String(), "requires the option status=PATH")
	}
	scale := &Scale{Marker: m, SpecByVersion: map[string][]string{}}
	scale.Spec, _ = r.path(m, spec)
	for key, value := range options {
		switch path, _ := r.path(m, value); key {
		case "status":
			scale.Status = path
		case "selector":
			scale.Selector = path
		default:
			scale.SpecByVersion[key] = path
		}
	}
	if len(*r.problems) == known {
		r.resource.Scale = scale
	}
}

var listItemPath = regexp.MustCompile(`^([^\[]+)\[(\w+)=([^\]=]+)\]\.(.+)$`)

func (r *resourceReader) printColumn(m marker.Marker) {
	known := len(*r.problems)
	name, options := r.options(m, "path", "priority")
	path, ok := options["path"]
	if !ok || name == "" {
		r.problems.Add(m.Pos, m.String(), "requires a name and the option path=PATH")
		return
	}
	column := PrintColumn{Name: name, Marker: m}
	if match := listItemPath.FindStringSubmatch(path); match != nil {
		column.List, _ = r.path(m, match[1])
		column.Key, column.Value, path = match[2], unquote(match[3]), match[4]
	}
	column.Path, _ = r.path(m, path)
	if value, ok := options["priority"]; ok {
		priority, err := strconv.ParseUint(value, 10, 31)
		if err != nil {
			r.problems.Add(m.Pos, m.String(), "priority must be a non-negative integer")
		}
		column.Priority = int32(priority)
	}
	others := append([]PrintColumn{{Name: "Name"}, {Name: "Age"}}, r.resource.PrintColumns...)
	if slices.ContainsFunc(others, func(other PrintColumn) bool { return strings.EqualFold(other.Name, name) }) {
		r.problems.Add(m.Pos, m.String(), "the table already has a column %q", name)
	}
	if len(*r.problems) == known {
		r.resource.PrintColumns = append(r.resource.PrintColumns, column)
	}
}

func (r *resourceReader) checkColumns() {
	if m := r.resource.ColumnsMarker; r.resource.Columns && len(r.resource.PrintColumns) > 0 {
		r.problems.Add(m.Pos, m.String(), "cannot be combined with %sprintColumn", marker.Prefix)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

// The values of +pinnace:hook.
const (
	HookDelete                   = "Delete"
	HookReturnDeletedObject      = "ReturnDeletedObject"
	HookShouldDeleteDuringUpdate = "ShouldDeleteDuringUpdate"
)

// AllVerbs returns the default verbs of a resource, in alphabetical order.
func AllVerbs() []string {
	return []string{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"}
}

type resourceReader struct {
	valueChecker
	group    *Group
	resource *Resource
}

func (r *resourceReader) plural(m marker.Marker) {
	r.resource.ResourceMarker = m
	if r.checkName(m, m.Value) {
		r.resource.Plural = m.Value
	}
}

func (r *resourceReader) scope(m marker.Marker) {
	if r.oneOf(m, m.Value, "scope", []string{"Cluster", "Namespaced"}) {
		r.resource.Namespaced = m.Value == "Namespaced"
	}
}

func (r *resourceReader) shortName(m marker.Marker) {
	if r.checkName(m, m.Value) {
		r.resource.ShortNames = append(r.resource.ShortNames, m.Value)
		r.resource.ShortNameMarkers = append(r.resource.ShortNameMarkers, m)
	}
}

func (r *resourceReader) category(m marker.Marker) {
	// A category is never part of a Go name, so it can have hyphens between its words, as api-extensions does.
	invalid := slices.ContainsFunc(strings.Split(m.Value, "-"), func(word string) bool { return !r.checkName(m, word) })
	if !invalid && r.checkUnique(m, r.resource.Categories, m.Value) {
		r.resource.Categories = append(r.resource.Categories, m.Value)
	}
}

func (r *resourceReader) verbs(m marker.Marker) {
	var verbs []string
	for verb := range strings.SplitSeq(m.Value, ",") {
		if r.oneOf(m, verb, "verb", AllVerbs()) && r.checkUnique(m, verbs, verb) {
			verbs = append(verbs, verb)
		}
	}
	slices.Sort(verbs)
	r.resource.Verbs = verbs

	// k8s.io/apiserver serves PATCH for any storage that implements both rest.Getter and rest.Updater.
	patchable := r.resource.Has("get") && r.resource.Has("update")
	switch {
	case r.resource.Has("patch") && !patchable:
		r.problems.Add(m.Pos, m.String(), "patch requires get and update")
	case !r.resource.Has("patch") && patchable:
		r.problems.Add(m.Pos, m.String(), "get and update imply patch; add patch, or remove get or update")
	case r.resource.Has("watch") && !r.resource.Has("list"):
		r.problems.Add(m.Pos, m.String(), "watch requires list")
	}
}

func (r *resourceReader) review(marker.Marker) { r.resource.Review = true }

// checkReview limits a review resource, such as TokenReview, to the create verb. It reports markers that require storage.
func (r *resourceReader) checkReview(given map[string]marker.Marker) {
	if !r.resource.Review {
		return
	}
	r.resource.Verbs = []string{"create"}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains([]string{"resource", "scope", "review"}, key) {
			r.problems.Add(given[key].Pos, given[key].String(), "applies only to stored resources and cannot be combined with %sreview", marker.Prefix)
		}
	}
}

func (r *resourceReader) resetFields(m marker.Marker) {
	r.resource.ResetFields = r.paths(m, m.Value, ",")
}

func (r *resourceReader) selectableField(m marker.Marker) {
	label, path, labelled := strings.Cut(m.Value, "=")
	if !labelled {
		path = label
	}
	selectable := SelectableField{Label: label, Path: FieldPath{Marker: m}}
	if function, computed := strings.CutSuffix(path, "()"); computed && labelled {
		selectable.Function = function
	} else if elements, ok := r.path(m, path); ok {
		selectable.Path.Elements, selectable.Alias = elements, labelled
	} else {
		return
	}
	if label == "metadata.name" || label == "metadata.namespace" {
		r.problems.Add(m.Pos, m.String(), "%s does not need a marker; it is always selectable on objects that have it", label)
		return
	}
	var labels []string
	for _, f := range r.resource.SelectableFields {
		labels = append(labels, f.Label)
	}
	if label == "" {
		r.problems.Add(m.Pos, m.String(), "the label before = is empty")
	} else if r.checkUnique(m, labels, label) {
		r.resource.SelectableFields = append(r.resource.SelectableFields, selectable)
	}
}

func (r *resourceReader) garbageCollection(m marker.Marker) {
	if r.oneOf(m, m.Value, "policy", []string{"DeleteDependents", "OrphanDependents", "Unsupported"}) {
		r.resource.GarbageCollection = m.Value
	}
}

func (r *resourceReader) normalize(m marker.Marker) {
	r.resource.Normalize, r.resource.NormalizeMarker = m.Value, m
}

func (r *resourceReader) newFunc(m marker.Marker) {
	r.resource.New, r.resource.NewMarker = m.Value, m
}

func (r *resourceReader) metadataView(m marker.Marker) {
	r.resource.MetadataView, r.resource.MetadataViewMarker = m.Value, m
}

func (r *resourceReader) fieldLabel(m marker.Marker) {
	r.resource.FieldLabel, r.resource.FieldLabelMarker = m.Value, m
}

func (r *resourceReader) clientType(m marker.Marker) {
	r.resource.ClientPackage, r.resource.ClientTypeMarker = m.Value, m
}

// maxTTL is below the longest lease that etcd grants.
const maxTTL = 100 * 365 * 24 * time.Hour

func (r *resourceReader) transient(m marker.Marker) {
	r.resource.Transient = true
	if !m.HasValue {
		return
	}
	ttl, err := time.ParseDuration(m.Value)
	if err != nil || ttl < time.Second || ttl > maxTTL || ttl%time.Second != 0 {
		r.problems.Add(m.Pos, m.String(), "%q is not a valid TTL; use whole seconds from 1s to 100 years, such as 90s, 10m or 24h", m.Value)
	}
	r.resource.TTL = ttl
}

func (r *resourceReader) decodedVersion(m marker.Marker) {
	if r.checkName(m, m.Value) && r.checkUnique(m, r.resource.DecodedVersions, m.Value) {
		r.resource.DecodedVersions = append(r.resource.DecodedVersions, m.Value)
		r.resource.DecodedVersionMarkers = append(r.resource.DecodedVersionMarkers, m)
	}
}

func (r *resourceReader) storedAs(m marker.Marker) {
	if r.checkName(m, m.Value) {
		r.resource.StoredAs, r.resource.StoredAsMarker = m.Value, m
	}
}

func (r *resourceReader) columns(m marker.Marker) {
	r.resource.Columns, r.resource.ColumnsMarker = true, m
}

func (r *resourceReader) hook(m marker.Marker) {
	if !r.oneOf(m, m.Value, "hook", []string{HookDelete, HookReturnDeletedObject, HookShouldDeleteDuringUpdate}) {
		return
	}
	if first, ok := r.resource.Hooks[m.Value]; ok {
		r.problems.Add(m.Pos, m.String(), "is duplicated; first specified on line %d", first.Pos.Line)
		return
	}
	r.resource.Hooks[m.Value] = m
}

// checkHooks reports hooks that the declared verbs would never call, or would bypass.
func (r *resourceReader) checkHooks() {
	if m, ok := r.resource.Hooks[HookDelete]; ok && r.resource.Has("deletecollection") {
		r.problems.Add(m.Pos, m.String(), "deletecollection would bypass the hook; omit it from %sverbs", marker.Prefix)
	}
	for _, need := range []struct{ hook, verb string }{
		{HookDelete, "delete"},
		{HookReturnDeletedObject, "delete"},
		{HookShouldDeleteDuringUpdate, "update"},
	} {
		if m, ok := r.resource.Hooks[need.hook]; ok && !r.resource.Has(need.verb) {
			r.problems.Add(m.Pos, m.String(), "is never called; %sverbs does not include %s", marker.Prefix, need.verb)
		}
	}
}

func (r *resourceReader) subresource(m marker.Marker) {
	name, options, _ := strings.Cut(m.Value, ",")
	sub := Subresource{Name: name, Get: true, Table: true, Marker: m}
	if !r.checkName(m, name) {
		return
	}
	var given []string
	for option := range strings.SplitSeq(options, ",") {
		key, value, _ := strings.Cut(option, "=")
		if options == "" || !r.oneOf(m, key, "option", []string{"resetFields", "get", "table"}) || !r.checkUnique(m, given, key) {
			continue
		}
		given = append(given, key)
		switch key {
		case "resetFields":
			sub.ResetFields = r.paths(m, value, ";")
		case "get":
			sub.Get = r.parseBool(m, key, value)
		case "table":
			sub.Table = r.parseBool(m, key, value)
		}
	}
	if name == "scale" {
		r.problems.Add(m.Pos, m.String(), "clients expect an autoscaling/v1 Scale from /scale, but this subresource would return the whole object; use +pinnace:scale")
	}
	switch {
	case strings.EqualFold(name, r.resource.Kind), slices.Contains([]string{"scheme", "strategy", "columns", "clock"}, name):
		r.problems.Add(m.Pos, m.String(), "generated code reserves the name %q; rename the subresource", name)
	case r.checkUnique(m, r.subresourceNames(), name):
		r.resource.Subresources = append(r.resource.Subresources, sub)
	}
}

// parseBool parses a boolean option, which defaults to true.
func (r valueChecker) parseBool(m marker.Marker, key, value string) bool {
	r.oneOf(m, value, "value of "+key, []string{"true", "false"})
	return value != "false"
}

func (r *resourceReader) paths(m marker.Marker, value, separator string) []FieldPath {
	var paths []FieldPath
	var given []string
	for path := range strings.SplitSeq(value, separator) {
		if elements, ok := r.path(m, path); ok && r.checkUnique(m, given, path) {
			paths = append(paths, FieldPath{Elements: elements, Marker: m})
			given = append(given, path)
		}
	}
	return paths
}

func (r *resourceReader) path(m marker.Marker, path string) ([]string, bool) {
	elements := strings.Split(path, ".")
	if slices.Contains(elements, "") || strings.ContainsAny(path, "[]/ \t,;=") {
		r.problems.Add(m.Pos, m.String(), "%q is not a valid field path; use JSON field names separated by dots, such as status.conditions", path)
		return nil, false
	}
	return elements, true
}

// checkUnique reports an error and returns false if the value is already in the list.
func (r valueChecker) checkUnique(m marker.Marker, values []string, value string) bool {
	if slices.Contains(values, value) {
		r.problems.Add(m.Pos, m.String(), "%q is duplicated", value)
		return false
	}
	return true
}

// oneOf reports an error and returns false unless the value is one of allowedValues.
func (r valueChecker) oneOf(m marker.Marker, value, what string, allowedValues []string) bool {
	if slices.Contains(allowedValues, value) {
		return true
	}
	text := fmt.Sprintf("unknown %s %q; ", what, value)
	if nearest := marker.Nearest(value, allowedValues); nearest != "" {
		text += "did you mean " + nearest + "? "
	}
	r.problems.Add(m.Pos, m.String(), "%ssupported values: %s", text, strings.Join(allowedValues, ", "))
	return false
}

func (r *resourceReader) checkName(m marker.Marker, name string) bool {
	valid := name != "" && name[0] >= 'a' && name[0] <= 'z'
	for _, c := range name {
		valid = valid && ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))
	}
	if !valid {
		r.problems.Add(m.Pos, m.String(), "%q is not a valid name; use lowercase letters and digits, starting with a letter", name)
	}
	return valid
}

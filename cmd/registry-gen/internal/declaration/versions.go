// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/version"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Version is one version of a group.
type Version struct {
	Name string
	// Unserved marks a version that is only decoded from storage.
	Unserved   bool
	Deprecated bool
	// Warning replaces the default deprecation warning.
	Warning string
	Marker  marker.Marker
}

// Spokes returns the versions other than the hub.
func (g *Group) Spokes() []Version {
	return slices.DeleteFunc(slices.Clone(g.Versions), func(v Version) bool { return v.Name == g.Version })
}

// VersionPackage returns the import path at which "registry-gen --all" expects the Go types of the named version.
func (g *Group) VersionPackage(name string) string { return g.Path + "/" + name }

// spokeOf returns the spoke version whose types are in the package, or "".
func (g *Group) spokeOf(importPath string) string {
	for _, spoke := range g.Spokes() {
		if g.VersionPackage(spoke.Name) == importPath {
			return spoke.Name
		}
	}
	return ""
}

func checkHubHasKinds(group *Group, problems *problem.List) {
	if len(group.Resources) > 0 && !slices.ContainsFunc(group.Resources, func(r Resource) bool { return r.Version == "" }) {
		m := group.Resources[0].ResourceMarker
		problems.Add(m.Pos, m.String(), "no kind is in the hub version %s; make an alias refer to its types, or set %sversion=%s",
			group.Version, marker.Prefix, group.Resources[0].Version)
	}
}

func versionGrammar() []Definition {
	return []Definition{
		{
			Key: "spokeVersion", Place: OnPackage, Form: "+pinnace:spokeVersion=VERSION[,served=false]", takesValue: true, repeatable: true,
			Help: "Another version, with its types in the subdirectory VERSION, that is converted to and from the hub version. With served=false, it is only decoded from storage. Requires --all.",
		},
		{
			Key: "storageVersion", Place: OnPackage, Form: "+pinnace:storageVersion=VERSION", takesValue: true,
			Help: "The version in which objects are written to etcd or to an own store. Required if the group has a spoke version.",
		},
		{
			Key: "deprecatedVersion", Place: OnPackage, Form: "+pinnace:deprecatedVersion=VERSION[,warning=TEXT]", takesValue: true, repeatable: true,
			Help: "Adds a warning to the responses of a version. TEXT is the rest of the line.",
		},
		{
			Key: "versionPriority", Place: OnPackage, Form: "+pinnace:versionPriority=VERSION,VERSION", takesValue: true,
			Help: "The order of versions in discovery; clients prefer the first. Unlisted versions follow in Kubernetes order: v2, v1, v1beta1, v1alpha1.",
		},
	}
}

type versionReader struct {
	valueChecker
	group *Group
}

// readVersions adds the spoke versions to the group. The markers argument holds the package's valid markers, by key.
func readVersions(group *Group, markers map[string][]marker.Marker, problems *problem.List) {
	r := versionReader{valueChecker{problems}, group}
	for _, m := range markers["spokeVersion"] {
		r.spoke(m)
	}
	slices.SortFunc(group.Versions, func(a, b Version) int { return version.CompareKubeAwareVersionStrings(b.Name, a.Name) })
	for _, m := range markers["versionPriority"] {
		r.priority(m)
	}
	for _, m := range markers["deprecatedVersion"] {
		r.deprecated(m)
	}
	for _, m := range markers["storageVersion"] {
		if r.oneOf(m, m.Value, "version", r.names()) {
			group.StorageVersion = m.Value
		}
	}
}

func (r versionReader) names() []string {
	var names []string
	for _, v := range r.group.Versions {
		names = append(names, v.Name)
	}
	return names
}

func (r versionReader) spoke(m marker.Marker) {
	name, options := r.options(m, "served")
	spoke := Version{Name: name, Marker: m}
	if served, ok := options["served"]; ok {
		spoke.Unserved = !r.parseBool(m, "served", served)
	}
	if r.checkVersion(m, name) && r.checkUnique(m, r.names(), name) {
		r.group.Versions = append(r.group.Versions, spoke)
	}
}

func (r versionReader) priority(m marker.Marker) {
	var order []string
	for name := range strings.SplitSeq(m.Value, ",") {
		if r.oneOf(m, name, "version", r.names()) && r.checkUnique(m, order, name) {
			order = append(order, name)
		}
	}
	order = append(order, r.names()...)
	slices.SortFunc(r.group.Versions, func(a, b Version) int { return slices.Index(order, a.Name) - slices.Index(order, b.Name) })
}

func (r versionReader) deprecated(m marker.Marker) {
	name, warning, _ := strings.Cut(m.Value, ",warning=")
	if !r.oneOf(m, name, "version", r.names()) {
		return
	}
	v := &r.group.Versions[slices.Index(r.names(), name)]
	if v.Deprecated {
		r.problems.Add(m.Pos, m.String(), "%q is duplicated", name)
	}
	if strings.ContainsFunc(warning, unicode.IsControl) {
		r.problems.Add(m.Pos, m.String(), "the warning must not contain control characters")
	}
	v.Deprecated, v.Warning = true, unquote(warning)
}

func (r valueChecker) checkVersion(m marker.Marker, name string) bool {
	valid := source.IsVersion(name)
	if !valid {
		r.problems.Add(m.Pos, m.String(), "%q is not a valid version; examples: v1, v1beta1, v2alpha3", name)
	}
	return valid
}

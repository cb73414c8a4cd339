// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"cmp"
	"go/token"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// Resolved holds what "registry-gen --all" learns about a resource from its Go types and its CustomResourceDefinition.
type Resolved struct {
	// Packages maps each version that has the kind to the import path of its Go type.
	Packages map[string]string
	// Conversions are those that conversion-gen does not generate.
	Conversions []Conversion
	// Manifest is the JSON of the CustomResourceDefinition that the server enforces, if any.
	Manifest string
	// ManifestLabels are the field selector labels that Manifest defines.
	ManifestLabels []string
	// Rules maps a version to the JSON schema of the rules that generated Go code does not check. It is empty if Manifest is set.
	Rules map[string]string
}

// Conversion converts a kind between its hub and another version.
type Conversion struct {
	Version string
	// Methods selects the type's ConvertTo and ConvertFrom methods. Otherwise, fields with the same JSON name are copied.
	Methods bool
}

// HubOf returns the version of a resource's declared Go type.
func (g *Group) HubOf(r Resource) string { return cmp.Or(r.Version, g.Version) }

// PackageOf returns the import path of the package in which to look for a resource's Go type in a version, or "".
func (g *Group) PackageOf(r Resource, version string) string {
	if r.Packages != nil {
		return r.Packages[version]
	}
	return g.VersionPackage(version)
}

func crdGrammar() []Definition {
	return []Definition{{
		Key: "crd", Place: OnType, Form: "+pinnace:crd[=FILE]", takesValue: true, valueOptional: true, read: func(*resourceReader, marker.Marker) {},
		Help: "Serves the kind as its CustomResourceDefinition describes it, which makes the other markers optional. Without FILE, the definition follows from the type's kubebuilder markers. FILE is relative to the module root, or starts with the path of a required module. Requires --all.",
	}}
}

// CheckRequired reports the markers that a resource or group lacks, unless a CustomResourceDefinition has made up for them.
// It checks the names again, because a definition can add some.
func (g *Group) CheckRequired(problems *problem.List) {
	missing := func(pos token.Position, key string) {
		form, _ := lookup(key, OnType)
		problems.Add(pos, marker.Prefix+key, "is missing; every declaration requires %s", form.Form)
	}
	for _, r := range g.Resources {
		_, defined := r.Given["crd"]
		for _, key := range []string{"resource", "scope"} {
			if _, given := r.Given[key]; !given && !defined && r.Manifest == "" {
				missing(r.Pos, key)
			}
		}
	}
	// The storage version must be explicit. If it defaulted to the hub version, a new hub would change the version in etcd. After
	// a rollback, the older server might be unable to read those objects.
	for _, spoke := range g.Spokes() {
		if _, given := g.Given["storageVersion"]; !given && spoke.Marker.Key == "spokeVersion" && g.lacksStorageVersion(spoke.Name) {
			problems.Add(spoke.Marker.Pos, marker.Prefix+"storageVersion", "is missing; a group with several versions must name the one to store")
			break
		}
	}
	checkNames(g, problems)
}

func (g *Group) lacksStorageVersion(spoke string) bool {
	for _, r := range g.Resources {
		if r.Manifest == "" && g.PackageOf(r, spoke) != "" {
			return true
		}
	}
	return len(g.Resources) == 0
}

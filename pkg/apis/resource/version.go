// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import "cmp"

// Version is a version of an API group. Group.Install determines which kinds the version contains.
type Version struct {
	// Name is the version in URLs and in apiVersion, such as v1alpha1.
	Name string
	// Unserved is true if the version has no endpoints. Stored objects and managedFields entries in the version remain readable.
	Unserved bool
	// Deprecated adds a warning to every response, and the k8s.io/deprecated annotation to its audit event.
	Deprecated bool
	// DeprecationWarning replaces the default warning of a deprecated version.
	DeprecationWarning string
}

// HubVersion returns the version whose Go types the server uses for r.
func (g Group) HubVersion(r Resource) string { return cmp.Or(r.Version, g.Version) }

// AllVersions returns Versions, or the hub version if there are none.
func (g Group) AllVersions() []Version {
	if len(g.Versions) == 0 {
		return []Version{{Name: g.Version}}
	}
	return g.Versions
}

// ServedVersions returns the versions that have endpoints, with the preferred one first.
func (g Group) ServedVersions() []Version {
	var served []Version
	for _, version := range g.AllVersions() {
		if !version.Unserved {
			served = append(served, version)
		}
	}
	return served
}

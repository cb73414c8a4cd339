// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
)

const (
	// apiServiceOffset is added to the group priority of an APIService, which is at most 20,000. Its group then comes after
	// all built-in groups, so that a short resource name keeps its meaning.
	apiServiceOffset = -20_001
	// customPriority is the priority of the groups of custom resources, as in kube-apiserver.
	customPriority = 1000 + apiServiceOffset
)

// priority orders a version in discovery. Higher values come first.
type priority struct{ group, version int }

// DelegatedGroups lists the API groups that a delegate serves. The zero value is an empty list.
type DelegatedGroups struct {
	mu       sync.Mutex
	versions map[delegatedVersion]priority
	// documents holds the last discovery document of each version that has been proxied.
	documents map[delegatedVersion]apidiscoveryv2.APIVersionDiscovery
}

type delegatedVersion struct {
	metav1.GroupVersion
	source aggregated.Source
}

func (v delegatedVersion) defaultPriority() priority {
	if v.source != aggregated.BuiltinSource {
		return priority{group: customPriority}
	}
	return priority{group: groupPriority(v.Group)}
}

// Record returns the discovery manager for the delegate. It passes changes to manager and records them in d, so that both forms
// of discovery agree.
func (d *DelegatedGroups) Record(manager aggregated.ResourceManager) aggregated.ResourceManager {
	return recordingManager{manager, d, aggregated.BuiltinSource}
}

// IsProxied reports whether an extension API server serves a version of the group.
func (d *DelegatedGroups) IsProxied(group string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for v := range d.versions {
		if v.Group == group && v.source == aggregated.AggregatorSource {
			return true
		}
	}
	return false
}

// Proxied returns the versions of extension API servers by group, the most stable one first. During an outage, they are as
// last seen, because their objects still exist.
func (d *DelegatedGroups) Proxied() map[string][]apidiscoveryv2.APIVersionDiscovery {
	d.mu.Lock()
	defer d.mu.Unlock()
	groups := map[string][]apidiscoveryv2.APIVersionDiscovery{}
	for v, document := range d.documents {
		if _, listed := d.versions[v]; listed {
			groups[v.Group] = append(groups[v.Group], document)
		}
	}
	for _, versions := range groups {
		slices.SortFunc(versions, func(a, b apidiscoveryv2.APIVersionDiscovery) int {
			return version.CompareKubeAwareVersionStrings(b.Version, a.Version)
		})
	}
	return groups
}

// mergeInto returns the built-in and the delegated groups in discovery order. The result shares no memory with builtin.
func (d *DelegatedGroups) mergeInto(builtin *metav1.APIGroupList) *metav1.APIGroupList {
	all := builtin.DeepCopy()
	if d == nil {
		return all
	}
	d.mu.Lock()
	recorded := maps.Clone(d.versions)
	d.mu.Unlock()
	versions := slices.SortedFunc(maps.Keys(recorded), func(a, b delegatedVersion) int {
		return cmp.Or(cmp.Compare(recorded[b].version, recorded[a].version), version.CompareKubeAwareVersionStrings(b.Version, a.Version))
	})
	priorities := map[string]int{}
	for _, group := range all.Groups {
		priorities[group.Name] = groupPriority(group.Name)
	}
	for _, v := range versions {
		listed := metav1.GroupVersionForDiscovery{GroupVersion: v.String(), Version: v.Version}
		at := slices.IndexFunc(all.Groups, func(group metav1.APIGroup) bool { return group.Name == v.Group })
		if at < 0 {
			at = len(all.Groups)
			all.Groups = append(all.Groups, metav1.APIGroup{Name: v.Group, PreferredVersion: listed})
			priorities[v.Group] = recorded[v].group
		}
		priorities[v.Group] = max(priorities[v.Group], recorded[v].group)
		if group := &all.Groups[at]; !slices.Contains(group.Versions, listed) {
			group.Versions = append(group.Versions, listed)
		}
	}
	slices.SortFunc(all.Groups, func(a, b metav1.APIGroup) int {
		return cmp.Or(cmp.Compare(priorities[b.Name], priorities[a.Name]), cmp.Compare(a.Name, b.Name))
	})
	return all
}

type recordingManager struct {
	aggregated.ResourceManager
	groups *DelegatedGroups
	source aggregated.Source
}

func (m recordingManager) WithSource(source aggregated.Source) aggregated.ResourceManager {
	return recordingManager{m.ResourceManager.WithSource(source), m.groups, source}
}

func (m recordingManager) AddGroupVersion(group string, discovered apidiscoveryv2.APIVersionDiscovery) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	v := delegatedVersion{metav1.GroupVersion{Group: group, Version: discovered.Version}, m.source}
	if m.groups.versions == nil {
		m.groups.versions = map[delegatedVersion]priority{}
		m.groups.documents = map[delegatedVersion]apidiscoveryv2.APIVersionDiscovery{}
	}
	if m.source == aggregated.AggregatorSource && discovered.Freshness != apidiscoveryv2.DiscoveryFreshnessStale {
		m.groups.documents[v] = discovered
	}
	if _, known := m.groups.versions[v]; !known {
		m.setPriority(v, v.defaultPriority())
	}
	m.ResourceManager.AddGroupVersion(group, discovered)
}

// SetGroupVersionPriority applies only the priorities of APIServices. The other sources have fixed ones.
func (m recordingManager) SetGroupVersionPriority(gv metav1.GroupVersion, group, version int) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	v := delegatedVersion{gv, m.source}
	if _, known := m.groups.versions[v]; known && m.source == aggregated.AggregatorSource {
		m.setPriority(v, priority{group + apiServiceOffset, version})
	}
}

// setPriority requires the lock of m.groups.
func (m recordingManager) setPriority(v delegatedVersion, p priority) {
	m.groups.versions[v] = p
	m.ResourceManager.SetGroupVersionPriority(v.GroupVersion, p.group, p.version)
}

func (m recordingManager) RemoveGroupVersion(gv metav1.GroupVersion) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	delete(m.groups.versions, delegatedVersion{gv, m.source})
	m.ResourceManager.RemoveGroupVersion(gv)
}

func (m recordingManager) RemoveGroup(group string) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	maps.DeleteFunc(m.groups.versions, func(v delegatedVersion, _ priority) bool { return v.Group == group && v.source == m.source })
	m.ResourceManager.RemoveGroup(group)
}

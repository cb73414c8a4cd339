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

// customPriority puts the groups of custom resources after all built-in groups, so that a short resource name keeps its meaning.
const customPriority = -1

// DelegatedGroups lists the API groups that a delegate serves. The zero value is an empty list.
type DelegatedGroups struct {
	mu       sync.Mutex
	versions map[delegatedVersion]bool
}

type delegatedVersion struct {
	metav1.GroupVersion
	source aggregated.Source
}

func (v delegatedVersion) priority() int {
	if v.source == aggregated.CRDSource {
		return customPriority
	}
	return groupPriority(v.Group)
}

// Record returns the discovery manager for the delegate. It passes changes to manager and records them in d, so that both forms
// of discovery agree.
func (d *DelegatedGroups) Record(manager aggregated.ResourceManager) aggregated.ResourceManager {
	return recordingManager{manager, d, aggregated.BuiltinSource}
}

// mergeInto returns the built-in and the delegated groups in discovery order. The result shares no memory with builtin.
func (d *DelegatedGroups) mergeInto(builtin *metav1.APIGroupList) *metav1.APIGroupList {
	all := builtin.DeepCopy()
	if d == nil {
		return all
	}
	d.mu.Lock()
	versions := slices.Collect(maps.Keys(d.versions))
	d.mu.Unlock()
	slices.SortFunc(versions, func(a, b delegatedVersion) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), version.CompareKubeAwareVersionStrings(b.Version, a.Version))
	})
	priorities := map[string]int{}
	for _, group := range all.Groups {
		priorities[group.Name] = groupPriority(group.Name)
	}
	for i, v := range versions {
		listed := metav1.GroupVersionForDiscovery{GroupVersion: v.String(), Version: v.Version}
		if i == 0 || versions[i-1].Group != v.Group {
			all.Groups, priorities[v.Group] = append(all.Groups, metav1.APIGroup{Name: v.Group, PreferredVersion: listed}), v.priority()
		}
		group := &all.Groups[len(all.Groups)-1]
		group.Versions = append(group.Versions, listed)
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
		m.groups.versions = map[delegatedVersion]bool{}
	}
	m.groups.versions[v] = true
	m.ResourceManager.SetGroupVersionPriority(v.GroupVersion, v.priority(), 0)
	m.ResourceManager.AddGroupVersion(group, discovered)
}

// SetGroupVersionPriority ignores the delegate's priorities, which are on the scale of kube-apiserver.
func (recordingManager) SetGroupVersionPriority(metav1.GroupVersion, int, int) {}

func (m recordingManager) RemoveGroupVersion(gv metav1.GroupVersion) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	delete(m.groups.versions, delegatedVersion{gv, m.source})
	m.ResourceManager.RemoveGroupVersion(gv)
}

func (m recordingManager) RemoveGroup(group string) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	maps.DeleteFunc(m.groups.versions, func(v delegatedVersion, _ bool) bool { return v.Group == group && v.source == m.source })
	m.ResourceManager.RemoveGroup(group)
}

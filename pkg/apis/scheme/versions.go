// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// WithVersion returns the GroupVersion that has the served group name and the given version.
func (s Served) WithVersion(version string) schema.GroupVersion {
	return schema.GroupVersion{Group: s.As.Group, Version: version}
}

// GroupVersions returns the served versions under the served group name, with the preferred one first.
func (s Served) GroupVersions() []schema.GroupVersion {
	if len(s.Versions) == 0 {
		return []schema.GroupVersion{s.As}
	}
	var served []schema.GroupVersion
	for _, version := range s.ServedVersions() {
		served = append(served, s.WithVersion(version.Name))
	}
	return served
}

// StorageKind returns the group, version and kind in which a resource is written to etcd.
func (s *Scheme) StorageKind(group Served, r resource.Resource) schema.GroupVersionKind {
	if kind := group.WithVersion(cmp.Or(r.StoredAs, group.StorageVersion)).WithKind(r.Kind); s.Recognizes(kind) {
		return kind
	}
	return group.WithVersion(group.HubVersion(r)).WithKind(r.Kind)
}

// SupportsProtobuf reports whether kind is registered and has a protobuf encoding. The result can differ between versions.
func (s *Scheme) SupportsProtobuf(kind schema.GroupVersionKind) bool {
	object, err := s.New(kind)
	_, ok := object.(runtime.ProtobufMarshaller)
	return err == nil && ok
}

// validateVersions checks the versions of an installed group, so that a misconfiguration fails at startup instead of
// in a request.
func validateVersions(scheme *runtime.Scheme, group Served) error {
	var errs []error
	listed := map[string]bool{}
	for _, version := range group.AllVersions() {
		if listed[version.Name] {
			errs = append(errs, fmt.Errorf("version %s is listed twice", version.Name))
		}
		listed[version.Name] = true
		if err := validateVersion(scheme, group, version); err != nil {
			errs = append(errs, fmt.Errorf("version %s: %w", version.Name, err))
		}
	}
	if !listed[group.Version] {
		errs = append(errs, fmt.Errorf("hub version %s is not in Versions", group.Version))
	}
	if group.StorageVersion != "" && !listed[group.StorageVersion] {
		errs = append(errs, fmt.Errorf("storage version %s is not in Versions", group.StorageVersion))
	}
	if len(group.ServedVersions()) == 0 {
		errs = append(errs, errors.New("no version is served"))
	}
	return errors.Join(errs...)
}

func validateVersion(scheme *runtime.Scheme, group Served, version resource.Version) error {
	if version.DeprecationWarning != "" && !version.Deprecated {
		return errors.New("a deprecation warning requires Deprecated")
	}
	if _, err := utilnet.NewWarningHeader(299, "", version.DeprecationWarning); err != nil {
		return fmt.Errorf("invalid deprecation warning: %w", err)
	}
	if version.Name == group.Version {
		return nil
	}
	gv := group.WithVersion(version.Name)
	resources := slices.DeleteFunc(slices.Clone(group.Resources), func(r resource.Resource) bool { return !scheme.Recognizes(gv.WithKind(r.Kind)) })
	if len(resources) == 0 {
		return errors.New("no kinds are registered")
	}
	for _, r := range resources {
		objects := []runtime.Object{r.New()}
		if r.Stored() {
			objects = append(objects, r.NewList())
		}
		for _, hub := range objects {
			converted, err := scheme.ConvertToVersion(hub, gv)
			if err == nil {
				_, err = scheme.ConvertToVersion(converted, group.WithVersion(runtime.APIVersionInternal))
			}
			if err != nil {
				return fmt.Errorf("converting an empty %T to this version and back: %w", hub, err)
			}
		}
	}
	return nil
}

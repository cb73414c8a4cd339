// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/emicklei/go-restful/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/endpoints/deprecation"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// deprecations holds the warning for each resource of a deprecated version, as for CustomResourceDefinitions. The deprecation
// mechanism of k8s.io/apiserver is not used, because it refers to Kubernetes releases, which do not apply to out-of-tree APIs.
type deprecations map[schema.GroupVersionResource]string

func newDeprecations(s *scheme.Scheme, apis []API) deprecations {
	warnings := deprecations{}
	for _, a := range apis {
		for _, v := range a.ServedVersions() {
			gv := a.WithVersion(v.Name)
			for _, r := range a.Resources {
				text, deprecated := deprecationOf(r, v)
				if kind := gv.WithKind(r.Kind); deprecated && s.Recognizes(kind) {
					warnings[gv.WithResource(r.Plural)] = cmp.Or(text, defaultWarning(s, a, r, kind))
				}
			}
		}
	}
	return warnings
}

// deprecationOf reports whether a resource's group or CRD deprecates a version, and returns the warning if there is one.
func deprecationOf(r resource.Resource, v resource.Version) (string, bool) {
	if crd, ok := r.CRD.(interface{ Deprecation(string) (string, bool) }); ok {
		if text, deprecated := crd.Deprecation(v.Name); deprecated {
			return cmp.Or(text, v.DeprecationWarning), true
		}
	}
	return v.DeprecationWarning, v.Deprecated
}

// defaultWarning returns the deprecation warning for kind. It suggests a newer or more stable version that is not deprecated.
func defaultWarning(s *scheme.Scheme, a API, r resource.Resource, kind schema.GroupVersionKind) string {
	text := fmt.Sprintf("%s %s is deprecated", kind.GroupVersion(), kind.Kind)
	for _, v := range a.ServedVersions() {
		gv := a.WithVersion(v.Name)
		if _, deprecated := deprecationOf(r, v); !deprecated && s.Recognizes(gv.WithKind(kind.Kind)) && version.CompareKubeAwareVersionStrings(v.Name, kind.Version) > 0 {
			return fmt.Sprintf("%s; use %s %s", text, gv, kind.Kind)
		}
	}
	return text
}

func (d deprecations) filter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	ctx := r.Request.Context()
	if info, ok := request.RequestInfoFrom(ctx); ok {
		if text, found := d[schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}]; found {
			warning.AddWarning(ctx, "", text)
			audit.AddAuditAnnotation(ctx, "k8s.io/deprecated", "true")
		}
	}
	chain.ProcessFilter(r, w)
}

// hasDeprecations reports whether gv is deprecated, or has a kind that prerelease-lifecycle-gen marks as deprecated.
func hasDeprecations(s *scheme.Scheme, a API, gv schema.GroupVersion) bool {
	if slices.ContainsFunc(a.Versions, func(v resource.Version) bool { return v.Name == gv.Version && v.Deprecated }) {
		return true
	}
	return slices.ContainsFunc(a.Resources, func(r resource.Resource) bool {
		object, err := s.New(gv.WithKind(r.Kind))
		_, deprecated := deprecationOf(r, resource.Version{Name: gv.Version})
		return err == nil && (deprecated || deprecation.IsDeprecated(object, 0, 0))
	})
}

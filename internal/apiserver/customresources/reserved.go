// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"context"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// reservedGroups holds the API groups that no CRD may use. Custom resources are stored under <group>/<plural>, so a CRD in such
// a group could share its keys with the server's own objects, and deleting the CRD would delete them.
//
// It is also the admission plugin that rejects such a CRD. One can still be in etcd, for example if a custom server has
// replaced it with a built-in group. That CRD is not served, and deleting it deletes no objects.
type reservedGroups map[string]bool

func newReservedGroups(served []scheme.Served) reservedGroups {
	// Replicas exchange their CA keys under keyrings.pinnace.dev.
	groups := reservedGroups{apiextensions.GroupName: true, kubegroups.PKI: true, "keyrings.pinnace.dev": true}
	// If this group were in discovery, the CLI would assign pki.pinnace.dev to it, and could no longer revoke certificates.
	groups["certificates.pinnace.dev"] = true
	for _, group := range served {
		groups[group.As.Group] = true
	}
	return groups
}

// Handles implements admission.Interface. The group of a CRD is immutable.
func (reservedGroups) Handles(operation admission.Operation) bool {
	return operation == admission.Create
}

// Validate implements admission.ValidationInterface.
func (g reservedGroups) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	crd, ok := a.GetObject().(*apiextensions.CustomResourceDefinition)
	if !ok || !g[crd.Spec.Group] {
		return nil
	}
	return apierrors.NewInvalid(a.GetKind().GroupKind(), crd.Name, field.ErrorList{
		field.Invalid(field.NewPath("spec", "group"), crd.Spec.Group, "is built into this server; choose another group"),
	})
}

// stopServing hides the informer's copy of a CRD in a reserved group from routing, discovery and OpenAPI. The change is never
// stored, because the controllers update only the status.
func (g reservedGroups) stopServing(crd *apiextensionsv1.CustomResourceDefinition) {
	if g[crd.Spec.Group] {
		for i := range crd.Spec.Versions {
			crd.Spec.Versions[i].Served = false
		}
	}
}

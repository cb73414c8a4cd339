// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// permissionCheck admits a write to a source DaemonSet only if the user may make the same write to its native copy. It runs as
// validating admission, so it sees each object after mutation. For deletecollection, it is called once per object.
type permissionCheck struct{ *Projector }

var _ admission.ValidationInterface = permissionCheck{}

// permission is the right to use a verb on a native DaemonSet. An empty name means all DaemonSets in the namespace.
type permission struct{ verb, name string }

// Handles implements admission.Interface.
func (permissionCheck) Handles(admission.Operation) bool { return true }

// Validate implements admission.ValidationInterface.
func (c permissionCheck) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if !c.isAuthorsRequest(ctx, a) || !c.namespaces.has(a.GetNamespace()) {
		return nil
	}
	required, err := c.requiredPermissions(ctx, a)
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	missing, err := c.missingPermission(ctx, a.GetUserInfo(), a.GetNamespace(), required)
	if missing == nil {
		return err
	}
	return admission.NewForbidden(a, fmt.Errorf("DaemonSets in namespace %q run as native DaemonSets, and user %q cannot %s daemonsets.apps there",
		a.GetNamespace(), a.GetUserInfo().GetName(), missing.verb))
}

// missingPermission returns the first required permission that the user lacks, or nil.
func (p *Projector) missingPermission(ctx context.Context, who user.Info, namespace string, required []permission) (*permission, error) {
	for _, needed := range required {
		decision, _, err := p.authorizer.Authorize(ctx, authorizer.AttributesRecord{
			User: who, Verb: needed.verb, ResourceRequest: true,
			APIGroup: appsv1.GroupName, APIVersion: "v1", Resource: daemonSets, Namespace: namespace, Name: needed.name,
		})
		if decision == authorizer.DecisionAllow {
			continue
		}
		if err != nil {
			return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("checking the permission to %s daemonsets.apps: %v", needed.verb, err))
		}
		return &needed, nil
	}
	return nil, nil
}

func (c permissionCheck) requiredPermissions(ctx context.Context, a admission.Attributes) ([]permission, error) {
	info, found := request.RequestInfoFrom(ctx)
	if !found {
		return nil, errors.New("the request has no verb")
	}
	required := []permission{{info.Verb, info.Name}}
	source, found := a.GetObject().(*appsv1.DaemonSet)
	if !found {
		return required, nil // the request is a deletion, so it has no new object
	}
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	if old == nil && info.Verb != "create" {
		required = append(required, permission{"create", info.Name}) // a server-side apply request is creating the object
	}
	adopting := requestsAdoption(source, old)
	if adopting {
		if value := source.Annotations[adoptAnnotation]; value != "true" {
			return nil, fmt.Errorf(`annotation %s must be "true", not %q`, adoptAnnotation, value)
		}
		required = append(required, adoptionPermissions(source)...)
	}
	// Setting an owner reference requires delete permission, because it can make the garbage collector delete the DaemonSet.
	changesOwners := old != nil && !apiequality.Semantic.DeepEqual(source.OwnerReferences, old.OwnerReferences)
	if len(source.OwnerReferences) > 0 && changesOwners {
		required = append(required, permission{"delete", source.Name})
	}
	if a.GetSubresource() == "" || adopting {
		return required, nil
	}
	// Status is not copied to the native DaemonSet, so a /status write needs permission only if it changes signed metadata.
	before, errBefore := c.key.digest(old)
	after, errAfter := c.key.digest(source)
	if err := errors.Join(errBefore, errAfter); err != nil || (before == after && c.key.sameAnnotations(source, old)) {
		return nil, err
	}
	return required, nil
}

// adoptionPermissions returns what a user needs to make a source overwrite a native DaemonSet.
func adoptionPermissions(source *appsv1.DaemonSet) []permission {
	required := []permission{{"create", ""}, {"update", source.Name}}
	if len(source.OwnerReferences) > 0 {
		required = append(required, permission{"delete", source.Name}) // the garbage collector can then delete the DaemonSet
	}
	return required
}

// requestsAdoption reports whether this write adds the adopt annotation. An annotation that is already stored is ignored: it was
// never authorized, and must not take effect with the next writer's permissions. The old argument is nil on creation.
func requestsAdoption(source, old *appsv1.DaemonSet) bool {
	return hasAdoptAnnotation(source) && (old == nil || !hasAdoptAnnotation(old))
}

func hasAdoptAnnotation(source *appsv1.DaemonSet) bool {
	_, found := source.Annotations[adoptAnnotation]
	return found
}

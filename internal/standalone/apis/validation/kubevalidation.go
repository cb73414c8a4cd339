// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package validation runs kube-apiserver's validation of the supporting kinds on their v1 types. It is an adapter
// for k8s.io/kubernetes, whose functions take internal types. The conversions are shallow copies.
package validation

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	upstreamauthorization "k8s.io/kubernetes/pkg/apis/authorization/v1"
	authorizationvalidation "k8s.io/kubernetes/pkg/apis/authorization/validation"
	upstreamcoordination "k8s.io/kubernetes/pkg/apis/coordination/v1"
	coordinationvalidation "k8s.io/kubernetes/pkg/apis/coordination/validation"
	"k8s.io/kubernetes/pkg/apis/core"
	upstreamcore "k8s.io/kubernetes/pkg/apis/core/v1"
	corevalidation "k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/apis/rbac"
	upstreamrbac "k8s.io/kubernetes/pkg/apis/rbac/v1"
	rbacvalidation "k8s.io/kubernetes/pkg/apis/rbac/validation"
)

// The validators of each kind.
//
//nolint:gochecknoglobals // they are functions, and never change
var (
	Namespace = adapt(upstreamcore.Convert_v1_Namespace_To_core_Namespace,
		corevalidation.ValidateNamespace, corevalidation.ValidateNamespaceUpdate)
	NamespaceStatus = adapt(upstreamcore.Convert_v1_Namespace_To_core_Namespace,
		nil, corevalidation.ValidateNamespaceStatusUpdate)
	NamespaceFinalize = adapt(upstreamcore.Convert_v1_Namespace_To_core_Namespace,
		nil, corevalidation.ValidateNamespaceFinalizeUpdate)
	ConfigMap = adapt(upstreamcore.Convert_v1_ConfigMap_To_core_ConfigMap,
		corevalidation.ValidateConfigMap, corevalidation.ValidateConfigMapUpdate)
	Secret    = adapt(convertSecret, corevalidation.ValidateSecret, corevalidation.ValidateSecretUpdate)
	CoreEvent = adaptEvent(corev1.SchemeGroupVersion)
	Event     = adaptEvent(eventsv1.SchemeGroupVersion)

	Lease = adapt(upstreamcoordination.Convert_v1_Lease_To_coordination_Lease,
		coordinationvalidation.ValidateLease, coordinationvalidation.ValidateLeaseUpdate)

	Role = adapt(upstreamrbac.Convert_v1_Role_To_rbac_Role,
		rbacvalidation.ValidateRole, rbacvalidation.ValidateRoleUpdate)
	RoleBinding = adapt(upstreamrbac.Convert_v1_RoleBinding_To_rbac_RoleBinding,
		rbacvalidation.ValidateRoleBinding, rbacvalidation.ValidateRoleBindingUpdate)
	ClusterRole = adapt(upstreamrbac.Convert_v1_ClusterRole_To_rbac_ClusterRole,
		validateClusterRole, validateClusterRoleUpdate)
	ClusterRoleBinding = adapt(upstreamrbac.Convert_v1_ClusterRoleBinding_To_rbac_ClusterRoleBinding,
		rbacvalidation.ValidateClusterRoleBinding, rbacvalidation.ValidateClusterRoleBindingUpdate)

	SubjectAccessReview = adapt(
		upstreamauthorization.Convert_v1_SubjectAccessReview_To_authorization_SubjectAccessReview,
		authorizationvalidation.ValidateSubjectAccessReview, nil)
	SelfSubjectAccessReview = adapt(
		upstreamauthorization.Convert_v1_SelfSubjectAccessReview_To_authorization_SelfSubjectAccessReview,
		authorizationvalidation.ValidateSelfSubjectAccessReview, nil)
	LocalSubjectAccessReview = adapt(
		upstreamauthorization.Convert_v1_LocalSubjectAccessReview_To_authorization_LocalSubjectAccessReview,
		authorizationvalidation.ValidateLocalSubjectAccessReview, nil)
)

// Upstream's declarative validation already takes v1 types.
//
//nolint:gochecknoglobals // they are functions, and never change
var (
	DeclarativeSecret       = upstreamcore.Validate_Secret
	RegisterDeclarativeRBAC = upstreamrbac.RegisterValidations
)

// Validator validates objects of the v1 type V as the internal type I. Call only the methods that upstream has a
// function for: a review has no Update, and a subresource no Create.
type Validator[V, I any] struct {
	convert func(*V, *I, conversion.Scope) error
	create  func(*I) field.ErrorList
	update  func(object, old *I) field.ErrorList
}

func adapt[V, I any](
	convert func(*V, *I, conversion.Scope) error, create func(*I) field.ErrorList, update func(_, _ *I) field.ErrorList,
) Validator[V, I] {
	return Validator[V, I]{convert, create, update}
}

// Create validates a new object.
func (v Validator[V, I]) Create(object *V) field.ErrorList {
	var internal I
	if err := v.convert(object, &internal, nil); err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	return v.create(&internal)
}

// Update validates a change from old to object.
func (v Validator[V, I]) Update(object, old *V) field.ErrorList {
	var internal, oldInternal I
	if err := cmp.Or(v.convert(object, &internal, nil), v.convert(old, &oldInternal, nil)); err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	return v.update(&internal, &oldInternal)
}

// convertSecret leaves out stringData, which upstream would merge into the caller's map.
func convertSecret(in *corev1.Secret, out *core.Secret, scope conversion.Scope) error {
	secret := *in
	secret.StringData = nil
	return upstreamcore.Convert_v1_Secret_To_core_Secret(&secret, out, scope)
}

func adaptEvent(version schema.GroupVersion) Validator[corev1.Event, core.Event] {
	return adapt(upstreamcore.Convert_v1_Event_To_core_Event,
		func(e *core.Event) field.ErrorList { return corevalidation.ValidateEventCreate(e, version) },
		func(e, old *core.Event) field.ErrorList { return corevalidation.ValidateEventUpdate(e, old, version) })
}

func validateClusterRole(role *rbac.ClusterRole) field.ErrorList {
	return rbacvalidation.ValidateClusterRole(role, rbacvalidation.ClusterRoleValidationOptions{})
}

// validateClusterRoleUpdate chooses the options as upstream's strategy does.
func validateClusterRoleUpdate(role, old *rbac.ClusterRole) field.ErrorList {
	invalid := func(s metav1.LabelSelector) bool {
		return len(metavalidation.ValidateLabelSelector(&s, metavalidation.LabelSelectorValidationOptions{}, nil)) > 0
	}
	wasInvalid := old.AggregationRule != nil && slices.ContainsFunc(old.AggregationRule.ClusterRoleSelectors, invalid)
	options := rbacvalidation.ClusterRoleValidationOptions{AllowInvalidLabelValueInSelector: wasInvalid}
	return rbacvalidation.ValidateClusterRoleUpdate(role, old, options)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"fmt"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/apis/admissionregistration"
	upstreamadmission "k8s.io/kubernetes/pkg/apis/admissionregistration/v1"
	"k8s.io/kubernetes/pkg/apis/apps"
	upstreamapps "k8s.io/kubernetes/pkg/apis/apps/v1"
	"k8s.io/kubernetes/pkg/apis/authentication"
	upstreamauthentication "k8s.io/kubernetes/pkg/apis/authentication/v1"
	"k8s.io/kubernetes/pkg/apis/authorization"
	upstreamauthorization "k8s.io/kubernetes/pkg/apis/authorization/v1"
	"k8s.io/kubernetes/pkg/apis/certificates"
	upstreamcertificates "k8s.io/kubernetes/pkg/apis/certificates/v1"
	"k8s.io/kubernetes/pkg/apis/coordination"
	upstreamcoordination "k8s.io/kubernetes/pkg/apis/coordination/v1"
	"k8s.io/kubernetes/pkg/apis/core"
	upstreamcore "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/rbac"
	upstreamrbac "k8s.io/kubernetes/pkg/apis/rbac/v1"
)

// NewInternal takes a v1 object and returns an empty object of kube-apiserver's internal type for the same kind, or nil for an
// unknown kind. The internal type's JSON form differs from v1, because most of its fields have no JSON tags.
func NewInternal(hub runtime.Object) runtime.Object {
	switch hub.(type) {
	case *appsv1.DaemonSet:
		return &apps.DaemonSet{}
	case *appsv1.ControllerRevision:
		return &apps.ControllerRevision{}
	case *certificatesv1.CertificateSigningRequest:
		return &certificates.CertificateSigningRequest{}
	case *certificatesv1.ClusterTrustBundle:
		return &certificates.ClusterTrustBundle{}
	case *corev1.Namespace:
		return &core.Namespace{}
	case *corev1.Event:
		return &core.Event{}
	case *corev1.ConfigMap:
		return &core.ConfigMap{}
	case *corev1.Secret:
		return &core.Secret{}
	case *corev1.ServiceAccount:
		return &core.ServiceAccount{}
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		return &admissionregistration.MutatingWebhookConfiguration{}
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		return &admissionregistration.ValidatingWebhookConfiguration{}
	case *coordinationv1.Lease:
		return &coordination.Lease{}
	case *rbacv1.Role:
		return &rbac.Role{}
	case *rbacv1.RoleBinding:
		return &rbac.RoleBinding{}
	case *rbacv1.ClusterRole:
		return &rbac.ClusterRole{}
	case *rbacv1.ClusterRoleBinding:
		return &rbac.ClusterRoleBinding{}
	case *authenticationv1.TokenReview:
		return &authentication.TokenReview{}
	case *authenticationv1.SelfSubjectReview:
		return &authentication.SelfSubjectReview{}
	case *authorizationv1.SubjectAccessReview:
		return &authorization.SubjectAccessReview{}
	case *authorizationv1.SelfSubjectAccessReview:
		return &authorization.SelfSubjectAccessReview{}
	case *authorizationv1.LocalSubjectAccessReview:
		return &authorization.LocalSubjectAccessReview{}
	case *authorizationv1.SelfSubjectRulesReview:
		return &authorization.SelfSubjectRulesReview{}
	}
	return nil
}

// FromInternal converts an object of an internal type and stores the result in hub, which must be empty. The internal argument
// must come from NewInternal(hub).
func FromInternal(internal, hub runtime.Object) error {
	switch in := internal.(type) {
	case *apps.DaemonSet:
		return upstreamapps.Convert_apps_DaemonSet_To_v1_DaemonSet(in, hub.(*appsv1.DaemonSet), nil)
	case *apps.ControllerRevision:
		return upstreamapps.Convert_apps_ControllerRevision_To_v1_ControllerRevision(in, hub.(*appsv1.ControllerRevision), nil)
	case *certificates.CertificateSigningRequest:
		return upstreamcertificates.Convert_certificates_CertificateSigningRequest_To_v1_CertificateSigningRequest(in, hub.(*certificatesv1.CertificateSigningRequest), nil)
	case *certificates.ClusterTrustBundle:
		return upstreamcertificates.Convert_certificates_ClusterTrustBundle_To_v1_ClusterTrustBundle(in, hub.(*certificatesv1.ClusterTrustBundle), nil)
	case *core.Namespace:
		return upstreamcore.Convert_core_Namespace_To_v1_Namespace(in, hub.(*corev1.Namespace), nil)
	case *core.Event:
		return upstreamcore.Convert_core_Event_To_v1_Event(in, hub.(*corev1.Event), nil)
	case *core.ConfigMap:
		return upstreamcore.Convert_core_ConfigMap_To_v1_ConfigMap(in, hub.(*corev1.ConfigMap), nil)
	case *core.Secret:
		return upstreamcore.Convert_core_Secret_To_v1_Secret(in, hub.(*corev1.Secret), nil)
	case *core.ServiceAccount:
		return upstreamcore.Convert_core_ServiceAccount_To_v1_ServiceAccount(in, hub.(*corev1.ServiceAccount), nil)
	case *admissionregistration.MutatingWebhookConfiguration:
		return upstreamadmission.Convert_admissionregistration_MutatingWebhookConfiguration_To_v1_MutatingWebhookConfiguration(in, hub.(*admissionregistrationv1.MutatingWebhookConfiguration), nil)
	case *admissionregistration.ValidatingWebhookConfiguration:
		return upstreamadmission.Convert_admissionregistration_ValidatingWebhookConfiguration_To_v1_ValidatingWebhookConfiguration(in, hub.(*admissionregistrationv1.ValidatingWebhookConfiguration), nil)
	case *coordination.Lease:
		return upstreamcoordination.Convert_coordination_Lease_To_v1_Lease(in, hub.(*coordinationv1.Lease), nil)
	case *rbac.Role:
		return upstreamrbac.Convert_rbac_Role_To_v1_Role(in, hub.(*rbacv1.Role), nil)
	case *rbac.RoleBinding:
		return upstreamrbac.Convert_rbac_RoleBinding_To_v1_RoleBinding(in, hub.(*rbacv1.RoleBinding), nil)
	case *rbac.ClusterRole:
		return upstreamrbac.Convert_rbac_ClusterRole_To_v1_ClusterRole(in, hub.(*rbacv1.ClusterRole), nil)
	case *rbac.ClusterRoleBinding:
		return upstreamrbac.Convert_rbac_ClusterRoleBinding_To_v1_ClusterRoleBinding(in, hub.(*rbacv1.ClusterRoleBinding), nil)
	case *authentication.TokenReview:
		return upstreamauthentication.Convert_authentication_TokenReview_To_v1_TokenReview(in, hub.(*authenticationv1.TokenReview), nil)
	case *authentication.SelfSubjectReview:
		return upstreamauthentication.Convert_authentication_SelfSubjectReview_To_v1_SelfSubjectReview(in, hub.(*authenticationv1.SelfSubjectReview), nil)
	case *authorization.SubjectAccessReview:
		return upstreamauthorization.Convert_authorization_SubjectAccessReview_To_v1_SubjectAccessReview(in, hub.(*authorizationv1.SubjectAccessReview), nil)
	case *authorization.SelfSubjectAccessReview:
		return upstreamauthorization.Convert_authorization_SelfSubjectAccessReview_To_v1_SelfSubjectAccessReview(in, hub.(*authorizationv1.SelfSubjectAccessReview), nil)
	case *authorization.LocalSubjectAccessReview:
		return upstreamauthorization.Convert_authorization_LocalSubjectAccessReview_To_v1_LocalSubjectAccessReview(in, hub.(*authorizationv1.LocalSubjectAccessReview), nil)
	case *authorization.SelfSubjectRulesReview:
		return upstreamauthorization.Convert_authorization_SelfSubjectRulesReview_To_v1_SelfSubjectRulesReview(in, hub.(*authorizationv1.SelfSubjectRulesReview), nil)
	}
	return fmt.Errorf("%T is not an internal type", internal)
}

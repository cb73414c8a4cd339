// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorization

import (
	"errors"

	authorizationv1 "k8s.io/api/authorization/v1"
	authorizationv1beta1 "k8s.io/api/authorization/v1beta1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterConversions registers the v1beta1 review types, so that request bodies in that version decode as they do in
// kube-apiserver. Such requests are then always rejected, so the conversions copy no fields.
func RegisterConversions(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	old := schema.GroupVersion{Group: gv.Group, Version: "v1beta1"}
	return errors.Join(
		builtin.RegisterOldVersion(scheme, old, func(*authorizationv1beta1.SubjectAccessReview, *authorizationv1.SubjectAccessReview) {}),
		builtin.RegisterOldVersion(scheme, old, func(*authorizationv1beta1.SelfSubjectAccessReview, *authorizationv1.SelfSubjectAccessReview) {}),
		builtin.RegisterOldVersion(scheme, old, func(*authorizationv1beta1.LocalSubjectAccessReview, *authorizationv1.LocalSubjectAccessReview) {}),
		builtin.RegisterOldVersion(scheme, old, func(*authorizationv1beta1.SelfSubjectRulesReview, *authorizationv1.SelfSubjectRulesReview) {}),
	)
}

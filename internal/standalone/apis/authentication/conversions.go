// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authentication

import (
	"errors"

	authenticationv1 "k8s.io/api/authentication/v1"
	authenticationv1alpha1 "k8s.io/api/authentication/v1alpha1"
	authenticationv1beta1 "k8s.io/api/authentication/v1beta1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterConversions registers the alpha and beta review types, so that request bodies in those versions decode as they do in
// kube-apiserver. Such requests are then always rejected, so the conversions copy no fields.
func RegisterConversions(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	alpha, beta := schema.GroupVersion{Group: gv.Group, Version: "v1alpha1"}, schema.GroupVersion{Group: gv.Group, Version: "v1beta1"}
	return errors.Join(
		builtin.RegisterOldVersion(scheme, beta, func(*authenticationv1beta1.TokenReview, *authenticationv1.TokenReview) {}),
		builtin.RegisterOldVersion(scheme, beta, func(*authenticationv1beta1.SelfSubjectReview, *authenticationv1.SelfSubjectReview) {}),
		builtin.RegisterOldVersion(scheme, alpha, func(*authenticationv1alpha1.SelfSubjectReview, *authenticationv1.SelfSubjectReview) {}),
	)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// ServiceAccount names an identity for workloads. The server issues no tokens for it.
//
// +pinnace:resource=serviceaccounts
// +pinnace:scope=Namespaced
// +pinnace:shortName=sa
// +pinnace:columns
// +pinnace:hook=ReturnDeletedObject
type ServiceAccount = corev1.ServiceAccount

// RegisterValidations registers the declarative validation of ServiceAccounts, which covers only metadata.
func RegisterValidations(scheme *runtime.Scheme) error {
	builtin.RegisterDeclarativeValidation[ServiceAccount](scheme)
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtin

import "k8s.io/apimachinery/pkg/runtime"

// RegisterDeclaredRules registers declarative validation for a kind that has rules only for its metadata.
//
// Deprecated: Use RegisterDeclarativeValidation.
func RegisterDeclaredRules[T any, O Object[T]](scheme *runtime.Scheme, subresources ...string) {
	RegisterDeclarativeValidation[T, O](scheme, subresources...)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import "k8s.io/apimachinery/pkg/util/validation/field"

// MaxErrors is the maximum number of hand-written validation errors returned to a client.
const MaxErrors = 3000

// TruncateErrors returns at most the first MaxErrors errors. The limit is needed because k8s.io/apiserver compares every pair of
// errors (pkg/registry/rest/validate.go). For an object with 40,000 invalid ports, that takes over 30 seconds.
func TruncateErrors(errs field.ErrorList) field.ErrorList {
	return errs[:min(len(errs), MaxErrors)]
}

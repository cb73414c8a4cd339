// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import "k8s.io/apimachinery/pkg/util/validation/field"

// MaxErrors is the maximum number of hand-written validation errors returned to a client.
const MaxErrors = 3000

// TruncateErrors returns the first MaxErrors of errs. k8s.io/apiserver compares every error with every other
// (pkg/registry/rest/validate.go), which takes over 30 seconds for 40,000 invalid ports.
func TruncateErrors(errs field.ErrorList) field.ErrorList {
	return errs[:min(len(errs), MaxErrors)]
}

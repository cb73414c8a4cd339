// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import "k8s.io/apimachinery/pkg/util/validation/field"

// MaxErrors is the maximum number of validation errors returned to a client.
const MaxErrors = 300

// TruncateErrors returns at most the first MaxErrors errors. The limit is needed because k8s.io/apiserver compares every pair of
// errors (pkg/registry/rest/validate.go). It also copies the message once for each error that it adds, which for a few
// thousand errors allocates faster than the garbage collector frees.
func TruncateErrors(errs field.ErrorList) field.ErrorList {
	return errs[:min(len(errs), MaxErrors)]
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver"
)

// AnonymousPaths refuses the conditions of anonymous access that no request can match.
func AnonymousPaths(configuration *apiserver.AuthenticationConfiguration) error {
	if configuration.Anonymous == nil {
		return nil
	}
	var errs field.ErrorList
	for i, condition := range configuration.Anonymous.Conditions {
		if !strings.HasPrefix(condition.Path, "/") || strings.ContainsAny(condition.Path, "*, ") {
			errs = append(errs, field.Invalid(field.NewPath("anonymous", "conditions").Index(i).Child("path"), condition.Path,
				`must be one exact path, which starts with "/"`))
		}
	}
	return errs.ToAggregate()
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubegroups

import (
	"fmt"
	"strings"

	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
)

// longestAPIServicePrefix is the part of the longest APIService name that precedes the group suffix.
const longestAPIServicePrefix = "v1.certificates."

// ValidateSuffix checks the value of --api-group-suffix, which may be empty.
func ValidateSuffix(suffix string) (errs []error) {
	if suffix == "" {
		return nil
	}
	messages := utilvalidation.IsDNS1123Subdomain(suffix)
	if len(messages) == 0 {
		messages = utilvalidation.IsDNS1123Subdomain(longestAPIServicePrefix + suffix)
	}
	for _, message := range messages {
		errs = append(errs, fmt.Errorf("--api-group-suffix %q: %s", suffix, message))
	}
	if !strings.Contains(suffix, ".") || reservedSuffix(suffix) {
		errs = append(errs, fmt.Errorf("--api-group-suffix %q must be a domain of your own, such as pinnace.dev: names without a dot, and k8s.io and "+
			"kubernetes.io, belong to Kubernetes", suffix))
	}
	return errs
}

// reservedSuffix reports whether a domain is reserved for Kubernetes API groups (KEP-1111).
func reservedSuffix(suffix string) bool {
	for _, domain := range []string{"k8s.io", "kubernetes.io"} {
		if suffix == domain || strings.HasSuffix(suffix, "."+domain) {
			return true
		}
	}
	return false
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// LegacyUnknownSignerName is the default signer of certificates.k8s.io/v1beta1. v1 rejects it in new CSRs and
// tolerates it in stored ones.
const LegacyUnknownSignerName = "kubernetes.io/legacy-unknown"

const (
	maxSignerDomainLength = validation.DNS1123SubdomainMaxLength
	// The path part of a signer name must be able to hold "<namespace>.<name>".
	maxSignerPathLength = validation.DNS1123LabelMaxLength + 1 + validation.DNS1123SubdomainMaxLength
	maxSignerNameLength = maxSignerDomainLength + 1 + maxSignerPathLength
)

// ValidateSignerName validates a name of the form "domain/path", of at most 571 bytes. The domain has two or more DNS
// labels (RFC 1123) and at most 253 bytes. The path consists of dot-separated DNS subdomains. Only the first invalid
// label of each part is reported.
//
// It matches ValidateSignerName in pkg/apis/core/validation/names.go of k8s.io/kubernetes.
func ValidateSignerName(name string, path *field.Path) field.ErrorList {
	if name == "" {
		return field.ErrorList{field.Required(path, "")}
	}
	domain, rest, found := strings.Cut(name, "/")
	if !found || strings.Contains(rest, "/") {
		return field.ErrorList{field.Invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")}
	}

	errs := validateSignerDomain(domain, path)
	errs = append(errs, firstBadLabel(rest, validation.IsDNS1123Subdomain, path)...)
	if len(name) > maxSignerNameLength {
		errs = append(errs, field.TooLong(path, name, maxSignerNameLength))
	}
	return errs
}

func validateSignerDomain(domain string, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if len(domain) > maxSignerDomainLength {
		errs = append(errs, field.TooLong(path, domain, maxSignerDomainLength))
	}
	errs = append(errs, firstBadLabel(domain, validation.IsDNS1123Label, path)...)
	if !strings.Contains(domain, ".") {
		errs = append(errs, field.Invalid(path, domain, "should be a domain with at least two segments separated by dots"))
	}
	return errs
}

// firstBadLabel returns the errors for the first invalid dot-separated label in segment. It skips later labels, because their
// errors would repeat the same field path and value.
func firstBadLabel(segment string, check func(string) []string, path *field.Path) field.ErrorList {
	for label := range strings.SplitSeq(segment, ".") {
		problems := check(label)
		if len(problems) == 0 {
			continue
		}
		var errs field.ErrorList
		for _, problem := range problems {
			errs = append(errs, field.Invalid(path, segment, fmt.Sprintf("validating label %q: %s", label, problem)))
		}
		return errs
	}
	return nil
}

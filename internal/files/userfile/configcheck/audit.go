// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/audit"
)

// auditVerbs has the verbs of resources, and the HTTP methods, which are the verbs of other URLs.
const auditVerbs = "get list watch create update patch delete deletecollection proxy post put head options connect trace"

// AuditPolicy refuses unknown fields, which make a rule match more than it should, and values that no request can match, which
// leave their requests to a later rule. It does not repeat the validation of k8s.io/apiserver.
func (r *Resources) AuditPolicy(content []byte) error {
	policy, err := Decode[audit.Policy](content)
	if err != nil {
		return err
	}
	var errs field.ErrorList
	last := slices.IndexFunc(policy.Rules, matchesAll)
	for i, rule := range policy.Rules {
		path := field.NewPath("rules").Index(i)
		if last >= 0 && i > last && !matchesAll(rule) && rule.Level != policy.Rules[last].Level {
			errs = append(errs, field.Forbidden(path, fmt.Sprintf("never applies, because rules[%d] matches every request; move it above that rule", last)))
		}
		errs = slices.Concat(errs,
			checkEach(path.Child("users"), rule.Users, nameMismatch),
			checkEach(path.Child("userGroups"), rule.UserGroups, nameMismatch),
			checkEach(path.Child("verbs"), rule.Verbs, verbMismatch),
			checkEach(path.Child("namespaces"), rule.Namespaces, namespaceMismatch),
			checkEach(path.Child("nonResourceURLs"), rule.NonResourceURLs, urlMismatch))
		for j, resources := range rule.Resources {
			errs = append(errs, r.checkAudited(path.Child("resources").Index(j), resources)...)
		}
	}
	return errs.ToAggregate()
}

func matchesAll(rule audit.PolicyRule) bool {
	return len(rule.Users)+len(rule.UserGroups)+len(rule.Verbs)+len(rule.Resources)+len(rule.Namespaces)+len(rule.NonResourceURLs) == 0
}

func (r *Resources) checkAudited(path *field.Path, audited audit.GroupResources) field.ErrorList {
	if reason := r.mismatch(audited.Group, wildcard); reason != "" && len(audited.Resources) == 0 {
		return field.ErrorList{field.Invalid(path.Child("group"), audited.Group, reason)}
	}
	errs := checkEach(path.Child("resources"), audited.Resources, func(name string) string {
		if name == "*/*" {
			return `matches nothing; "*" includes subresources`
		}
		plural, subresource, found := strings.Cut(name, "/")
		if r.isOnlyInKube(plural) {
			return "" // published policies have such mistakes, which change nothing here
		}
		if reason := r.mismatch(audited.Group, plural); reason != "" || !found {
			return reason
		}
		return subresourceMismatch(audited.Group, subresource)
	})
	return append(errs, checkEach(path.Child("resourceNames"), audited.ResourceNames, nameMismatch)...)
}

// checkEach returns an error for each value for which mismatch returns a reason.
func checkEach(path *field.Path, values []string, mismatch func(string) string) field.ErrorList {
	var errs field.ErrorList
	for i, value := range values {
		if reason := mismatch(value); reason != "" {
			errs = append(errs, field.Invalid(path.Index(i), value, reason))
		}
	}
	return errs
}

func nameMismatch(name string) string {
	if strings.HasSuffix(name, wildcard) {
		return `"*" is no wildcard here; list the names, or omit the field to match all`
	}
	// Other names can have commas, such as "Doe, Ann".
	if strings.HasPrefix(name, "system:") && strings.Contains(name, ",") {
		return "put each name in a list item of its own"
	}
	return ""
}

func verbMismatch(verb string) string {
	if !slices.Contains(strings.Fields(auditVerbs), verb) {
		return "no request has this verb; omit the field to match all, or use one of: " + auditVerbs
	}
	return ""
}

func namespaceMismatch(name string) string {
	if name != "" && len(validation.IsDNS1123Label(name)) > 0 {
		return "is not the name of a namespace; put each name in a list item of its own, or omit the field to match all"
	}
	return ""
}

func urlMismatch(url string) string {
	if strings.ContainsAny(url, ", ") {
		return "put each path in a list item of its own"
	}
	return ""
}

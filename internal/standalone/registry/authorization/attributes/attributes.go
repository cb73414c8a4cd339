// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package attributes

import (
	"context"
	"errors"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// Subject returns the user whose access a review checks.
func Subject(spec *authorizationv1.SubjectAccessReviewSpec) user.Info {
	subject := &user.DefaultInfo{Name: spec.User, Groups: spec.Groups, UID: spec.UID}
	if spec.Extra != nil {
		subject.Extra = make(map[string][]string, len(spec.Extra))
		for key, values := range spec.Extra {
			subject.Extra[key] = values
		}
	}
	return subject
}

// Authorize checks whether subject may make a request. The resource argument describes the request. If it is nil, the path
// argument describes a non-resource request instead.
func Authorize(ctx context.Context, a authorizer.Authorizer, subject user.Info, resource *authorizationv1.ResourceAttributes, path *authorizationv1.NonResourceAttributes) authorizationv1.SubjectAccessReviewStatus {
	record := authorizer.AttributesRecord{User: subject}
	if resource != nil {
		setResourceAttributes(&record, resource)
	} else {
		record.Path, record.Verb = path.Path, path.Verb
	}
	decision, reason, err := a.Authorize(ctx, record)
	return authorizationv1.SubjectAccessReviewStatus{
		Allowed:         decision == authorizer.DecisionAllow,
		Denied:          decision == authorizer.DecisionDeny,
		Reason:          reason,
		EvaluationError: evaluationError(err, &record),
	}
}

func setResourceAttributes(record *authorizer.AttributesRecord, resource *authorizationv1.ResourceAttributes) {
	record.ResourceRequest = true
	record.Verb, record.Namespace, record.Name = resource.Verb, resource.Namespace, resource.Name
	record.APIGroup, record.APIVersion = resource.Group, resource.Version
	record.Resource, record.Subresource = resource.Resource, resource.Subresource
	if record.APIVersion == "" {
		record.APIVersion = "*"
	}
	if selector := resource.LabelSelector; selector != nil {
		record.LabelSelectorRequirements, record.LabelSelectorParsingErr = labelRequirements(selector)
	}
	if selector := resource.FieldSelector; selector != nil {
		record.FieldSelectorRequirements, record.FieldSelectorParsingErr = fieldRequirements(selector)
	}
}

// labelRequirements returns the valid requirements, and an error for the invalid ones. Dropping an invalid requirement is safe:
// the selector then matches more objects, so the user needs at least the same permissions.
func labelRequirements(selector *authorizationv1.LabelSelectorAttributes) (labels.Requirements, error) {
	if len(selector.Requirements) == 0 {
		if err := builtin.CheckLabelSelector(selector.RawSelector); err != nil {
			return nil, err
		}
		parsed, err := labels.Parse(selector.RawSelector)
		if err != nil {
			return nil, err
		}
		requirements, _ := parsed.Requirements()
		return requirements, nil
	}
	operators := map[metav1.LabelSelectorOperator]selection.Operator{
		metav1.LabelSelectorOpIn:           selection.In,
		metav1.LabelSelectorOpNotIn:        selection.NotIn,
		metav1.LabelSelectorOpExists:       selection.Exists,
		metav1.LabelSelectorOpDoesNotExist: selection.DoesNotExist,
	}
	var known labels.Requirements
	var errs []error
	for _, r := range selector.Requirements {
		operator, ok := operators[r.Operator]
		if !ok {
			errs = append(errs, fmt.Errorf("%q is not a valid label selector operator", r.Operator))
			continue
		}
		requirement, err := labels.NewRequirement(r.Key, operator, r.Values)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		known = append(known, *requirement)
	}
	return known, errors.Join(errs...)
}

// fieldRequirements is like labelRequirements. Field selectors support only = and != with a single value.
func fieldRequirements(selector *authorizationv1.FieldSelectorAttributes) (fields.Requirements, error) {
	if len(selector.Requirements) == 0 {
		parsed, err := fields.ParseSelector(selector.RawSelector)
		if err != nil {
			return nil, err
		}
		return parsed.Requirements(), nil
	}
	operators := map[metav1.FieldSelectorOperator]selection.Operator{
		metav1.FieldSelectorOpIn:    selection.Equals,
		metav1.FieldSelectorOpNotIn: selection.NotEquals,
	}
	var known fields.Requirements
	var errs []error
	for _, r := range selector.Requirements {
		operator, ok := operators[r.Operator]
		if !ok || len(r.Values) != 1 {
			errs = append(errs, fmt.Errorf("%s %s with %d values is not supported", r.Key, r.Operator, len(r.Values)))
			continue
		}
		known = append(known, fields.Requirement{Field: r.Key, Operator: operator, Value: r.Values[0]})
	}
	return known, errors.Join(errs...)
}

// evaluationError returns the text for status.evaluationError. It includes the authorizer's error and mentions ignored selectors.
func evaluationError(err error, record *authorizer.AttributesRecord) string {
	var texts []string
	if err != nil {
		texts = append(texts, err.Error())
	}
	ignored := func(name string, known int, err error) {
		switch {
		case err != nil && known > 0:
			texts = append(texts, "spec.resourceAttributes."+name+" partially ignored due to parse error")
		case err != nil:
			texts = append(texts, "spec.resourceAttributes."+name+" ignored due to parse error")
		}
	}
	ignored("fieldSelector", len(record.FieldSelectorRequirements), record.FieldSelectorParsingErr)
	ignored("labelSelector", len(record.LabelSelectorRequirements), record.LabelSelectorParsingErr)
	return strings.Join(texts, "; ")
}

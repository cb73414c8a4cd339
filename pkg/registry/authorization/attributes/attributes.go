// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package attributes converts access review specs to authorizer attributes, and authorizer decisions to review statuses.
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

	"github.com/pinnace-io/pinnace/pkg/apis/labelselector"
)

// Subject is the one whom a question is about.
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

// Ask asks whether subject may do what resource says or, if that is nil, path.
func Ask(ctx context.Context, a authorizer.Authorizer, subject user.Info, resource *authorizationv1.ResourceAttributes, path *authorizationv1.NonResourceAttributes) authorizationv1.SubjectAccessReviewStatus {
	asked := authorizer.AttributesRecord{User: subject}
	if resource != nil {
		ofResource(&asked, resource)
	} else {
		asked.Path, asked.Verb = path.Path, path.Verb
	}
	decision, reason, err := a.Authorize(ctx, asked)
	return authorizationv1.SubjectAccessReviewStatus{
		Allowed:         decision == authorizer.DecisionAllow,
		Denied:          decision == authorizer.DecisionDeny,
		Reason:          reason,
		EvaluationError: evaluation(err, &asked),
	}
}

func ofResource(asked *authorizer.AttributesRecord, resource *authorizationv1.ResourceAttributes) {
	asked.ResourceRequest = true
	asked.Verb, asked.Namespace, asked.Name = resource.Verb, resource.Namespace, resource.Name
	asked.APIGroup, asked.APIVersion = resource.Group, resource.Version
	asked.Resource, asked.Subresource = resource.Resource, resource.Subresource
	if asked.APIVersion == "" {
		asked.APIVersion = "*"
	}
	if selector := resource.LabelSelector; selector != nil {
		asked.LabelSelectorRequirements, asked.LabelSelectorParsingErr = labelRequirements(selector)
	}
	if selector := resource.FieldSelector; selector != nil {
		asked.FieldSelectorRequirements, asked.FieldSelectorParsingErr = fieldRequirements(selector)
	}
}

// labelRequirements returns those that are understood, and an error for the others. To leave one out is safe: then more is asked
// for than the client wants.
func labelRequirements(selector *authorizationv1.LabelSelectorAttributes) (labels.Requirements, error) {
	if len(selector.Requirements) == 0 {
		if err := labelselector.Check(selector.RawSelector); err != nil {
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

// fieldRequirements is labelRequirements for fields, which can only be equal to one value or differ from it.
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

// evaluation tells clients what went wrong while their question was answered.
func evaluation(err error, asked *authorizer.AttributesRecord) string {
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
	ignored("fieldSelector", len(asked.FieldSelectorRequirements), asked.FieldSelectorParsingErr)
	ignored("labelSelector", len(asked.LabelSelectorRequirements), asked.LabelSelectorParsingErr)
	return strings.Join(texts, "; ")
}

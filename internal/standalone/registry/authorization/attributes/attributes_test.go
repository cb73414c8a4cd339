// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package attributes_test

import (
	"context"
	"errors"
	"math/rand"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	internal "k8s.io/kubernetes/pkg/apis/authorization"
	conversion "k8s.io/kubernetes/pkg/apis/authorization/v1"
	upstream "k8s.io/kubernetes/pkg/registry/authorization/util"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/internal/standalone/registry/authorization/attributes"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type recordedAttributes struct {
	User, UID                                                  string
	Groups                                                     []string
	Extra                                                      map[string][]string
	Verb, Namespace, Name, Group, Version, Resource, Sub, Path string
	IsResource, FieldsFailed, LabelsFailed                     bool
	Fields                                                     fields.Requirements
	Labels                                                     string
	Evaluation                                                 string
}

func describe(a authorizer.Attributes) recordedAttributes {
	fieldRequirements, fieldErr := a.GetFieldSelector()
	labelRequirements, labelErr := a.GetLabelSelector()
	return recordedAttributes{
		User: a.GetUser().GetName(), UID: a.GetUser().GetUID(), Groups: a.GetUser().GetGroups(), Extra: a.GetUser().GetExtra(),
		Verb: a.GetVerb(), Namespace: a.GetNamespace(), Name: a.GetName(), Group: a.GetAPIGroup(), Version: a.GetAPIVersion(),
		Resource: a.GetResource(), Sub: a.GetSubresource(), Path: a.GetPath(), IsResource: a.IsResourceRequest(),
		Fields: fieldRequirements, FieldsFailed: fieldErr != nil,
		Labels: labels.NewSelector().Add(labelRequirements...).String(), LabelsFailed: labelErr != nil,
	}
}

// For random reviews, the authorizer attributes and status.evaluationError match kube-apiserver's.
func TestAttributesMatchUpstream(t *testing.T) {
	t.Parallel()
	for seed := range int64(2000) {
		spec := randomSpec(seed)
		var theirs internal.SubjectAccessReviewSpec
		require.NoError(t, conversion.Convert_v1_SubjectAccessReviewSpec_To_authorization_SubjectAccessReviewSpec(spec, &theirs, nil))
		failure := errors.New("webhook unavailable")
		record := upstream.AuthorizationAttributesFrom(theirs)
		want := describe(record)
		want.Evaluation = upstream.BuildEvaluationError(failure, record)

		var got recordedAttributes
		a := authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
			got = describe(a)
			return authorizer.DecisionNoOpinion, "", failure
		})
		got.Evaluation = attributes.Authorize(t.Context(), a, attributes.Subject(spec), spec.ResourceAttributes, spec.NonResourceAttributes).EvaluationError
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("seed %d: %+v (-kube-apiserver +ours):\n%s", seed, spec, diff)
		}
	}
}

// randomSpec returns a review spec whose selectors are often valid.
func randomSpec(seed int64) *authorizationv1.SubjectAccessReviewSpec {
	source := rand.New(rand.NewSource(seed))
	pick := func(values ...string) string { return values[source.Intn(len(values))] }
	spec := &authorizationv1.SubjectAccessReviewSpec{}
	randfill.NewWithSeed(seed).NilChance(0.3).NumElements(0, 3).Fill(spec)
	if spec.ResourceAttributes == nil && spec.NonResourceAttributes == nil {
		spec.NonResourceAttributes = &authorizationv1.NonResourceAttributes{Path: "/livez", Verb: "get"}
	}
	resource := spec.ResourceAttributes
	if resource == nil {
		return spec
	}
	resource.Version = pick("", "v1", "*")
	if selector := resource.FieldSelector; selector != nil {
		selector.RawSelector = pick("", "", "a=b", "a!=b,c==d", "a b", "a=b=c")
		for i := range selector.Requirements {
			r := &selector.Requirements[i]
			*(*string)(&r.Operator) = pick("In", "NotIn", "Exists", "DoesNotExist", "Like")
		}
	}
	if selector := resource.LabelSelector; selector != nil {
		selector.RawSelector = pick("", "", "a=b", "a in (b,c)", "a in b", "!a")
		for i := range selector.Requirements {
			r := &selector.Requirements[i]
			*(*string)(&r.Operator) = pick("In", "NotIn", "Exists", "DoesNotExist", "Like")
			r.Key = pick("a", "b.c/d", "not a key")
			for j := range r.Values {
				r.Values[j] = pick("x", "y", "not a value")
			}
		}
	}
	return spec
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorization_test

import (
	"math/rand"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	internal "k8s.io/kubernetes/pkg/apis/authorization"
	conversion "k8s.io/kubernetes/pkg/apis/authorization/v1"
	upstream "k8s.io/kubernetes/pkg/apis/authorization/validation"
	"sigs.k8s.io/randfill"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/authorization"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func texts(errs field.ErrorList) []string {
	out := []string{}
	for _, err := range errs {
		out = append(out, err.Error())
	}
	return out
}

func TestValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	refused := 0
	for seed := range int64(3000) {
		source := rand.New(rand.NewSource(seed))
		filler := randfill.NewWithSeed(seed).NilChance(0.4).NumElements(0, 2)
		some, local, self := &authorizationv1.SubjectAccessReview{}, &authorizationv1.LocalSubjectAccessReview{}, &authorizationv1.SelfSubjectAccessReview{}
		filler.Fill(&some.Spec)
		if source.Intn(3) == 0 {
			some.Spec.User, some.Spec.Groups = "", nil
		}
		if source.Intn(3) == 0 {
			some.Name = "x"
		}
		local.ObjectMeta, local.Spec = some.ObjectMeta, some.Spec
		self.ObjectMeta, self.Spec.ResourceAttributes, self.Spec.NonResourceAttributes = some.ObjectMeta, some.Spec.ResourceAttributes, some.Spec.NonResourceAttributes
		if resource := some.Spec.ResourceAttributes; resource != nil && source.Intn(2) == 0 {
			local.Namespace = resource.Namespace
		}

		theirs, theirLocal, theirSelf := &internal.SubjectAccessReview{}, &internal.LocalSubjectAccessReview{}, &internal.SelfSubjectAccessReview{}
		for _, err := range []error{
			conversion.Convert_v1_SubjectAccessReview_To_authorization_SubjectAccessReview(some, theirs, nil),
			conversion.Convert_v1_LocalSubjectAccessReview_To_authorization_LocalSubjectAccessReview(local, theirLocal, nil),
			conversion.Convert_v1_SelfSubjectAccessReview_To_authorization_SelfSubjectAccessReview(self, theirSelf, nil),
		} {
			require.NoError(t, err)
		}
		want := [][]string{
			texts(upstream.ValidateSubjectAccessReview(theirs)),
			texts(upstream.ValidateLocalSubjectAccessReview(theirLocal)),
			texts(upstream.ValidateSelfSubjectAccessReview(theirSelf)),
		}
		got := [][]string{
			texts(authorization.ValidateSubjectAccessReview(some)),
			texts(authorization.ValidateLocalSubjectAccessReview(local)),
			texts(authorization.ValidateSelfSubjectAccessReview(self)),
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d (-kube-apiserver +ours):\n%s", seed, diff)
		}
		if len(want[0]) > 0 {
			refused++
		}
	}
	if refused == 0 || refused == 3000 {
		t.Errorf("%d of 3000 reviews were rejected, want a mix of accepted and rejected", refused)
	}
}

func TestSelectorErrorsAreBounded(t *testing.T) {
	t.Parallel()
	const requirements = 50_000
	fields := &authorizationv1.FieldSelectorAttributes{
		Requirements: make([]metav1.FieldSelectorRequirement, requirements),
	}
	labels := &authorizationv1.LabelSelectorAttributes{
		Requirements: make([]metav1.LabelSelectorRequirement, requirements),
	}
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{FieldSelector: fields, LabelSelector: labels}
	if got := len(authorization.ValidateSelfSubjectAccessReview(review)); got < 6000 || got > 6010 {
		t.Errorf("got %d errors, want about 3,000 for each selector", got)
	}
	if len(fields.Requirements) != requirements || len(labels.Requirements) != requirements {
		t.Error("validation modified the review")
	}
}

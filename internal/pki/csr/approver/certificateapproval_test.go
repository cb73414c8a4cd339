// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package approver

import (
	"errors"
	"slices"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

func TestSelfApprovalDelay(t *testing.T) {
	const approval = "update certificatesigningrequests robot"
	all := []string{approval, "approve signers example.com/robot"}
	for name, test := range map[string]struct {
		allowed    []string
		grace, age time.Duration
		failure    error
		wantDelay  bool
	}{
		"may approve the signer":   {allowed: all, grace: time.Hour, wantDelay: true},
		"may approve the domain":   {allowed: []string{approval, "approve signers example.com/*"}, grace: time.Hour, wantDelay: true},
		"may approve other names":  {allowed: []string{approval, "approve signers example.com/other"}, grace: time.Hour},
		"may not update approvals": {allowed: all[1:], grace: time.Hour},
		"the grace period is over": {allowed: all, grace: time.Hour, age: 2 * time.Hour},
		"no grace period":          {allowed: all, age: -time.Hour},
		"the review fails":         {grace: time.Hour, failure: errors.New("unavailable")},
	} {
		client := fake.NewClientset()
		client.PrependReactor("create", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
			review := action.(clienttesting.CreateAction).GetObject().(*authorizationv1.SubjectAccessReview)
			asked := review.Spec.ResourceAttributes
			review.Status.Allowed = slices.Contains(test.allowed, asked.Verb+" "+asked.Resource+" "+asked.Name)
			return true, review, test.failure
		})
		csr := gen.CSR("robot")
		csr.CreationTimestamp = metav1.NewTime(time.Now().Add(-test.age))
		delay, err := New(Config{Reviews: client.AuthorizationV1().SubjectAccessReviews(), SelfApprovalGrace: test.grace}).selfApprovalDelay(t.Context(), csr)
		if delay > 0 != test.wantDelay || !errors.Is(err, test.failure) {
			t.Errorf("%s: got %s, %v; want a delay: %t, and error %v", name, delay, err, test.wantDelay, test.failure)
		}
	}
}

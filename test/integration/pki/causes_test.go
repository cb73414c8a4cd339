// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// Released commands act on these causes, so the test spells them out.
func TestRejectionsHaveCauses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := start(t, &envtest.Environment{DataDir: dir, Args: []string{signersFlag(t, enrollmentSigners)}})
	revoked, valid := s.enroll(t, webOrder()), s.enroll(t, webOrder())
	s.mustRevoke(t, revoked.credential)
	expired, _ := expiredAncestor(t, s, dir)
	for cause, m := range map[metav1.CauseType]machine{
		"Revoked": revoked, "Expired": expired, "NoRecord": {withOtherSignature(t, valid.credential), valid.order},
	} {
		if _, err := s.renew(t, m); !apierrors.HasStatusCause(err, cause) {
			t.Errorf("renewal: got %v, want the cause %s", err, cause)
		}
	}
	if _, err := s.revoke(t, spec{SerialNumber: "0ada"}); !apierrors.HasStatusCause(err, "NoRecord") {
		t.Errorf("revocation: got %v, want the cause NoRecord", err)
	}
}

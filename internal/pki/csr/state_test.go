// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr_test

import (
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

func TestStateOf(t *testing.T) {
	t.Parallel()
	created := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	at := func(kind certificatesv1.RequestConditionType, status corev1.ConditionStatus, hours int) gen.CSROption {
		c := certificatesv1.CertificateSigningRequestCondition{Type: kind, Status: status}
		if hours > 0 {
			c.LastUpdateTime = metav1.NewTime(created.Add(time.Duration(hours) * time.Hour))
		}
		return gen.WithCondition(c)
	}
	const yes = corev1.ConditionTrue
	approved, denied, failed := certificatesv1.CertificateApproved, certificatesv1.CertificateDenied, certificatesv1.CertificateFailed
	certificate := gen.WithCertificate(gen.RobotCertificate())
	for name, test := range map[string]struct {
		of    []gen.CSROption
		state csr.State
		// The hours field is the expected time of the last state change, in hours after the CSR was created.
		hours int
	}{
		"new":                           {nil, csr.Pending, 0},
		"unknown condition":             {[]gen.CSROption{at("example.com/Seen", yes, 1)}, csr.Pending, 0},
		"denied":                        {[]gen.CSROption{at(denied, yes, 1)}, csr.Denied, 1},
		"approved":                      {[]gen.CSROption{at(approved, yes, 1)}, csr.Unissued, 1},
		"approved, without a time":      {[]gen.CSROption{at(approved, yes, 0)}, csr.Unissued, 0},
		"approved with an empty status": {[]gen.CSROption{at(approved, "", 1)}, csr.Unissued, 1},
		"approved, then failed":         {[]gen.CSROption{at(approved, yes, 1), at(failed, yes, 2)}, csr.Failed, 2},
		"failed without approval":       {[]gen.CSROption{at(failed, yes, 2)}, csr.Failed, 2},
		"Failed=False is ignored":       {[]gen.CSROption{at(approved, yes, 1), at(failed, corev1.ConditionFalse, 2)}, csr.Unissued, 1},
		"issued":                        {[]gen.CSROption{at(approved, yes, 1), certificate}, csr.Issued, 1},
		"issued without an approval":    {[]gen.CSROption{certificate}, csr.Issued, 0},
		"issued, then failed":           {[]gen.CSROption{at(approved, yes, 1), at(failed, yes, 2), certificate}, csr.Issued, 1},
		"approved and denied":           {[]gen.CSROption{at(approved, yes, 1), at(denied, yes, 2)}, csr.Denied, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			request := gen.CSR("robot", test.of...)
			request.CreationTimestamp = metav1.NewTime(created)
			state, since := csr.StateOf(request)
			if want := created.Add(time.Duration(test.hours) * time.Hour); state != test.state || !since.Equal(want) {
				t.Errorf("%s since %s, want %s since %s", state, since, test.state, want)
			}
		})
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"testing"
	"time"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestPodCertificatesUntil(t *testing.T) {
	r := requestedRotation(t)
	pods := []Signer{{"example.com/short", time.Hour}, {"example.com/pods", 2 * day}}
	for _, step := range []struct {
		name       string
		podSigners []Signer
		statusLost bool
		// want is 0 if the first key has no such time.
		at, want time.Duration
	}{
		{"the key still signs", pods, false, 0, 0},
		{"the switch", pods, false, day, 3*day + time.Minute},
		{"later", pods, false, 2 * day, 3*day + time.Minute},
		{"the signers have moved to another CA", nil, false, 2 * day, 3*day + time.Minute},
		{"the time has passed", pods, false, 10 * day, 3*day + time.Minute},
		{"upgraded or restored", pods, true, 10 * day, 12*day + time.Minute},
		{"no pod signers", nil, true, 10 * day, 0},
	} {
		r.PodSigners = step.podSigners
		if step.statusLost {
			r.object.Status = pkiv1alpha1.CertificateAuthorityStatus{}
		}
		r.advanceTo(t, step.at)
		r.object.Status = r.status(nil)
		var got time.Duration
		if until := r.object.Status.Keys[0].PodCertificatesUntil; until != nil {
			got = until.Sub(begin)
		}
		if newKey := r.object.Status.Keys[1].PodCertificatesUntil; got != step.want || newKey != nil {
			t.Errorf("%s: got %s, and %v for the new key; want %s and nil", step.name, got, newKey, step.want)
		}
	}
}

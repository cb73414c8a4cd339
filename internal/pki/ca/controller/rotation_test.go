// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const day = 24 * time.Hour

var begin = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

func requestedRotation(t *testing.T) rotation {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "web-ca", NotBefore: begin, NotAfter: begin.Add(1000 * day)})
	if err != nil {
		t.Fatal(err)
	}
	ring, err := keyring.New([]*x509.Certificate{ca.Certificate}, ca.Key)
	if err != nil {
		t.Fatal(err)
	}
	return rotation{
		Name: "web", Ring: ring, Generated: true, Signers: []Signer{{"example.com/web", 90 * day}},
		object: &pkiv1alpha1.CertificateAuthority{
			CreationTimestamp: metav1.NewTime(begin), Spec: pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: ring.Active().ID()},
		},
		now: begin, propagation: time.Minute, lastRecordedExpiry: expiringAt(time.Time{}),
	}
}

func expiringAt(last time.Time) func(*x509.Certificate) (time.Time, error) {
	return func(*x509.Certificate) (time.Time, error) { return last, nil }
}

func (r *rotation) advanceTo(t *testing.T, elapsed time.Duration) {
	t.Helper()
	for r.now = begin.Add(elapsed); ; {
		next, change, err := r.step()
		if err != nil {
			t.Fatal(err)
		}
		if change == "" {
			return
		}
		r.Ring = next
	}
}

func TestSchedule(t *testing.T) {
	for name, c := range map[string]struct {
		setUp                       func(*rotation)
		stageAt, switchAt, retireAt time.Duration
	}{
		"no records":                      {func(*rotation) {}, 0, day, 91*day + time.Minute},
		"an earlier record":               {func(r *rotation) { r.lastRecordedExpiry = expiringAt(begin.Add(30 * day)) }, 0, day, 91*day + time.Minute},
		"a record beyond maxDuration":     {func(r *rotation) { r.lastRecordedExpiry = expiringAt(begin.Add(300 * day)) }, 0, day, 300 * day},
		"grace beyond the CA's expiry":    {func(r *rotation) { r.lastRecordedExpiry = expiringAt(begin.Add(1030 * day)) }, 0, day, 1030 * day},
		"no signers":                      {func(r *rotation) { r.Signers = nil }, 0, day, 366*day + time.Minute},
		"pod certificates":                {func(r *rotation) { r.Signers, r.PodSigners = nil, []Signer{{"example.com/pods", 2 * day}} }, 0, day, 3*day + time.Minute},
		"the administrator's certificate": {func(r *rotation) { r.adminExpiry = begin.Add(200 * day) }, 0, day, 200 * day},
		"no wait":                         {func(r *rotation) { r.object.Spec.PublishFor = &metav1.Duration{} }, 0, time.Minute, 90*day + 2*time.Minute},
		"automatic":                       {func(r *rotation) { r.object.Spec.RotateKeyID = "" }, 800 * day, 900 * day, 990*day + time.Minute},
		"early retirement": {func(r *rotation) {
			r.lastRecordedExpiry, r.object.Spec.RetireKeyIDs = expiringAt(begin.Add(30*day)), []string{r.Ring.Active().ID()}
		}, 0, day, day + time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			r := requestedRotation(t)
			c.setUp(&r)
			previous := "Active"
			for _, want := range []struct {
				at     time.Duration
				phases string
			}{{c.stageAt, "Active Pending"}, {c.switchAt, "Retiring Active"}, {c.retireAt, "Active"}} {
				if want.at > 0 {
					r.wantPhasesAt(t, want.at-time.Second, previous)
				}
				r.wantPhasesAt(t, want.at, want.phases)
				previous = want.phases
			}
		})
	}
}

func (r *rotation) wantPhasesAt(t *testing.T, elapsed time.Duration, want string) {
	t.Helper()
	r.advanceTo(t, elapsed)
	var phases []string
	for _, key := range r.Ring.Keys {
		phases = append(phases, string(key.Phase))
	}
	if got := strings.Join(phases, " "); got != want {
		t.Fatalf("phases after %s = %q, want %q", elapsed, got, want)
	}
}

func TestLateCertificatePostponesRetirement(t *testing.T) {
	r := requestedRotation(t)
	r.advanceTo(t, 0)
	r.wantPhasesAt(t, day, "Retiring Active")

	r.now, r.lastRecordedExpiry = begin.Add(92*day), func(*x509.Certificate) (time.Time, error) { return time.Time{}, errors.New("etcd is unavailable") }
	if _, _, err := r.step(); err == nil {
		t.Error("the key was retired although the IssuedCertificates could not be read")
	}
	r.lastRecordedExpiry = expiringAt(begin.Add(95 * day))
	r.wantPhasesAt(t, 92*day, "Retiring Active")
	r.wantPhasesAt(t, 95*day, "Active")
}

func TestExpiredCAWaitsForARequest(t *testing.T) {
	r := requestedRotation(t)
	request := r.object.Spec
	r.object.Spec = pkiv1alpha1.CertificateAuthoritySpec{}
	r.wantPhasesAt(t, 1001*day, "Active")
	if !strings.Contains(r.status(nil).Message, "check the clock") {
		t.Errorf("message = %q, want it to mention the clock", r.status(nil).Message)
	}
	r.object.Spec = request
	r.wantPhasesAt(t, 1001*day, "Active Pending")
	r.wantPhasesAt(t, 1001*day+time.Minute, "Retiring Active")
}

func TestScheduleOutlivesTheRequest(t *testing.T) {
	r := requestedRotation(t)
	r.advanceTo(t, 0)
	r.object.Spec = pkiv1alpha1.CertificateAuthoritySpec{}
	r.wantPhasesAt(t, day, "Retiring Active")
}

func TestReplacementDiscardsEveryKey(t *testing.T) {
	r := requestedRotation(t)
	r.advanceTo(t, 0)
	r.advanceTo(t, day)
	r.object.Spec.RotateKeyID = r.Ring.Active().ID()
	r.wantPhasesAt(t, day, "Retiring Active Pending")
	leakedKeyIDs := r.Ring

	r.leakedKeyIDs, r.revocationDelay = []string{leakedKeyIDs.Keys[0].ID()}, time.Minute
	r.wantPhasesAt(t, day, "Active")
	for _, key := range leakedKeyIDs.Keys {
		if r.Ring.Has(key.ID()) || !r.Ring.HasOrHad(key.ID()) {
			t.Errorf("the %s key was not moved to Former", key.Phase)
		}
	}
	if got, want := r.removalEffectiveAt(), r.now.Add(time.Minute); !got.Equal(want) {
		t.Errorf("the change is in effect at %s, want %s", got, want)
	}
	replacement := r.Ring.Active().ID()
	r.wantPhasesAt(t, 2*day, "Active")
	if !r.Ring.Has(replacement) || !r.removalEffectiveAt().IsZero() {
		t.Error("the completed replacement was repeated or is still in progress")
	}
}

// Earlier releases wrongly rotated a user-provided CA that was named like a generated CA. Its Pending key must be dropped.
func TestProvidedCALosesItsPendingKey(t *testing.T) {
	r := requestedRotation(t)
	provided := r.Ring.Active().ID()
	r.wantPhasesAt(t, 0, "Active Pending")
	r.Generated, r.leakedKeyIDs = false, []string{provided}
	r.wantPhasesAt(t, 900*day, "Active")
	if !r.Ring.Has(provided) {
		t.Error("the provided key was replaced")
	}
}

func TestClockAheadDoesNotSwitchKeys(t *testing.T) {
	r := requestedRotation(t)
	r.advanceTo(t, 0)
	r.clockLead = 365 * day
	r.advanceTo(t, r.clockLead+time.Hour)
	if _, staged := r.Ring.Pending(); !staged {
		t.Fatal("the new key signs after one hour of running time")
	}
	r.advanceTo(t, r.clockLead+day)
	if _, staged := r.Ring.Pending(); staged {
		t.Error("the new key does not sign after a day of running time")
	}
}

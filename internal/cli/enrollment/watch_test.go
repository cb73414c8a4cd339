// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWatch(t *testing.T) {
	t.Parallel()
	// watch runs until an error or the timeout. It returns the time of each reported change, truncated to minutes.
	watch := func(s *fakeServer, renewal *Renewal, timeout time.Duration) (changes []time.Duration, _ error) {
		ctx, cancel := context.WithTimeout(s.t.Context(), timeout)
		defer cancel()
		start := time.Now()
		err := renewal.Watch(ctx, s.connect, func(Result) { changes = append(changes, time.Since(start).Truncate(time.Minute)) })
		return changes, err
	}
	withServer(t, "renews each time the certificate is due", func(t *testing.T, s *fakeServer) {
		s.tamper = func(c *x509.Certificate) { c.NotAfter = time.Now().Add(18 * time.Minute) }
		s.succeeds(s.request())
		changes, err := watch(s, s.renewal(), 30*time.Minute)
		require.NoError(t, err)
		if len(changes) != 3 || changes[1] < 11*time.Minute || changes[2] < 22*time.Minute || changes[2] > 24*time.Minute {
			t.Errorf("got changes after %s, want one at the start and then every 11 to 12 minutes", changes)
		}
	})
	withServer(t, "writes a new root at once", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		next := newCA(t, "web-ca-2")
		time.AfterFunc(time.Minute, func() { s.publish(s.ca.Root(), next.Root()) })
		changes, err := watch(s, s.renewal(), 3*time.Minute)
		require.NoError(t, err)
		wantEqual(t, "changes", changes, []time.Duration{0, time.Minute})
		s.wantRoots("web-ca", "web-ca-2")
	})
	withServer(t, "reports once, and at once, that it has recovered", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		ctx, cancel := context.WithTimeout(t.Context(), 3*recheckPeriod)
		defer cancel()
		start, attempts, renewal := time.Now(), 0, s.renewal()
		var got []string
		renewal.Report = func(format string, args ...any) {
			if time.Since(start) <= 3*time.Second {
				got = append(got, strings.Replace(fmt.Sprintf(format, args...), "in 2s", "in 1s", 1))
			} else {
				got = append(got, "late: "+format)
			}
		}
		require.NoError(t, renewal.Watch(ctx, func(ctx context.Context) (*caclient.Client, error) {
			attempts++
			if attempts <= 2 {
				return nil, errors.New("down")
			}
			return s.connect(ctx)
		}, func(Result) {}))
		wantEqual(t, "messages", got, []string{"Retrying in 1s: down", "Retrying in 1s: down", "Recovered: attempt 3 succeeded"})
	})
	withServer(t, "does not report a recovery while renewals are denied", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		attempts, renewal := 0, s.renewal()
		s.refusal, renewal.Approve, renewal.Force = &certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateDenied}, false, true
		recoveries := 0
		renewal.Report = func(format string, _ ...any) { recoveries += strings.Count(format, "Recovered") }
		next := newCA(t, "web-ca-2")
		time.AfterFunc(time.Minute, func() { s.publish(s.ca.Root(), next.Root()) })
		require.NoError(t, renewal.Watch(ctx, func(ctx context.Context) (*caclient.Client, error) {
			attempts++
			if attempts == 1 {
				return nil, errors.New("down")
			}
			return s.connect(ctx)
		}, func(Result) {}))
		wantEqual(t, "attempts and recoveries", []int{attempts, recoveries}, []int{3, 0})
	})
	withServer(t, "fails within the recheck period after a revocation", func(t *testing.T, s *fakeServer) {
		serial := s.succeeds(s.request()).SerialNumber
		time.AfterFunc(time.Minute, func() { s.update(func() { s.revoked = []string{serial} }) })
		_, err := watch(s, s.renewal(), 6*time.Minute)
		wantError(t, err, serial+" was revoked")
	})
	withServer(t, "resumes one CSR while it waits for approval", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		renewal := s.renewal()
		renewal.Force, renewal.Approve = true, false
		_, err := watch(s, renewal, 12*time.Minute)
		require.NoError(t, err)
		s.wantMessage("Resuming CSR web-")
		wantEqual(t, "CSRs", s.created, 2)
	})
	for name, prepare := range map[string]func(*fakeServer, *Renewal){
		"backs off after a denial": func(s *fakeServer, r *Renewal) {
			s.refusal, r.Approve = &certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateDenied}, false
		},
		"backs off if the new certificate is already due": func(s *fakeServer, _ *Renewal) {
			s.tamper = func(c *x509.Certificate) { c.NotBefore = time.Now().Add(-1000 * time.Hour) }
		},
	} {
		withServer(t, name, func(t *testing.T, s *fakeServer) {
			s.succeeds(s.request())
			renewal := s.renewal()
			renewal.Force, renewal.Duration = true, time.Hour
			prepare(s, renewal)
			_, err := watch(s, renewal, 12*time.Minute)
			require.NoError(t, err)
			wantEqual(t, "renewal attempts in 12 minutes", s.created-1, 3)
		})
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// startIdleMachine returns a machine whose --watch has nothing to do for most of an hour.
func startIdleMachine(s *fakeServer, kubeconfig bool) *model {
	m := newModel(s, 0, kubeconfig)
	m.hasCheck, m.checkInterval = true, 5*time.Minute
	m.startWatch()
	m.requestsDuring(5 * time.Minute)
	return m
}

func (m *model) requestsDuring(duration time.Duration) (requests []string) {
	m.locked(func() { m.requests = nil })
	time.Sleep(duration)
	synctest.Wait()
	m.locked(func() { requests = slices.Clone(m.requests) })
	return requests
}

func TestIdleMachine(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		kubeconfig bool
		checks     int
	}{"with CRLs": {false, 40}, "without CRLs": {true, 8}} {
		withServer(t, "sends only checks "+name, func(t *testing.T, s *fakeServer) {
			m := startIdleMachine(s, test.kubeconfig)
			defer m.stopWatch()
			requests := m.requestsDuring(40 * time.Minute)
			wantEqual(t, "kinds of requests", sets.List(sets.New(requests...)), []string{"renewal-check"})
			if n := len(requests); n < test.checks || n > test.checks*5/4+1 {
				t.Errorf("got %d checks in 40 minutes, want %d or up to a quarter more", n, test.checks)
			}
		})
	}
	withServer(t, "has a new CRL within a minute", func(_ *testing.T, s *fakeServer) {
		m := startIdleMachine(s, false)
		defer m.stopWatch()
		m.locked(func() { m.revocations++ })
		m.requestsDuring(time.Minute)
		m.watcher.wantCurrent(nil)
	})
	withServer(t, "repeats only the check during an outage", func(t *testing.T, s *fakeServer) {
		m := startIdleMachine(s, true)
		defer m.stopWatch()
		m.locked(func() { m.fault = unreachable })
		requests := m.requestsDuring(20 * time.Minute)
		m.locked(func() { m.fault = noFault })
		requests = append(requests, m.requestsDuring(5*time.Minute)...)
		wantEqual(t, "kinds of requests", sets.List(sets.New(requests...)), []string{"renewal-check"})
		m.locked(func() {
			if last := m.watcher.output[len(m.watcher.output)-1]; !strings.HasPrefix(last, "Recovered") {
				t.Errorf("the last message is %q, want the recovery", last)
			}
		})
	})
}

func TestRenewalIsOneRequest(t *testing.T) {
	t.Parallel()
	for name, kubeconfig := range map[string]bool{"files": false, "a kubeconfig": true} {
		withServer(t, "watching "+name, func(t *testing.T, s *fakeServer) {
			m := startIdleMachine(s, kubeconfig)
			defer m.stopWatch()
			requests := slices.DeleteFunc(m.requestsDuring(130*time.Minute), func(request string) bool { return request == "renewal-check" })
			wantEqual(t, "API requests", requests, []string{"certificateissuances", "certificateissuances"})
			m.watcher.wantCurrent(nil)
		})
		withServer(t, "a timer for "+name, func(t *testing.T, s *fakeServer) {
			p := &process{model: newModel(s, 0, kubeconfig), stepsLeft: -1}
			p.hasCheck = true
			require.NoError(t, p.run(p.renewal(false)))
			for range 2 {
				p.requestsDuring(time.Hour)
				require.NoError(t, p.run(p.renewal(false)))
				wantEqual(t, "requests", p.requests, []string{"renewal-check", "certificateissuances"})
				p.wantCurrent(nil)
			}
		})
	}
	withServer(t, "with a rotation and a revocation in flight", func(t *testing.T, s *fakeServer) {
		m := startIdleMachine(s, false)
		defer m.stopWatch()
		m.locked(func() {
			m.watcher.beforeIssuance = func() {
				m.rotate()
				m.rotate()
				m.locked(func() { m.revocations++ })
			}
		})
		m.requestsDuring(time.Hour)
		wantEqual(t, "keys", len(m.cas), 2)
		m.watcher.wantCurrent(nil)
	})
}

func TestWatchHonorsRetryAfter(t *testing.T) {
	t.Parallel()
	for name, idle := range map[string]bool{"of a check": true, "of an API request": false} {
		withServer(t, name, func(t *testing.T, s *fakeServer) {
			m := newModel(s, 0, true)
			defer m.stopWatch()
			m.hasCheck, m.checkInterval = true, 5*time.Minute
			if idle {
				m.startWatch()
				m.requestsDuring(5 * time.Minute)
			}
			m.locked(func() { m.fault, m.retryAfter = http.StatusTooManyRequests, "600" })
			m.startWatch()
			if n := len(m.requestsDuring(35 * time.Minute)); n < 2 || n > 4 {
				t.Errorf("got %d requests in 35 minutes, want one every 10 to 15 minutes", n)
			}
		})
	}
}

func TestRenewalsAfterARotationAreSpread(t *testing.T) {
	t.Parallel()
	minutes := sets.New[int]()
	for range 12 {
		synctest.Test(t, func(t *testing.T) {
			m := newModel(newFakeServer(t), 0, true)
			m.hasCheck, m.checkInterval = true, time.Minute
			m.startWatch()
			defer m.stopWatch()
			m.rotate()
			m.rotate()
			minute := 0
			for !slices.Contains(m.requestsDuring(time.Minute), "certificateissuances") {
				minute++
				if minute > moveIntervals+1 {
					t.Fatalf("no renewal after %d minutes", minute)
				}
			}
			minutes.Insert(minute)
		})
	}
	if minutes.Len() == 1 {
		t.Errorf("all machines renewed in minute %d", sets.List(minutes))
	}
}

func TestDueTimesAreSpread(t *testing.T) {
	start, perMinute := time.Unix(0, 0), map[time.Duration]int{}
	for serial := range int64(10_000) {
		certificate := &x509.Certificate{SerialNumber: big.NewInt(serial), NotBefore: start, NotAfter: start.Add(24 * time.Hour)}
		age := dueAt(certificate, 0).Sub(start)
		perMinute[age.Truncate(time.Minute)]++
		if age > 16*time.Hour || age < 16*time.Hour*9/10 {
			t.Fatalf("certificate %d is due after %s, want 14.4 to 16 hours", serial, age)
		}
	}
	for minute, n := range perMinute {
		if n > 200 {
			t.Errorf("%d of 10,000 certificates are due after %s, want about 100", n, minute)
		}
	}
}

func TestMachineComesBackInTheGracePeriod(t *testing.T) {
	t.Parallel()
	withServer(t, "after a week", func(_ *testing.T, s *fakeServer) {
		s.gracePeriod = 8 * 24 * time.Hour
		m := newModel(s, 0, true)
		time.Sleep(7 * 24 * time.Hour)
		m.startWatch()
		defer m.stopWatch()
		m.watcher.wantCurrent(nil)
	})
}

func TestRetryAfterDoesNotOutlastTheCertificate(t *testing.T) {
	renewal := &watcher{renewer: &renewer{schedule: schedule{expiry: time.Now().Add(20 * time.Minute)}}}
	if got := renewal.retryDelay(time.Second, time.Hour); got > 10*time.Minute {
		t.Errorf("got a delay of %s, want at most half of the remaining 20 minutes", got)
	}
}

func TestIdleStateEndsIfTheClockIsSetBack(t *testing.T) {
	t.Parallel()
	idle := (&watcher{renewer: &renewer{}}).idleAfter(renewalState{}, Result{RenewAfter: time.Now().Add(time.Hour)})
	for shift, want := range map[time.Duration]bool{-70 * 24 * time.Hour: false, time.Minute: true, 2 * time.Hour: false} {
		wantEqual(t, "idle after "+shift.String(), idle.covers(time.Now().Add(shift)), want)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	year = 365 * day

	// clientLag is how long a client may keep using its previous bundle, and skew is the difference between the replicas' clocks.
	// Their sum must be less than propagationDelay.
	clientLag = 25 * time.Minute
	skew      = 15 * time.Minute
)

// span is a certificate or bundle and the period in which it was in use.
type span struct {
	content  []byte
	from, to time.Time
}

// history lists the certificates that one replica served, or the bundles that one client trusted.
type history []span

// begin starts a new span if the content has changed. The previous span stays in use for the additional duration lag.
func (h *history) begin(now time.Time, content []byte, lag time.Duration) {
	if n := len(*h); n > 0 {
		if bytes.Equal((*h)[n-1].content, content) {
			return
		}
		(*h)[n-1].to = now.Add(lag)
	}
	*h = append(*h, span{content: content, from: now})
}

type simulation struct {
	t       *testing.T
	random  *rand.Rand
	now     time.Time
	secret  map[string][]byte // nil if the Secret does not exist
	version int
	// The parsed field caches the result of Load for the Secret at parsedVersion, because parsing the keys is slow.
	parsed        State
	parsedVersion int
	// The deletion field is the time at which the Secret will next be deleted.
	deletion time.Time
	clients  []client
	seen     map[Change]int
}

type client struct {
	bundle           []byte
	version          int
	unreachableUntil time.Time
	history          history
}

func (s *simulation) injectFaults(changes []Change) {
	for _, change := range changes {
		s.seen[change]++
		skip := s.random.IntN(2) == 0
		switch {
		case skip:
		case change == NextCAMade:
			s.clients[s.random.IntN(len(s.clients))].unreachableUntil = s.now.Add(time.Duration(s.random.Int64N(int64(5 * day))))
		case change == NextCASigns:
			// Delete the Secret, possibly before the other replica has seen the switch to the new CA.
			s.deletion = s.now.Add(time.Duration(s.random.Int64N(int64(10 * time.Minute))))
		}
	}
}

// replica simulates one server replica. It reconciles in separate steps: read the bundles and the Secret, write the Secret, serve
// the certificate, and update the bundles. Other events can happen between any two steps.
type replica struct {
	simulation *simulation
	offset     time.Duration // how far the replica's clock is from the simulation's
	wake       time.Time
	step       func()
	state      State // the replica's cached copy of the Secret
	history    history
}

func (r *replica) now() time.Time { return r.simulation.now.Add(r.offset) }

func (r *replica) schedule(step func(), usual time.Duration) {
	pause := time.Duration(r.simulation.random.Int64N(int64(usual)))
	if r.simulation.random.IntN(20) == 0 {
		pause += time.Duration(r.simulation.random.Int64N(int64(5 * day)))
	}
	r.step, r.wake = step, r.simulation.now.Add(pause)
}

func (r *replica) read() {
	w := r.simulation
	trusted, versions := [][]byte{}, []int{}
	for _, c := range w.clients {
		trusted, versions = append(trusted, c.bundle), append(versions, c.version)
	}
	version := w.version
	if w.parsedVersion != version {
		var err error
		if w.parsed, err = Load(w.secret); err != nil {
			w.t.Fatal(err)
		}
		w.parsedVersion = version
	}
	state := w.parsed
	if w.secret == nil {
		state = r.state
	}
	state, changes, err := state.Next(Inputs{Now: r.now(), Names: []string{"pinnace.example.svc"}, Trusted: trusted, Lost: w.secret == nil})
	if err != nil {
		w.t.Fatal(err)
	}
	if len(changes) == 0 {
		r.schedule(func() { r.serve(state, versions) }, time.Second)
		return
	}
	r.schedule(func() {
		if w.version != version {
			r.schedule(r.read, time.Second)
			return
		}
		w.version++
		w.secret = maps.Clone(w.secret)
		if w.secret == nil {
			w.secret = map[string][]byte{}
		}
		state.Store(w.secret)
		w.injectFaults(changes)
		r.serve(state, versions)
	}, time.Second)
}

func (r *replica) serve(state State, versions []int) {
	r.state = state
	r.history.begin(r.simulation.now, state.Serving.Certificate.Raw, 0)
	r.schedule(func() { r.publish(state.Bundle(), versions) }, time.Second)
}

func (r *replica) publish(bundle []byte, versions []int) {
	for i := range r.simulation.clients {
		c := &r.simulation.clients[i]
		if c.version == versions[i] && c.unreachableUntil.Before(r.simulation.now) && !bytes.Equal(c.bundle, bundle) {
			c.bundle, c.version = bundle, c.version+1
			c.history.begin(r.simulation.now, bundle, clientLag)
		}
	}
	// The real controller reconciles every minute. Outside a rotation the frequency does not matter, so simulate a longer
	// interval.
	usual := 4 * day
	if r.state.NextCA.Certificate != nil {
		usual = 5 * time.Minute
	}
	r.schedule(r.read, usual)
}

// TestYears simulates 12 years with two unsynchronized replicas whose clocks differ, random pauses of several days, and
// occasional deletions of the Secret. Every served certificate must verify against every bundle that a client trusts at
// that time.
func TestYears(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := &simulation{t: t, random: rand.New(rand.NewPCG(seed, 0)), now: start, clients: make([]client, 2), seen: map[Change]int{}}
			replicas := []*replica{{simulation: w, offset: skew / 2}, {simulation: w, offset: -skew / 2}}
			for _, r := range replicas {
				r.schedule(r.read, time.Second)
			}
			end := start.Add(12 * year)
			w.deletion = start.Add(4 * year)
			for w.now.Before(end) {
				next := replicas[0]
				if replicas[1].wake.Before(next.wake) {
					next = replicas[1]
				}
				w.now = next.wake
				next.step()
				if w.now.After(w.deletion) {
					w.secret, w.deletion = nil, w.now.Add(time.Duration(w.random.Int64N(int64(2*year))))
					w.version++
				}
			}
			for _, r := range replicas {
				for _, c := range w.clients {
					verifyAll(t, r.history, c.history, end)
				}
			}
			for _, change := range []Change{CAMade, NextCAMade, NextCATrusted, NextCASigns, FormerCADropped, ServingMade, Restored} {
				if w.seen[change] == 0 {
					t.Errorf("the simulation never produced the change: %s", change)
				}
			}
			if w.seen[CAMade] != 1 || w.seen[CAExpired] != 0 {
				t.Errorf("a CA signed without being published first: %v", w.seen)
			}
		})
	}
}

// verifyAll verifies each certificate against each bundle that was in use at the same time. It checks only the start and end of
// that shared period, because a certificate that is valid at both times is also valid in between.
func verifyAll(t *testing.T, served, trusted history, end time.Time) {
	t.Helper()
	overlaps := 0
	for _, certificate := range served {
		for _, bundle := range trusted {
			from, to := certificate.from, certificate.to
			if bundle.from.After(from) {
				from = bundle.from
			}
			if to.IsZero() || (!bundle.to.IsZero() && bundle.to.Before(to)) {
				to = bundle.to
			}
			if to.IsZero() {
				to = end
			}
			if !from.Before(to) {
				continue
			}
			overlaps++
			for _, now := range []time.Time{from, to} {
				if err := verify(certificate.content, bundle.content, now); err != nil {
					t.Errorf("%s: %v", now, err)
				}
			}
		}
	}
	if overlaps < len(served) || overlaps < len(trusted) {
		t.Errorf("%d certificates and %d bundles were in use together only %d times, too few for a meaningful test", len(served), len(trusted), overlaps)
	}
}

func verify(raw, bundle []byte, now time.Time) error {
	certificate, err := x509.ParseCertificate(raw)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	_, err = certificate.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now, DNSName: "pinnace.example.svc"})
	return err
}

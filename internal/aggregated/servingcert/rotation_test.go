// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// next calls State.Next. Unless the inputs say otherwise, there is one client, and it trusts the current bundle.
func next(t *testing.T, s State, inputs Inputs) (State, []Change) {
	t.Helper()
	if inputs.Names == nil {
		inputs.Names = []string{"b.example", "a.example"}
	}
	if inputs.Trusted == nil {
		inputs.Trusted = [][]byte{s.Bundle()}
	}
	out, changes, err := s.Next(inputs)
	if err != nil {
		t.Fatal(err)
	}
	return out, changes
}

// initialState returns a State created at the test's start time. If rotating is true, the State also has a next CA that was
// published one day later.
func initialState(t *testing.T, rotating bool) State {
	t.Helper()
	s, _ := next(t, State{}, Inputs{Now: start, Lost: true})
	if rotating {
		s, _ = next(t, s, Inputs{Now: start.Add(day), Lost: true})
		s, _ = next(t, s, Inputs{Now: start.Add(day)})
	}
	return s
}

func TestNext(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		rotating bool
		inputs   Inputs
		want     []Change
		names    []string // nil means unchanged
		// If rewritten is true, the trusted bundle is reformatted with CRLF line endings.
		rewritten bool
	}{
		"nothing to do": {inputs: Inputs{Now: start.Add(59 * day)}},
		"a third of the certificate's life is left": {inputs: Inputs{Now: start.Add(61 * day)}, want: []Change{ServingMade}},
		"a name is removed":                         {inputs: Inputs{Now: start, Names: []string{"a.example"}}},
		"a name is added, and old names stay for other replicas": {
			inputs: Inputs{Now: start, Names: []string{"c.example", "a.example"}}, want: []Change{ServingMade}, names: []string{"a.example", "b.example", "c.example"},
		},
		"an address is added": {inputs: Inputs{Now: start, Names: []string{"a.example", "192.0.2.7", "2001:DB8::7"}}, want: []Change{ServingMade}},
		"a removed name is dropped at renewal": {
			inputs: Inputs{Now: start.Add(61 * day), Names: []string{"a.example"}}, want: []Change{ServingMade}, names: []string{"a.example"},
		},
		"a third of the CA's life is left": {inputs: Inputs{Now: start.Add(487 * day)}, want: []Change{NextCAMade, ServingMade}},
		"deleted":                          {inputs: Inputs{Now: start, Lost: true}, want: []Change{Restored, NextCAMade}},
		"the CA has expired":               {inputs: Inputs{Now: start.Add(2 * year)}, want: []Change{CAExpired, CAMade, ServingMade}},

		"not trusted for long enough": {rotating: true, inputs: Inputs{Now: start.Add(day + 59*time.Minute)}},
		"trusted for long enough":     {rotating: true, inputs: Inputs{Now: start.Add(day + time.Hour)}, want: []Change{NextCASigns, ServingMade}},
		"trusted in a reformatted bundle": {
			rotating: true, inputs: Inputs{Now: start.Add(day + time.Hour)}, rewritten: true, want: []Change{NextCASigns, ServingMade},
		},
		"the client's bundle is unreadable": {
			rotating: true, inputs: Inputs{Now: start.Add(2 * day), Trusted: [][]byte{nil}}, want: []Change{NextCAUntrusted},
		},
		"replicas with another Secret are trusted": {
			rotating: true, inputs: Inputs{Now: start.Add(2 * day), Trusted: [][]byte{initialState(t, true).Bundle()}},
			want: []Change{FormerCAAdopted, FormerCAAdopted, NextCAUntrusted},
		},
		"no clients": {
			rotating: true, inputs: Inputs{Now: start.Add(2 * day), Trusted: [][]byte{}}, want: []Change{NextCASigns, ServingMade},
		},
		"the clock was set back":    {rotating: true, inputs: Inputs{Now: start}, want: []Change{NextCATrusted}},
		"deleted during a rotation": {rotating: true, inputs: Inputs{Now: start.Add(day), Lost: true}, want: []Change{Restored}},
		"the CA has expired, and a next CA exists": {
			rotating: true, inputs: Inputs{Now: start.Add(2 * year)}, want: []Change{CAExpired, NextCASigns, ServingMade, FormerCADropped},
		},
		"both CAs have expired": {rotating: true, inputs: Inputs{Now: start.Add(3 * year)}, want: []Change{CAExpired, CAMade, ServingMade}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := initialState(t, tt.rotating)
			if tt.rewritten {
				tt.inputs.Trusted = [][]byte{bytes.ReplaceAll(before.Bundle(), []byte("\n"), []byte("\r\n"))}
			}
			after, changes := next(t, before, tt.inputs)
			if diff := cmp.Diff(tt.want, changes); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
			if tt.names == nil {
				tt.names = []string{"a.example", "b.example"}
			}
			if diff := cmp.Diff(tt.names, after.Serving.Certificate.DNSNames); diff != "" {
				t.Errorf("names (-want +got):\n%s", diff)
			}
			if err := after.Serving.Certificate.CheckSignatureFrom(after.CA.Certificate); err != nil {
				t.Error(err)
			}
			for range 3 { // generating and publishing a next CA takes several calls
				after, changes = next(t, after, Inputs{Now: tt.inputs.Now, Names: tt.inputs.Names})
			}
			if len(changes) > 0 {
				t.Errorf("the state keeps changing: %v", changes)
			}
		})
	}
}

func TestNextAfterLoss(t *testing.T) {
	t.Parallel()
	other := initialState(t, false)
	foreign, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "other", NotBefore: start, NotAfter: start.Add(year)})
	if err != nil {
		t.Fatal(err)
	}
	trusted := [][]byte{slices.Concat(foreign.CertPEM, other.CA.CertPEM), other.CA.CertPEM, []byte("rubbish"), nil}
	got, changes := next(t, State{}, Inputs{Now: start.Add(day), Trusted: trusted, Lost: true})
	if diff := cmp.Diff([]Change{FormerCAAdopted, CAMade, ServingMade}, changes); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	if len(got.FormerCAs) != 1 || !got.FormerCAs[0].Equal(other.CA.Certificate) {
		t.Errorf("the former CAs are %v, want only the Pinnace CA", got.FormerCAs)
	}
	got, _ = next(t, State{}, Inputs{Now: start.Add(2 * year), Trusted: trusted, Lost: true})
	if len(got.FormerCAs) > 0 {
		t.Error("an expired CA stays trusted")
	}
}

func TestNextErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		state  State
		inputs Inputs
		want   string
	}{
		"a clock far behind": {
			initialState(t, false), Inputs{Now: start.Add(-2 * time.Hour)}, "the CA is not valid before 2026-01-02T02:04:05Z, but the current time is 2026-01-02T01:04:05Z: check the system clock",
		},
		"no random numbers for a CA": {
			State{}, Inputs{Now: start, Random: iotest.ErrReader(errors.New("no entropy"))}, `issuing a certificate for "pinnace-serving-ca": serial number: no entropy`,
		},
		"no random numbers for a serving certificate": {
			initialState(t, false), Inputs{Now: start.Add(61 * day), Random: iotest.ErrReader(errors.New("no entropy"))}, `issuing a certificate for "pinnace": serial number: no entropy`,
		},
		"a bad name": {initialState(t, false), Inputs{Now: start, Names: []string{"a b"}}, `"a b" is not a DNS name: `},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, changes, err := tt.state.Next(tt.inputs)
			if err == nil || !strings.HasPrefix(err.Error(), tt.want) {
				t.Errorf("error: %v, want %s", err, tt.want)
			}
			if diff := cmp.Diff(data(tt.state), data(got)); diff != "" || len(changes) > 0 {
				t.Errorf("the state changed despite the error: %v %s", changes, diff)
			}
		})
	}
}

func data(s State) map[string][]byte {
	out := map[string][]byte{}
	s.Store(out)
	return out
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

func TestOrder(t *testing.T) {
	t.Parallel()
	for contenders, want := range map[int]string{
		2: "[[0 1] [1 0] [1 0] [0 1]]",
		3: "[[0 1 2] [2 1 0] [1 2 0] [0 2 1] [2 0 1] [1 0 2]]",
	} {
		var rounds [][]int
		for round := range 2 * contenders {
			rounds = append(rounds, order(round, contenders))
		}
		if got := fmt.Sprint(rounds); got != want {
			t.Errorf("%d contenders: got order %s, want %s", contenders, got, want)
		}
	}
}

func TestFsyncVaried(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		syncs []time.Duration
		want  bool
	}{
		"one probe":        {[]time.Duration{100}, false},
		"a quarter slower": {[]time.Duration{100, 125, 110}, false},
		"slower than that": {[]time.Duration{100, 126}, true},
		"faster":           {[]time.Duration{126, 110, 100}, true},
	} {
		if got := fsyncVaried(test.syncs); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}

// fakeServer returns a server that responds 200 to every request and reports the test process's CPU time.
func fakeServer(t *testing.T, name string) contender {
	t.Helper()
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	// Closing any httptest server closes the idle connections of http.DefaultTransport, which can fail an empty response in a parallel test.
	api.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(api.Close)
	return contender{name, func(context.Context, string) (*server, error) {
		return &server{
			processes: []int{os.Getpid()},
			user:      func(string, ...string) (*rest.Config, error) { return &rest.Config{Host: api.URL}, nil },
			close:     func(context.Context) error { return nil },
		}, nil
	}}
}

func TestRunRounds(t *testing.T) {
	t.Parallel()
	skipUnlessLinux(t)
	const steady = 100
	for name, test := range map[string]struct {
		syncs      []time.Duration // results of the first fsync probes; later probes return a constant
		fails      int             // the workload call that fails, counted from 1
		allowNoisy bool
		late       bool // the time limit has already passed
		// The rounds field is how many of the 3 rounds should complete. The notes field lists the expected result.notes.
		rounds int
		notes  []string
		// The repeated field lists the log lines about changes of fsync latency.
		repeated []string
		err      string
	}{
		"no failures": {rounds: 3},
		"the disk is slower once": {syncs: []time.Duration{steady, 150}, rounds: 3, repeated: []string{
			"Discarded, starting at \"work\": a, because fsync took 100ns for it and 150ns for b",
			"Discarded, starting at \"work\": b, because fsync took 150ns for it and 100ns for a",
		}},
		"the disk stays slower": {syncs: []time.Duration{steady, 150, 150, 150, 150, 150, 150}, rounds: 3, repeated: []string{
			"Discarded, starting at \"work\": a, because fsync took 100ns for it and 150ns for b",
		}},
		"noisy measurements are kept": {syncs: []time.Duration{steady, 150}, allowNoisy: true, rounds: 3},
		"a request fails":             {fails: 3, rounds: 3, notes: []string{"Discarded, starting at \"work\": b: work: injected error"}},
		"the first measurement fails": {fails: 1, err: "a: work: injected error"},
		"the time limit has passed":   {late: true, notes: []string{"Ended after"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			calls := 0
			var repeated []string
			r := &run{
				contenders: []contender{fakeServer(t, "a"), fakeServer(t, "b")}, rounds: 3, share: 1, limit: time.Minute, allowNoisy: test.allowNoisy,
				dir: t.TempDir(),
				log: func(format string, args ...any) {
					if strings.Contains(format, "fsync") {
						repeated = append(repeated, fmt.Sprintf(format, args...))
					}
				},
				probe: func(string) (took time.Duration, _ error) {
					if len(test.syncs) == 0 {
						return steady, nil
					}
					took, test.syncs = test.syncs[0], test.syncs[1:]
					return took, nil
				},
				parts: [][]workload{{{name: "work", run: func(_ context.Context, s *session) error {
					calls++
					if calls == test.fails {
						return errors.New("injected error")
					}
					s.record(requestRate, 1)
					return nil
				}}}},
			}
			if test.late {
				r.limit = -1
			}
			out, err := r.runRounds(t.Context())
			if test.err != "" {
				if err == nil || err.Error() != test.err {
					t.Errorf("got error %v, want %s", err, test.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if !slices.EqualFunc(out.notes, test.notes, strings.Contains) {
				t.Errorf("got notes %q, want %q", out.notes, test.notes)
			}
			if !slices.Equal(repeated, test.repeated) || out.repeated != len(test.repeated) {
				t.Errorf("repeated %d measurements and logged %q, want %q", out.repeated, repeated, test.repeated)
			}
			for _, c := range r.contenders {
				if got := len(out.samples[point{"work", requestRate}][c.name]); got != test.rounds || out.rounds != test.rounds {
					t.Errorf("%s has %d samples of %d rounds, want %d", c.name, got, out.rounds, test.rounds)
				}
			}
		})
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
	"time"
)

func TestTable(t *testing.T) {
	t.Parallel()
	out := &result{rounds: 6, samples: map[point]map[string][]float64{
		{"GET", cpuPerRequest}: {
			"theirs": {1000, 1010, 1020, 1030, 1040, 1050},
			"ours":   {500, 505, 510, 515, 520, 525},
			"alike":  {1045, 1035, 1025, 1015, 1005, 995},
		},
		{"start", readyAfter}: {"theirs": {5}, "ours": {0.25}, "alike": {0}},
	}}
	contenders := []contender{{name: "theirs"}, {name: "ours"}, {name: "alike"}}
	workloads := []workload{{name: "start"}, {name: "GET"}, {name: "nothing was measured"}}
	const want = `
|                                |    theirs |     ours | ratio |     alike | ratio |
|--------------------------------|----------:|---------:|------:|----------:|------:|
| **Server CPU per request, µs** |           |          |       |           |       |
| GET                            | 1025 ± 2% | 512 ± 2% |  0.50 | 1020 ± 2% | ~1.00 |
| **Seconds until ready**        |           |          |       |           |       |
| start                          |      5.00 |     0.25 | ~0.05 |      0.00 |     ? |
`
	if got := "\n" + out.table(contenders, workloads); got != want {
		t.Errorf("got table:%s\nwant:%s", got, want)
	}

	out.rounds = 1
	var samples strings.Builder
	if err := out.writeSamples(&samples, contenders[:1], workloads[:2]); err != nil {
		t.Fatal(err)
	}
	if got, want := samples.String(), "server: theirs\nBenchmarkstart 1 5 ready-s\nBenchmarkGET 1 1000 cpu-µs/op\n"; got != want {
		t.Errorf("got samples\n%s\nwant\n%s", got, want)
	}
}

func TestConfidenceWarning(t *testing.T) {
	t.Parallel()
	r := run{minRounds: 3, share: 1, allowNoisy: true}
	if got := (&result{rounds: 3, syncs: []time.Duration{100, 110}}).confidenceWarning(r); got != "" {
		t.Errorf("got %q for a clean run, want no warning", got)
	}
	noisy := &result{rounds: 2, syncs: []time.Duration{100, 130}, backgroundCores: 0.5}
	const want = "\n**Low confidence: the machine was busy, fsync latency varied, the run was shortened.**\n"
	if got := noisy.confidenceWarning(r); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOutlierIsShownAsRange(t *testing.T) {
	t.Parallel()
	if got, want := center([]float64{17, 18, 19, 20, 306}), "19.0 (17.0 to 306)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

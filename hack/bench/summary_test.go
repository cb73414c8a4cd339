// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSummary(t *testing.T) {
	t.Parallel()
	get := point{"GET", cpuPerRequest}
	out := &result{rounds: 5, samples: map[point]map[string][]float64{
		get:                   {"theirs": {980, 990, 1000, 1010, 1020}, "ours": {410, 415, 420, 425, 430}},
		{"GET", requestCount}: {"ours": {40, 40, 40, 40, 40}},
	}}
	dir, names := t.TempDir(), summaryNames{"theirs", "ours"}
	got, err := out.summary([]summaryRow{{get, "CPU: GET", "µs", 0}}, names, dir)
	if err != nil {
		t.Fatal(err)
	}
	const want = `![ours relative to theirs (lower is better)](performance.svg)

| Measurement   | Requests per round |    theirs |     ours | Ratio |
|---------------|-------------------:|----------:|---------:|------:|
| CPU: GET (µs) |                 40 | 1000 ± 2% | 420 ± 2% |  0.42 |
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("summary (-want +got):\n%s", diff)
	}
	chart, err := os.ReadFile(filepath.Join(dir, chartFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{">CPU: GET<", ">0.42<"} {
		if !strings.Contains(string(chart), text) {
			t.Errorf("the chart does not contain %q", text)
		}
	}
	if _, err := out.summary(summaryRows(), names, dir); err == nil {
		t.Error("got no error for rows that were not measured")
	}
}

func TestSummaryTargets(t *testing.T) {
	t.Parallel()
	out := &result{samples: map[point]map[string][]float64{}}
	for i, row := range summaryRows() {
		out.samples[row.point] = map[string][]float64{"theirs": {100}, "ours": {float64(10 + 10*i)}}
	}
	targets := []string{"0.23: **missed**", "0.45: **missed**", "0.56: **missed**", "0.61: **missed**", "0.94: met"}
	if diff := cmp.Diff(targets, lastColumn(out.summaryTargets(summaryRows(), summaryNames{"theirs", "ours"}))); diff != "" {
		t.Errorf("targets (-want +got):\n%s", diff)
	}
}

func TestSummaryWorkloadsExist(t *testing.T) {
	t.Parallel()
	for _, want := range summaryWorkloads() {
		if len(selectWorkloads(func(name string) bool { return name == want })) != 1 {
			t.Errorf("no workload is named %q", want)
		}
	}
}

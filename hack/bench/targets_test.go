// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// lastColumn returns the cells of a table's last column that are below the header and not empty.
func lastColumn(table string) (cells []string) {
	for _, line := range strings.Split(strings.TrimSpace(table), "\n")[2:] {
		row := strings.Split(line, "|")
		if cell := strings.TrimSpace(row[len(row)-2]); cell != "" {
			cells = append(cells, cell)
		}
	}
	return cells
}

func TestSampleRatiosAndTargets(t *testing.T) {
	server := func(total, bytes float64) *wardleServer {
		s := &wardleServer{meter: &meter{samples: costSamples{}}, idleMemory: bytes, memory: []float64{bytes}, binarySize: bytes}
		for _, row := range flunderRows() {
			s.samples[row] = []requestCost{{total: total}}
		}
		return s
	}
	rows := sampleRows(server(10, 1<<20), server(7, 2<<20))
	if diff := cmp.Diff([]string{"0.80: met", "0.60: **missed**", "0.60: **missed**"}, lastColumn(markdown(rows))); diff != "" {
		t.Errorf("targets (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"Binary (MiB)", "1.00", "2.00", "2.00", ""}, rows[len(rows)-1]); diff != "" {
		t.Errorf("last row (-want +got):\n%s", diff)
	}
}

func TestWaitTargets(t *testing.T) {
	baseline := waitServer{samples: map[string][]float64{"writeThenList": {100}, "list": {100}, "manager": {100}, "crdAndObject": {100}, "crd": {100}}}
	other := waitServer{samples: map[string][]float64{"writeThenList": {7}, "list": {5}, "manager": {51}, "crdAndObject": {50}, "crd": {40}}}
	want := []string{"0.50: met", "5 ms: **missed**", "0.50: **missed**", "0.50: met", "0.50: met"}
	if diff := cmp.Diff(want, lastColumn(markdown(waitsRows(baseline, []waitServer{other})))); diff != "" {
		t.Errorf("targets (-want +got):\n%s", diff)
	}
}

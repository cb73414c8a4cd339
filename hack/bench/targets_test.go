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

func TestAggregatedTargets(t *testing.T) {
	out := aggregatedResult{baseline: aggregatedSamples{}, pinnace: aggregatedSamples{}}
	for row, factor := range map[string]float64{rowCreate: 1.2, rowStatus: 1.3, rowApply: 1, rowGet: 2, rowList: 0.5, rowDelete: 2, rowCertificate: 3} {
		out.baseline[row] = []aggregatedCost{{total: 1}, {total: 2}, {total: 1}}
		out.pinnace[row] = []aggregatedCost{{total: factor}, {total: 2 * factor}, {total: 100}}
	}
	want := []string{"1.20: met", "1.20: **missed**", "1.20: met", "2.40: met", "1.70: **missed**", "1.00: **missed**"}
	if diff := cmp.Diff(want, lastColumn(markdown(out.rows()))); diff != "" {
		t.Errorf("targets (-want +got):\n%s", diff)
	}
	if got := lastColumn(markdown(withoutLastColumn(out.rows())))[0]; !strings.HasPrefix(got, "1.20 (") {
		t.Errorf("the page's first row ends with %q, want the ratio", got)
	}
	if diff := cmp.Diff([]string{"1.00 to 2.00", "3.00"}, lastColumn(out.headline())); diff != "" {
		t.Errorf("headline (-want +got):\n%s", diff)
	}
}

func TestSampleRatiosAndTargets(t *testing.T) {
	server := func(total, bytes float64) *wardleServer {
		s := &wardleServer{meter: &meter{samples: aggregatedSamples{}}, idleMemory: bytes, memory: []float64{bytes}, binarySize: bytes}
		for _, row := range flunderRows() {
			s.samples[row] = []aggregatedCost{{total: total}}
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
)

func TestCRDSummaryHasMediansAndRatios(t *testing.T) {
	out := &result{samples: map[point]map[string][]float64{}}
	for _, w := range webAppWorkloads(false) {
		for _, f := range []figure{cpuPerRequest, anonymousMiB} {
			out.samples[point{w.name, f}] = map[string][]float64{"CRD": {4000, 9000, 3000}, "Direct": {1000, 900, 5000}}
		}
	}
	table := strings.Join(strings.Fields(out.crdSummary([]contender{{name: "CRD"}, {name: "Direct"}})), " ")
	for _, want := range []string{"| CPU: create (µs) | 4000 | 1000 = 0.25× |", "| CPU: list of 10,000 (ms) | 4.00 | 1.00 = 0.25× |"} {
		if !strings.Contains(table, want) {
			t.Errorf("the table lacks %s:\n%s", want, table)
		}
	}
}

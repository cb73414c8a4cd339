// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/parser"
	"go/token"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEachOptimizationCanBeTurnedOff(t *testing.T) {
	sources, err := switchableSources("../..", "bin", optimizations())
	if err != nil {
		t.Fatal(err)
	}
	for file, source := range sources {
		if _, err := parser.ParseFile(token.NewFileSet(), file, source, 0); err != nil {
			t.Error(err)
		}
	}
}

func TestEachOptimizationHasAWorkload(t *testing.T) {
	var want, got []string
	for _, o := range optimizations() {
		want = append(want, o.name)
	}
	for _, trial := range trials(seeds{}, nil) {
		got = append(got, trial.shows...)
	}
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
		t.Errorf("optimizations that have a workload (-want +got):\n%s", diff)
	}
}

func TestSavingComparesEachRoundWithItsPair(t *testing.T) {
	samples := map[string][]float64{allOptimizations: {80, 150, 330}, "Cache": {100, 200, 300}}
	if got, want := saving(samples, "Cache"), "20 (-10 to 25)"; got != want {
		t.Errorf("saving = %q, want %q", got, want)
	}
}

func TestSavingHasNoNegativeZero(t *testing.T) {
	samples := map[string][]float64{allOptimizations: {1001}, "Cache": {1000}}
	if got, want := saving(samples, "Cache"), "0 (0 to 0)"; got != want {
		t.Errorf("saving = %q, want %q", got, want)
	}
}

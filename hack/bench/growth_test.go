// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gonum.org/v1/plot/plotter"
)

func TestSlopeOf(t *testing.T) {
	memory := byObjects()[0]
	for name, test := range map[string]struct {
		values plotter.XYs
		want   string
	}{
		"MiB are told as KiB for one object": {plotter.XYs{{X: 1000, Y: 100}, {X: 10_000, Y: 150}, {X: 103_400, Y: 600}}, "5.00 KiB per object"},
		"a tenth more is chance":             {plotter.XYs{{X: 1000, Y: 100}, {X: 100_000, Y: 110}}, "negligible"},
		"there is only one value":            {plotter.XYs{{X: 1000, Y: 100}}, "negligible"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := memory.slopeOf(test.values); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestDrawGrowth(t *testing.T) {
	g := &growthRun{contenders: []contender{{name: "theirs"}, {name: "ours"}}, objects: []int{1000, 10_000, 100_000}, watchers: []int{1, 100, 1000},
		measured: map[string]map[point]float64{"theirs": {}, "ours": {}}}
	memory := byObjects()[0]
	for i, n := range g.objects {
		g.measured["theirs"][point{memory.at(n), memory.figure}] = float64(300 * (i + 1))
		g.measured["ours"][point{memory.at(n), memory.figure}] = float64(100 * (i + 1))
	}
	path := filepath.Join(t.TempDir(), "growth.svg")
	if err := g.draw(path); err != nil { // also where nothing was measured
		t.Fatal(err)
	}
	picture, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"theirs", "ours", "Anonymous memory, MiB", "100000", "watches"} {
		if !strings.Contains(string(picture), ">"+text+"<") {
			t.Errorf("the picture lacks the text %q", text)
		}
	}
}

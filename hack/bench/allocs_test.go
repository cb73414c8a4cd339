// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCompareAllocs(t *testing.T) {
	const amd = "go1.26.8 amd64"
	known := &allocs{built: amd, rows: []allocsRow{{"GET", 100}, {"PUT", 1000}}}
	for name, test := range map[string]struct {
		built       string
		rows        []allocsRow
		report, err string
	}{
		"changes within the tolerance pass": {
			built: "go1.26.1 amd64", rows: []allocsRow{{"GET", 104}, {"PUT", 960}},
			report: "All 2 counts are within 5 % of the baseline.\n",
		},
		"growth fails": {
			built: amd, rows: []allocsRow{{"GET", 106}, {"PUT", 500}},
			report: "grown   GET: from 100 to 106 allocations per request, +6 %\nshrunk  PUT: from 1000 to 500 allocations per request, -50 %\n",
			err:    "allocations increased; if this is intended, run make update-allocs",
		},
		"an improvement is reported": {
			built: amd, rows: []allocsRow{{"GET", 100}, {"PUT", 500}},
			report: "shrunk  PUT: from 1000 to 500 allocations per request, -50 %\nTo record the improvement, run make update-allocs\n",
		},
		"a changed set of workloads fails": {
			built: amd, rows: []allocsRow{{"GET", 100}, {"POST", 500}},
			report: "new     POST: 500 allocations per request\ngone    PUT\n",
			err:    "the set of workloads changed; run make update-allocs",
		},
		"not enforced with another Go version": {
			built: "go1.27.0 amd64", rows: []allocsRow{{"GET", 200}, {"PUT", 1000}},
			report: "grown   GET: from 100 to 200 allocations per request, +100 %\n" +
				"Not enforced: the baseline was recorded with go1.26.8 amd64, and this run used go1.27.0 amd64.\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			report, err := known.compare(&allocs{test.built, test.rows})
			if diff := cmp.Diff(test.report, report); diff != "" {
				t.Error(diff)
			}
			if (err != nil || test.err != "") && (err == nil || err.Error() != test.err) {
				t.Errorf("got error %v, want %q", err, test.err)
			}
		})
	}
}

func TestMeanAllocs(t *testing.T) {
	one := &allocs{"go", []allocsRow{{"GET", 100}, {"PUT", 900}}}
	other := &allocs{"go", []allocsRow{{"GET", 90}, {"PUT", 1000}}}
	want := &allocs{"go", []allocsRow{{"GET", 95}, {"PUT", 950}}}
	if diff := cmp.Diff(want, one.mean(other), cmp.AllowUnexported(allocs{}, allocsRow{})); diff != "" {
		t.Error(diff)
	}
}

func TestParseAllocs(t *testing.T) {
	written := &allocs{"go1.26.8 amd64", []allocsRow{{"LIST 1,000 DaemonSets, JSON", 42661}, {"GET CSR", 521}, {"watch", 16.4}}}
	read, err := parseAllocs(written.String())
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(written, read, cmp.AllowUnexported(allocs{}, allocsRow{})); diff != "" {
		t.Error(diff)
	}
	if _, err := parseAllocs("many  GET CSR\n"); err == nil {
		t.Error("got no error for a line without a count")
	}
}

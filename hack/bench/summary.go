// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/perf/benchmath"

	"github.com/pinnace-io/pinnace/internal/kube"
)

// chartFile is written next to the performance page.
const chartFile = "performance.svg"

// summaryRow is a row of the performance page. Lower is better for all of them.
type summaryRow struct {
	point
	label, unit string
}

func summaryRows() (rows []summaryRow) {
	for _, name := range []string{
		"GET CSR", "create CSR", "create DaemonSet", "PUT DaemonSet", "PATCH DaemonSet, merge", "PATCH DaemonSet, strategic",
		"apply DaemonSet", "delete DaemonSet", "LIST 1,000 DaemonSets, JSON", "LIST 10,000 CSRs, protobuf",
	} {
		rows = append(rows, summaryRow{point{name, cpuPerRequest}, "CPU: " + name, "µs"})
	}
	return append(rows,
		summaryRow{point{"watch DaemonSets", cpuPerRequest}, "CPU: event for one of 500 watchers", "µs"},
		summaryRow{point{"idle", anonymousMiB}, "Memory: idle", "MiB"},
		summaryRow{point{"after the read workloads", anonymousMiB}, "Memory: right after the LISTs", "MiB"},
		summaryRow{point{"5,000 idle watches", memoryPerWatch}, "Memory: per idle watch, 5,000 open", "KiB"},
		summaryRow{point{"startup", readyAfter}, "Time to ready", "s"},
	)
}

// summarize runs only the workloads of the performance page.
func summarize(ctx context.Context, args []string) error {
	// The page has neither latency nor throughput, so a change in fsync latency is no reason to repeat a measurement.
	set, f := newFlags("bench summary", run{rounds: 5, enough: 5, limit: 11 * time.Minute, keep: true, skipLatency: true})
	_ = set.Parse(args) // exits on error
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	rows := summaryRows()
	f.contenders = []contender{kubeAPIServer(assets), pinnace("Pinnace", program)}
	f.parts = selectWorkloads(func(name string) bool {
		return slices.ContainsFunc(rows, func(row summaryRow) bool { return row.workload == name })
	})
	f.condense = func(out *result) (string, error) {
		return out.summary(rows, f.contenders[0].name, f.contenders[1].name, filepath.Dir(f.document))
	}
	return f.publish(ctx, "make bench")
}

// summary draws the chart into dir and returns the Markdown that compares server with baseline.
func (out *result) summary(rows []summaryRow, baseline, server, dir string) (string, error) {
	table := [][]string{{"Measurement", "Requests per round", baseline, server, "Ratio"}, nil}
	var bars []bar
	for _, row := range rows {
		base, values := out.samples[row.point][baseline], out.samples[row.point][server]
		if len(base) == 0 || len(values) == 0 {
			return "", fmt.Errorf("no samples for %q", row.label)
		}
		requests := ""
		if counts := out.samples[point{row.workload, requestCount}][server]; len(counts) > 0 {
			requests = fmt.Sprintf("%.0f", counts[0])
		}
		table = append(table, []string{row.label + " (" + row.unit + ")", requests, center(base), center(values), ratio(base, values)})
		if median(base) > 0 && median(values) > 0 {
			bars = append(bars, bar{row.label, median(values) / median(base)})
		}
	}
	title := server + " relative to " + baseline + " (lower is better)"
	return fmt.Sprintf("![%s](%s)\n\n%s", title, chartFile, markdown(table)), drawRatios(filepath.Join(dir, chartFile), title, bars)
}

func median(values []float64) float64 {
	return benchmath.AssumeNothing.Summary(sample(values), confidence).Center
}

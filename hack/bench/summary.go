// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/perf/benchmath"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const chartFile = "performance.svg"

// summaryNames holds the names of the servers in the summary.
type summaryNames struct{ baseline, server string }

// summaryRow is a table row on the performance page. In every row, a lower value is better.
type summaryRow struct {
	point
	label, unit string
	// target is the highest ratio that we aim for, or 0 for none.
	target float64
}

func summaryRows() []summaryRow {
	return []summaryRow{
		{point{"LIST 1,000 DaemonSets, JSON", cpuPerRequest}, "CPU: LIST 1,000 DaemonSets, JSON", "µs", 0},
		{point{"LIST 10,000 CSRs, protobuf", cpuPerRequest}, "CPU: LIST 10,000 CSRs, protobuf", "µs", 0},
		{point{"watch DaemonSets", cpuPerRequest}, "CPU: event for one of 500 watchers", "µs", 0},
		{point{"idle", anonymousMiB}, "Memory: idle", "MiB", 0.23},
		{point{"after the updates", anonymousMiB}, "Memory: right after the updates", "MiB", 0.45},
		{point{"after the updates", residentMiB}, "Resident memory at that time", "MiB", 0.56},
		{point{"after the read workloads", anonymousMiB}, "Memory: right after the LISTs", "MiB", 0.61},
		{point{"5,000 idle watches", memoryPerWatch}, "Memory: per idle watch, 5,000 open", "KiB", 0.94},
		{point{"startup", readyAfter}, "Time to ready", "s", 0},
	}
}

// summaryWorkloads returns the workloads of the rows, and the updates after which memory is read.
func summaryWorkloads() []string {
	names := []string{"PUT DaemonSet", "PATCH DaemonSet, merge", "PATCH DaemonSet, strategic", "apply DaemonSet"}
	for _, row := range summaryRows() {
		names = append(names, row.workload)
	}
	return names
}

// summarize measures lists, watches, memory and startup, for which each server needs the machine to itself.
func summarize(ctx context.Context, args []string) error {
	// The performance page shows no latency or throughput, so keep measurements even if fsync latency changes.
	set, f := newFlags("bench summary", run{rounds: 5, minRounds: 5, limit: 18 * time.Minute, allowNoisy: true, skipLatency: true})
	_ = set.Parse(args) // exits on error
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	rows := summaryRows()
	f.contenders = []contender{kubeAPIServer(assets), pinnace("Pinnace", program)}
	f.parts = selectWorkloads(func(name string) bool { return slices.Contains(summaryWorkloads(), name) })
	names := summaryNames{baseline: f.contenders[0].name, server: f.contenders[1].name}
	f.formatSummary = func(out *result) (string, error) { return out.summary(rows, names, filepath.Dir(f.document)) }
	f.targets = func(out *result) string { return out.summaryTargets(rows, names) }
	return f.publish(ctx, "make bench")
}

// summary writes the chart to dir and returns Markdown that compares Pinnace with the other servers.
func (out *result) summary(rows []summaryRow, names summaryNames, dir string) (string, error) {
	baseline, server := names.baseline, names.server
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

func (out *result) summaryTargets(rows []summaryRow, names summaryNames) string {
	table := [][]string{{"Measurement", "Ratio", "Target"}, nil}
	for _, row := range rows {
		// The targets are published ratios, which have two decimals.
		if ratio := math.Round(100*out.medianRatio(row.point, names)) / 100; row.target > 0 {
			table = append(table, []string{row.label, digits(ratio), targetCell(ratio, row.target)})
		}
	}
	return markdown(table)
}

func (out *result) medianRatio(p point, names summaryNames) float64 {
	return median(out.samples[p][names.server]) / median(out.samples[p][names.baseline])
}

func median(values []float64) float64 {
	return benchmath.AssumeNothing.Summary(sample(values), confidence).Center
}

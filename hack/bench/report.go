// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/perf/benchmath"
)

// table returns the full report. It has a section for each measured quantity and a row for each workload. Ratios are relative to
// the first server.
func (out *result) table(contenders []contender, workloads []workload) string {
	header := []string{""}
	for i, c := range contenders {
		header = append(header, c.name)
		if i > 0 {
			header = append(header, "ratio")
		}
	}
	rows := [][]string{header, nil}
	for f := range figures {
		title, _ := f.heading()
		heading := append([]string{"**" + title + "**"}, make([]string, len(header)-1)...)
		for _, w := range workloads {
			samples := out.samples[point{w.name, f}]
			if samples == nil {
				continue
			}
			if heading != nil {
				rows, heading = append(rows, heading), nil
			}
			row := []string{w.name}
			for i, c := range contenders {
				row = append(row, center(samples[c.name]))
				if i > 0 {
					row = append(row, ratio(samples[contenders[0].name], samples[c.name]))
				}
			}
			rows = append(rows, row)
		}
	}
	return markdown(rows)
}

// confidence is the minimum confidence level of a reported interval. With five rounds, the interval from the smallest to the
// largest sample has 94% confidence. Fewer rounds cannot reach 90%.
const confidence = 0.9

func sample(values []float64) *benchmath.Sample {
	return benchmath.NewSample(slices.Clone(values), &benchmath.DefaultThresholds)
}

func center(values []float64) string {
	summary := benchmath.AssumeNothing.Summary(sample(values), confidence)
	if math.IsInf(summary.Lo, 0) {
		return digits(summary.Center)
	}
	// One slow round can put the interval at many times the median, which a percentage shows badly.
	if summary.Hi > 2*summary.Center {
		return medianAndRange(values, 1)
	}
	return digits(summary.Center) + " ± " + summary.PctRangeString()
}

// ratio formats the ratio of two medians. Like benchstat, it writes ~ if the Mann-Whitney U test finds no significant difference.
func ratio(base, values []float64) string {
	a, b := sample(base), sample(values)
	from, to := benchmath.AssumeNothing.Summary(a, confidence).Center, benchmath.AssumeNothing.Summary(b, confidence).Center
	if from <= 0 || to <= 0 {
		return "?"
	}
	text := digits(to / from)
	if c := benchmath.AssumeNothing.Compare(a, b); c.P > c.Alpha {
		return "~" + text
	}
	return text
}

// digits formats a number with no decimals if it is at least 100, one decimal if it is at least 10, and two otherwise.
func digits(value float64) string {
	for decimals, bound := range []float64{100, 10, 0} {
		if math.Abs(value) >= bound {
			return fmt.Sprintf("%.*f", decimals, value)
		}
	}
	return fmt.Sprintf("%.2f", value)
}

// markdown formats an aligned Markdown table. A nil row becomes the separator below the header.
func markdown(rows [][]string) string {
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var text strings.Builder
	for _, row := range rows {
		for i, width := range widths {
			switch {
			case row == nil && i == 0:
				text.WriteString("|" + strings.Repeat("-", width+2))
			case row == nil:
				text.WriteString("|" + strings.Repeat("-", width+1) + ":")
			case i == 0:
				text.WriteString("| " + row[i] + strings.Repeat(" ", width-utf8.RuneCountInString(row[i])) + " ")
			default:
				text.WriteString("| " + strings.Repeat(" ", width-utf8.RuneCountInString(row[i])) + row[i] + " ")
			}
		}
		text.WriteString("|\n")
	}
	return text.String()
}

func (out *result) writeSamples(w io.Writer, contenders []contender, workloads []workload) error {
	var text strings.Builder
	for _, c := range contenders {
		fmt.Fprintf(&text, "server: %s\n", c.name)
		for _, workload := range workloads {
			for round := range out.rounds {
				var line strings.Builder
				line.WriteString("Benchmark" + strings.NewReplacer(" ", "_", ",", "").Replace(workload.name) + " 1")
				for f := range figures {
					if samples := out.samples[point{workload.name, f}]; samples != nil {
						_, unit := f.heading()
						fmt.Fprintf(&line, " %g %s", samples[c.name][round], unit)
					}
				}
				text.WriteString(line.String() + "\n")
			}
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

func metOrMissed(met bool) string {
	if met {
		return "met"
	}
	return "**missed**"
}

// targetCell compares a ratio with a target, which is 0 if the row has none.
func targetCell(ratio, target float64) string {
	if target == 0 {
		return ""
	}
	return digits(target) + ": " + metOrMissed(ratio <= target)
}

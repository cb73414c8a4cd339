// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
)

// A baseline is what Pinnace is compared with. It determines the targets.
type baseline int

const (
	againstKubernetes baseline = iota
	againstItself
	// withoutTargets is another binary.
	withoutTargets
)

// maxNoise is how far the ratio of a binary to itself may be from 1.
const maxNoise = 0.05

func baselineOf(binary, before string) (baseline, error) {
	first, firstErr := os.ReadFile(binary)
	second, secondErr := os.ReadFile(before)
	if err := errors.Join(firstErr, secondErr); err != nil || !bytes.Equal(first, second) {
		return withoutTargets, err
	}
	return againstItself, nil
}

// requestsResult holds the measurements of one mode.
type requestsResult struct {
	mode        mode
	baseline    baseline
	names       [2]string
	comparisons []comparison
	build       string
	// doubts holds the reasons for low confidence.
	doubts []string
}

// rows returns a table whose last column has the targets.
func (r requestsResult) rows() [][]string {
	header := []string{"Request", "Requests", r.names[0] + " (ms)", r.names[1] + " (ms)", "Ratio"}
	if r.mode != standaloneMode {
		header = append(header, "In kube-apiserver (ms)", "In the replicas (ms)", "Latency, "+r.names[0]+" (ms)", "Latency, "+r.names[1]+" (ms)")
	}
	if r.mode == projectedMode {
		header = append(header, "Requests in all servers")
	}
	header = append(header, "Target")
	rows := [][]string{header, nil}
	for _, of := range []subject{realistic, small, csr} {
		for i, c := range r.about(of) {
			if i == 0 {
				rows = append(rows, append([]string{"**" + string(of) + "**"}, make([]string, len(header)-1)...))
			}
			base, cost := c.costs[0], c.costs[1]
			row := []string{c.op.verb, fmt.Sprint(c.requests), digits(base.total), digits(cost.total), digits(c.ratio())}
			if r.mode != standaloneMode {
				row = append(row, digits(cost.apiServer), digits(cost.replicas), digits(base.latency), digits(cost.latency))
			}
			if r.mode == projectedMode {
				row = append(row, fmt.Sprintf("%.1f", c.served))
			}
			rows = append(rows, append(row, r.target(c)))
		}
	}
	return rows
}

func (r requestsResult) about(of subject) []comparison {
	return slices.DeleteFunc(slices.Clone(r.comparisons), func(c comparison) bool { return c.op.subject != of })
}

func (r requestsResult) target(c comparison) string {
	switch {
	case r.baseline == againstItself:
		return fmt.Sprintf("1 ± %g%%: %s", 100*maxNoise, metOrMissed(math.Abs(c.ratio()-1) <= maxNoise))
	case r.baseline == withoutTargets:
		return ""
	case r.mode == aggregatedMode:
		return targetCell(c.ratio(), c.op.targets.aggregated)
	case r.mode == projectedMode:
		return targetCell(c.ratio(), c.op.targets.projected)
	}
	return targetCell(c.ratio(), c.op.targets.standalone)
}

// ratioRange returns the lowest and the highest ratio of a subject.
func (r requestsResult) ratioRange(of subject) string {
	byRatio := func(a, b comparison) int { return cmp.Compare(a.ratio(), b.ratio()) }
	return digits(slices.MinFunc(r.about(of), byRatio).ratio()) + " to " + digits(slices.MaxFunc(r.about(of), byRatio).ratio())
}

// requestsHeadline returns the README's table.
func requestsHeadline(standalone, aggregated, projected requestsResult) string {
	rows := [][]string{
		{"Requests for a", "Standalone mode", "Aggregated mode"},
		nil,
		{string(csr), standalone.ratioRange(csr), aggregated.ratioRange(csr)},
		{string(realistic) + " that is only stored", standalone.ratioRange(realistic), aggregated.ratioRange(realistic)},
	}
	for _, c := range projected.about(realistic) {
		rows = append(rows, []string{"One that runs pods: " + c.op.verb, "", digits(c.ratio())})
	}
	doubts := slices.Concat(standalone.doubts, aggregated.doubts, projected.doubts)
	slices.Sort(doubts)
	return markdown(rows) + lowConfidence(slices.Compact(doubts))
}

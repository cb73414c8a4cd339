// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRequestsFlags(t *testing.T) {
	t.Parallel()
	for args, want := range map[string][]mode{
		"--write=a --readme=b":             {standaloneMode, aggregatedMode, projectedMode},
		"--mode=standalone":                {standaloneMode},
		"--only=list.of":                   {aggregatedMode},
		"--mode=projected":                 {projectedMode},
		"--mode=standalone --only=list.of": nil,
		"--mode=other":                     nil,
		"--only=(":                         nil,
		"--share=0":                        nil,
		"--mode=projected --only=CSR":      nil,
		"--write=a --only=CSR":             nil,
		"--write=a --before=b":             nil,
		"--write=a --profile":              nil,
		"--readme=a --mode=standalone":     nil,
	} {
		r, err := parseRequestsFlags(strings.Fields(args))
		if (err != nil) != (want == nil) || (err == nil && !cmp.Equal(want, r.modes)) {
			t.Errorf("%s: got modes %v and error %v, want %v", args, r.modes, err, want)
		}
	}
}

func resultWith(t *testing.T, m mode, ratios map[string]float64) requestsResult {
	t.Helper()
	r := requestsResult{mode: m, names: [2]string{"Theirs", "Ours"}}
	for _, op := range operations() {
		if ratio, ok := ratios[op.name()]; ok {
			r.comparisons = append(r.comparisons, comparison{op: op, requests: 64, costs: [2]requestCost{{total: 2}, {total: 2 * ratio}}})
		}
	}
	if len(r.comparisons) != len(ratios) {
		t.Fatalf("not all of these are operations: %v", ratios)
	}
	return r
}

func exampleRatios() map[string]float64 {
	return map[string]float64{
		"Realistic DaemonSet: apply, new": 0.55, "Realistic DaemonSet: status, protobuf": 0.58, "Realistic DaemonSet: get, JSON": 1.04,
		"Small DaemonSet: status, protobuf": 9, "CSR: create": 0.8, "CSR: approve": 2,
	}
}

func TestRequestTargets(t *testing.T) {
	t.Parallel()
	const (
		within  = "1 ± 5%: met"
		outside = "1 ± 5%: **missed**"
	)
	for _, test := range []struct {
		mode     mode
		baseline baseline
		want     []string
	}{
		{standaloneMode, againstKubernetes, []string{"0.60: met", "0.50: **missed**", "0.50: **missed**", "1.00: **missed**", "0.90: met", "0.90: **missed**"}},
		{aggregatedMode, againstKubernetes, []string{"1.00: met", "3.00: met", "3.00: met"}},
		{projectedMode, againstKubernetes, []string{"5.00: met"}},
		{aggregatedMode, againstItself, []string{outside, outside, within, outside, outside, outside}},
		{standaloneMode, withoutTargets, nil},
	} {
		r := resultWith(t, test.mode, exampleRatios())
		r.baseline = test.baseline
		if diff := cmp.Diff(test.want, lastColumn(markdown(r.rows()))); diff != "" {
			t.Errorf("%s, baseline %d: targets (-want +got):\n%s", test.mode, test.baseline, diff)
		}
	}
}

func TestHeadlineHasTheWorstRealisticRatio(t *testing.T) {
	t.Parallel()
	ratios := exampleRatios()
	standalone := resultWith(t, standaloneMode, ratios)
	ratios["Realistic DaemonSet: apply, new"] = 1.6
	aggregated := resultWith(t, aggregatedMode, ratios)
	standalone.doubts, aggregated.doubts = []string{"the machine was busy"}, []string{"the machine was busy"}
	projected := resultWith(t, projectedMode, map[string]float64{"Realistic DaemonSet: delete": 6})
	const want = `| Requests for a                          | Standalone mode | Aggregated mode |
|-----------------------------------------|----------------:|----------------:|
| CSR                                     |    0.80 to 2.00 |    0.80 to 2.00 |
| Realistic DaemonSet that is only stored |    0.55 to 1.04 |    0.58 to 1.60 |
| One that runs pods: delete              |                 |            6.00 |

**Low confidence: the machine was busy.**
`
	if diff := cmp.Diff(want, requestsHeadline(standalone, aggregated, projected)); diff != "" {
		t.Errorf("headline (-want +got):\n%s", diff)
	}
}

func TestCountRequests(t *testing.T) {
	t.Parallel()
	const metrics = `# HELP apiserver_request_total Counter of requests
apiserver_request_total{code="200",resource="daemonsets",subresource="status",verb="PUT"} 7
apiserver_request_total{code="404",resource="namespaces",subresource="",verb="GET"} 2
apiserver_request_total{code="200",resource="daemonsets",subresource="",verb="WATCH"} 100
apiserver_request_total{code="201",resource="subjectaccessreviews",subresource="",verb="POST"} 100
apiserver_request_duration_seconds_count{group="apps",resource="daemonsets",verb="PUT"} 100
`
	if got := countRequests(metrics); got != 9 {
		t.Errorf("got %g requests, want 9", got)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/component-base/metrics/testutil"
)

type query struct {
	selectors []selector
	// groupingLabels are the labels that the query aggregates by. addedLabels are those that it adds with label_replace.
	groupingLabels, addedLabels []string
}

type selector struct {
	metric   string
	matchers []matcher
}

type matcher struct{ label, operator, value string }

// parseQuery extracts the names from a query. It supports only the PromQL that the dashboard and alerts use, and fails on
// anything else.
func parseQuery(text string) (query, error) {
	var q query
	take := func(pattern string, queryUse func(match []string)) {
		expression := regexp.MustCompile(pattern)
		for _, match := range expression.FindAllStringSubmatch(text, -1) {
			queryUse(match)
		}
		text = expression.ReplaceAllString(text, " ")
	}
	equation := regexp.MustCompile(`(\w+)\s*(=~|!~|!=|=)\s*"([^"]*)"`)
	take(`([a-zA-Z_:][\w:]*)\s*\{((?:[^"}]|"[^"]*")*)\}`, func(match []string) {
		s := selector{metric: match[1]}
		for _, m := range equation.FindAllStringSubmatch(match[2], -1) {
			s.matchers = append(s.matchers, matcher{label: m[1], operator: m[2], value: m[3]})
		}
		q.selectors = append(q.selectors, s)
	})
	take(`\b(?:by|on)\s*\(([^)]*)\)`, func(match []string) {
		q.groupingLabels = append(q.groupingLabels, regexp.MustCompile(`\w+`).FindAllString(match[1], -1)...)
	})
	take(`,\s*"(\w+)",\s*"[^"]*",\s*"[^"]*",\s*"[^"]*"`, func(match []string) { q.addedLabels = append(q.addedLabels, match[1]) }) // the arguments of label_replace
	take(`\[[^\]]*\]`, func([]string) {})
	take(`\b(?:\w+\s*\(|and|or|unless|[\d.]+)`, func([]string) {}) // discard functions, operators and numbers
	if rest := regexp.MustCompile(`[^\s()+*/<>=,-]+`).FindString(text); rest != "" {
		return query{}, fmt.Errorf("cannot parse %s: a metric needs label matchers in braces", rest)
	}
	return q, nil
}

// labels returns all labels of the query's metrics, given the samples that the server exports.
func (q query) labels(exported testutil.Metrics) []string {
	labels := append([]string{"job", "instance"}, q.addedLabels...) // Prometheus adds "job" and "instance" when it scrapes
	for _, s := range q.selectors {
		for _, sample := range exported[s.metric] {
			for label := range maps.Keys(sample.Metric) {
				labels = append(labels, string(label))
			}
		}
	}
	return labels
}

func (q query) resultLabels(exported testutil.Metrics) []string {
	if len(q.groupingLabels) > 0 {
		return q.groupingLabels
	}
	return q.labels(exported)
}

// check returns the metrics and labels that the query uses but the server does not export.
func (q query) check(exported testutil.Metrics) []string {
	var missing []string
	for _, s := range q.selectors {
		if s.metric != "up" { // Prometheus generates this metric
			missing = append(missing, s.check(exported)...)
		}
	}
	labels := q.labels(exported)
	for _, label := range q.groupingLabels {
		if !slices.Contains(labels, label) {
			missing = append(missing, "the label "+label)
		}
	}
	return missing
}

// check verifies that an exported sample has all of the selector's labels and values. For a regular expression matcher, only the
// label must exist, because the matcher may select errors that a healthy server does not report.
func (s selector) check(exported testutil.Metrics) []string {
	samples := exported[s.metric]
	if len(samples) == 0 {
		return []string{"the metric " + s.metric}
	}
	var wanted []string
	left := slices.Clone(samples)
	for _, m := range s.matchers {
		if m.label == "job" || m.label == "instance" {
			continue
		}
		wanted = append(wanted, m.label+m.operator+`"`+m.value+`"`)
		kept := left[:0]
		for _, sample := range left {
			for label, value := range sample.Metric {
				if string(label) == m.label && (m.operator != "=" || string(value) == m.value) && (m.operator != "!=" || string(value) != m.value) {
					kept = append(kept, sample)
				}
			}
		}
		left = kept
	}
	if len(left) == 0 {
		return []string{s.metric + " with " + strings.Join(wanted, ", ")}
	}
	return nil
}

func TestQueries(t *testing.T) {
	t.Parallel()
	exported := testutil.NewMetrics()
	if err := testutil.ParseMetrics(`requests{state="pending",signer="a"} 1
requests{state="issued",signer="b"} 1
took_bucket{le="1"} 1
`, &exported); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ query, want string }{
		"everything exists":              {query: `sum by (signer, job) (rate(requests{job="$job", state="pending"}[$__rate_interval])) / 2 > 0.5 or up{job=~"{}"} == 0`},
		"an unknown metric":              {query: `60 * max(answers{job="a"})`, want: `the metric answers`},
		"an unknown label":               {query: `requests{status=~"4.."}`, want: `requests with status=~"4.."`},
		"an unknown value":               {query: `requests{state="failed"}`, want: `requests with state="failed"`},
		"values of different samples":    {query: `requests{state="pending", signer!="a"}`, want: `requests with state="pending", signer!="a"`},
		"a pattern of errors":            {query: `requests{state=~"failed"}`},
		"grouping by a missing label":    {query: `histogram_quantile(0.99, sum by (le, verb) (took_bucket{}))`, want: `the label verb`},
		"a label that the query creates": {query: `min by (kind) (label_replace(requests{}, "kind", "$1", "state", "(.*)")) - time()`},
		"a metric without braces":        {query: `rate(requests[5m])`, want: `cannot parse requests: a metric needs label matchers in braces`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q, err := parseQuery(test.query)
			got := strings.Join(q.check(exported), "; ")
			if err != nil {
				got = err.Error()
			}
			if got != test.want {
				t.Errorf("%s: %q, want %q", test.query, got, test.want)
			}
		})
	}
}

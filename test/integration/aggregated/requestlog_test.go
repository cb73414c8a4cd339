// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
)

// The phases of testDisruptions.
const (
	steadyPhase  = "No disruption"
	burstPhase   = "Bursts of 100 writes"
	rolloutPhase = "Rolling update of Pinnace"
	restartPhase = "Restart of a kube-apiserver"
)

// requestLog counts requests by phase and by group. It is safe for concurrent use.
type requestLog struct {
	mu     sync.Mutex
	phase  string
	counts map[requestClass]requestCounts
}

type requestClass struct {
	phase   string
	renamed bool
}

type requestCounts struct {
	total    int
	slowest  time.Duration
	failures []error
}

func newRequestLog() *requestLog {
	return &requestLog{phase: steadyPhase, counts: map[requestClass]requestCounts{}}
}

func (l *requestLog) during(phase string, run func()) {
	l.setPhase(phase)
	defer l.setPhase(steadyPhase)
	run()
}

func (l *requestLog) setPhase(phase string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.phase = phase
}

// send counts a request for the disruption during which it began or ended.
func (l *requestLog) send(collection string, request func() rest.Result) rest.Result {
	l.mu.Lock()
	class := requestClass{phase: l.phase, renamed: strings.Contains(collection, ".pinnace.dev/")}
	l.mu.Unlock()
	began := time.Now()
	result := request()
	took := time.Since(began)

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.phase != steadyPhase {
		class.phase = l.phase
	}
	counts := l.counts[class]
	counts.total++
	counts.slowest = max(counts.slowest, took)
	if err := result.Error(); err != nil {
		counts.failures = append(counts.failures, fmt.Errorf("%s: %s: %w", time.Now().Format(time.TimeOnly), collection, err))
	}
	l.counts[class] = counts
	return result
}

// expectDocumentedFailures accepts a failure only if the manual's table has its message in the row of its phase.
func (l *requestLog) expectDocumentedFailures(t *testing.T) {
	t.Helper()
	messages := map[string][]string{}
	for line := range strings.Lines(manualSection(t, "availability.md", "Requests that can fail")) {
		if cells := strings.Split(strings.Trim(line, "| \n"), " | "); len(cells) > 1 {
			for _, quoted := range regexp.MustCompile("`(.+?)`").FindAllStringSubmatch(cells[1], -1) {
				messages[cells[0]] = append(messages[cells[0]], quoted[1])
			}
		}
	}
	for class, counts := range l.counts {
		for _, failure := range counts.failures {
			t.Logf("%s: %v", class.phase, failure)
			// A restart may end the client's own connection. A response with the same words would be about one of Pinnace's.
			_, responded := errors.AsType[*apierrors.StatusError](failure)
			if (responded && class.phase == restartPhase) || !slices.ContainsFunc(messages[class.phase], func(text string) bool { return strings.Contains(failure.Error(), text) }) {
				t.Errorf("%s: the manual does not name the cause of %v", class.phase, failure)
			}
		}
	}
}

// table returns the counts as Markdown.
func (l *requestLog) table() string {
	var table strings.Builder
	table.WriteString("| During | Renamed kinds: writes | Failed | Slowest (s) | Native kinds: writes | Failed | Slowest (s) |\n|---|--:|--:|--:|--:|--:|--:|\n")
	all := map[bool]requestCounts{}
	for _, phase := range []string{steadyPhase, burstPhase, rolloutPhase, restartPhase} {
		table.WriteString("| " + phase + " |")
		for _, renamed := range []bool{true, false} {
			counts, sum := l.counts[requestClass{phase, renamed}], all[renamed]
			fmt.Fprintf(&table, " %d | %d | %.1f |", counts.total, len(counts.failures), counts.slowest.Seconds())
			all[renamed] = requestCounts{sum.total + counts.total, max(sum.slowest, counts.slowest), slices.Concat(sum.failures, counts.failures)}
		}
		table.WriteString("\n")
	}
	table.WriteString("| All |")
	for _, sum := range []requestCounts{all[true], all[false]} {
		fmt.Fprintf(&table, " %d | %d (%.3f%%) | %.1f |", sum.total, len(sum.failures), 100*float64(len(sum.failures))/float64(sum.total), sum.slowest.Seconds())
	}
	return table.String() + "\n"
}

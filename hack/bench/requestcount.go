// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"net/http"
	"strconv"
	"strings"
)

// servedRequests returns how many requests for DaemonSets and Namespaces a party's API servers have handled themselves.
func (p *party) servedRequests(ctx context.Context) (total float64, _ error) {
	for _, process := range p.processes {
		if process.admin == nil {
			continue
		}
		metrics, err := process.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
		if err != nil {
			return 0, err
		}
		total += countRequests(string(metrics))
	}
	return total, nil
}

func countRequests(metrics string) (total float64) {
	for line := range strings.Lines(metrics) {
		series, value, _ := strings.Cut(strings.TrimSpace(line), "} ")
		has := func(label string) bool { return strings.Contains(series, ","+label) }
		if strings.HasPrefix(series, "apiserver_request_total{") && (has(`resource="daemonsets"`) || has(`resource="namespaces"`)) && !has(`verb="WATCH"`) {
			count, _ := strconv.ParseFloat(value, 64) // Prometheus writes a number
			total += count
		}
	}
	return total
}

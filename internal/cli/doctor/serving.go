// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	// slowDiscovery is the latency above which discovery is reported as slow. Many clients wait for the slowest API group.
	slowDiscovery = time.Second
	// discoverySamples is the number of requests per group. Only the fastest counts, so that one slow response causes no warning.
	discoverySamples = 3
	// maxClockSkew is the largest clock difference that is not reported.
	maxClockSkew = 5 * time.Second
)

func discovery(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, err := insp.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var slowest time.Duration
	for _, g := range groups {
		fastest := time.Duration(-1)
		for range discoverySamples {
			response, err := insp.Paths.Get(ctx, "/apis/"+g.servedAs.String())
			if err == nil {
				err = response.err()
			}
			if err != nil {
				return requestFailed(insp, g.servedAs.String(), err)
			}
			if took := response.Answered.Sub(response.Asked); fastest < 0 || took < fastest {
				fastest = took
			}
		}
		slowest = max(slowest, fastest)
	}
	finding := Finding{Status: OK, Message: "Pinnace serves discovery within " + formatLatency(slowest)}
	if slowest > slowDiscovery {
		finding.Status = Warning
		finding.Message = fmt.Sprintf("Pinnace takes %s to serve discovery, which delays kubectl and controllers", formatLatency(slowest))
		finding.Remedy = "check the CPU limit of its pods, and the network between them and kube-apiserver"
	}
	return []Finding{finding}, nil
}

// requestFailed returns the finding for a failed request to Pinnace. For a Forbidden error, the check is skipped instead.
func requestFailed(insp *inspection, what string, err error) ([]Finding, error) {
	if apierrors.IsForbidden(err) {
		return nil, err
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no response within %s", insp.Timeout)
	}
	return []Finding{{
		Status: Problem, Message: fmt.Sprintf("%s: %s", what, err),
		Remedy: "check Pinnace's log", Command: fmt.Sprintf("kubectl --namespace %s logs deployment/%s", insp.Service.Namespace, insp.Service.Name),
	}}, nil
}

// storage checks that Pinnace can reach etcd. Pinnace's health checks are not reachable through an APIService, so this check
// sends a list request with limit=1 instead. Pinnace serves such a list from etcd, not from the watch cache.
func storage(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, err := insp.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var slowest time.Duration
	stored := false
	for _, g := range groups {
		for _, r := range g.Resources {
			if !slices.Contains(r.Verbs, "list") {
				continue
			}
			response, err := insp.Paths.Get(ctx, fmt.Sprintf("/apis/%s/%s?limit=1", g.servedAs, r.Plural))
			if err == nil {
				err = response.err()
			}
			if apierrors.IsNotFound(err) && g.servedAs.Version != g.HubVersion(r) {
				continue // only its hub version is guaranteed to serve a kind
			}
			if err != nil {
				return requestFailed(insp, r.Plural+" cannot be listed", err)
			}
			if !r.Computed {
				stored, slowest = true, max(slowest, response.Answered.Sub(response.Asked))
			}
		}
	}
	if !stored {
		return []Finding{{Status: OK, Message: "Pinnace has no stored resource to list"}}, nil
	}
	return []Finding{{Status: OK, Message: "Pinnace reads from its etcd within " + formatLatency(slowest)}}, nil
}

func formatLatency(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", max(1, d.Milliseconds()))
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// clocks compares Pinnace's clock with kube-apiserver's. Clock skew affects certificate validity, Leases and object ages.
func clocks(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, err := insp.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	theirs, err := insp.Paths.Get(ctx, "/version")
	if err != nil {
		return nil, err
	}
	// Read Pinnace's clock from a proxied response. kube-apiserver forwards the Date header unchanged.
	ours, err := insp.Paths.Get(ctx, "/apis/"+groups[0].servedAs.String())
	if err != nil {
		return nil, err
	}
	if theirs.Date.IsZero() || ours.Date.IsZero() {
		return nil, errors.New("the responses have no Date header")
	}
	a, b := ours.clockOffset(), theirs.clockOffset()
	least, most := a.least-b.most, a.most-b.least
	var differ string
	switch {
	case least > maxClockSkew:
		differ = fmt.Sprintf("%s ahead of", least.Round(time.Second))
	case most < -maxClockSkew:
		differ = fmt.Sprintf("%s behind", -most.Round(time.Second))
	default:
		return []Finding{{Status: OK, Message: "the clocks of Pinnace and kube-apiserver agree"}}, nil
	}
	return []Finding{{
		Status: Warning, Message: "the clock of Pinnace is at least " + differ + " kube-apiserver's",
		Remedy: "synchronize the nodes' clocks with NTP",
	}}, nil
}

type span struct{ least, most time.Duration }

func (s span) middle() time.Duration { return (s.least + s.most) / 2 }

// clockOffset returns how far the server's clock is ahead of the local one. The result is a range, because the Date header is
// truncated to seconds and was written at some point between the request and the response.
func (r *Response) clockOffset() span {
	if r.Date.IsZero() {
		return span{}
	}
	return span{least: r.Date.Sub(r.Answered), most: r.Date.Add(time.Second).Sub(r.Asked)}
}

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

// discovery measures the latency of Pinnace's discovery endpoints.
func discovery(ctx context.Context, v *inspection) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var slowest time.Duration
	for _, g := range groups {
		fastest := time.Duration(-1)
		for range discoverySamples {
			response, err := v.Paths.Get(ctx, "/apis/"+g.as.String())
			if err == nil {
				err = response.err()
			}
			if err != nil {
				return requestFailed(v, g.as.String(), err)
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

// requestFailed returns the finding for a failed request to Pinnace. A Forbidden error skips the check instead.
func requestFailed(v *inspection, what string, err error) ([]Finding, error) {
	if apierrors.IsForbidden(err) {
		return nil, err
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no response within %s", v.Timeout)
	}
	return []Finding{{
		Status: Problem, Message: fmt.Sprintf("%s: %s", what, err),
		Remedy: "check Pinnace's log", Command: fmt.Sprintf("kubectl --namespace %s logs deployment/%s", v.Service.Namespace, v.Service.Name),
	}}, nil
}

// storage checks that Pinnace can reach etcd. Pinnace's health checks are not reachable through an APIService, so this sends a list
// with limit=1, which is read from etcd even if the watch cache has the object.
func storage(ctx context.Context, v *inspection) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var slowest time.Duration
	for _, g := range groups {
		for _, r := range g.Resources {
			if !slices.Contains(r.Verbs, "list") {
				continue
			}
			response, err := v.Paths.Get(ctx, fmt.Sprintf("/apis/%s/%s?limit=1", g.as, r.Plural))
			if err == nil {
				err = response.err()
			}
			if apierrors.IsNotFound(err) && g.as.Version != g.Version {
				continue // a version other than the group's hub version may omit a kind
			}
			if err != nil {
				return requestFailed(v, r.Plural+" cannot be listed", err)
			}
			slowest = max(slowest, response.Answered.Sub(response.Asked))
		}
	}
	return []Finding{{Status: OK, Message: "Pinnace reads from its etcd within " + formatLatency(slowest)}}, nil
}

// formatLatency formats a duration in whole milliseconds or tenths of a second.
func formatLatency(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", max(1, d.Milliseconds()))
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// clocks compares Pinnace's clock with kube-apiserver's. Clock skew affects certificate validity, Leases and object ages.
func clocks(ctx context.Context, v *inspection) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	theirs, err := v.Paths.Get(ctx, "/version")
	if err != nil {
		return nil, err
	}
	// kube-apiserver forwards Pinnace's Date header unchanged.
	ours, err := v.Paths.Get(ctx, "/apis/"+groups[0].as.String())
	if err != nil {
		return nil, err
	}
	if theirs.Date.IsZero() || ours.Date.IsZero() {
		return nil, errors.New("the responses have no Date header")
	}
	a, b := ours.clockOffset(), theirs.clockOffset()
	// The lower and upper bounds of the skew.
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

// span holds the lower and upper bounds of a clock offset.
type span struct{ least, most time.Duration }

func (s span) middle() time.Duration { return (s.least + s.most) / 2 }

// clockOffset returns how far the server's clock is ahead of the local one. The result is a range, because the Date header is
// truncated to seconds and was written at some point between the request and the response.
func (a *Response) clockOffset() span {
	if a.Date.IsZero() {
		return span{}
	}
	return span{least: a.Date.Sub(a.Answered), most: a.Date.Add(time.Second).Sub(a.Asked)}
}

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
	// slow is how long discovery may take: every kubectl and many controllers wait for the slowest group.
	slow = time.Second
	// samples are asked for, and the fastest counts: what is always slow matters, not what was slow once.
	samples = 3
	// apart is how far two clocks may differ without harm.
	apart = 5 * time.Second
)

// discovery looks how long Pinnace takes to say what it serves.
func discovery(ctx context.Context, v *visit) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var slowest time.Duration
	for _, g := range groups {
		fastest := time.Duration(-1)
		for range samples {
			answer, err := v.Paths.Get(ctx, "/apis/"+g.as.String())
			if err == nil {
				err = answer.err()
			}
			if err != nil {
				return silent(v, g.as.String(), err)
			}
			if took := answer.Answered.Sub(answer.Asked); fastest < 0 || took < fastest {
				fastest = took
			}
		}
		slowest = max(slowest, fastest)
	}
	finding := Finding{Status: OK, Message: "Pinnace serves discovery within " + brief(slowest)}
	if slowest > slow {
		finding.Status = Warning
		finding.Message = fmt.Sprintf("Pinnace takes %s to serve discovery, which delays kubectl and controllers", brief(slowest))
		finding.Remedy = "check the CPU limit of its pods, and the network between them and kube-apiserver"
	}
	return []Finding{finding}, nil
}

// silent is what there is to say of a path that Pinnace should have answered.
func silent(v *visit, what string, err error) ([]Finding, error) {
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

// storage looks whether Pinnace reaches its etcd: a list of one object is read from there, even where a cache has it. (Its health
// checks are not behind an APIService.)
func storage(ctx context.Context, v *visit) ([]Finding, error) {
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
			answer, err := v.Paths.Get(ctx, fmt.Sprintf("/apis/%s/%s?limit=1", g.as, r.Plural))
			if err == nil {
				err = answer.err()
			}
			if apierrors.IsNotFound(err) && g.as.Version != g.Version {
				continue // only the hub version must have every kind
			}
			if err != nil {
				return silent(v, r.Plural+" cannot be listed", err)
			}
			slowest = max(slowest, answer.Answered.Sub(answer.Asked))
		}
	}
	return []Finding{{Status: OK, Message: "Pinnace reads from its etcd within " + brief(slowest)}}, nil
}

// brief rounds to what matters.
func brief(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", max(1, d.Milliseconds()))
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// clocks compares that of Pinnace with kube-apiserver's: certificates, leases and the age of objects go by them.
func clocks(ctx context.Context, v *visit) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	theirs, err := v.Paths.Get(ctx, "/version")
	if err != nil {
		return nil, err
	}
	// kube-apiserver passes the Date of an answer on.
	ours, err := v.Paths.Get(ctx, "/apis/"+groups[0].as.String())
	if err != nil {
		return nil, err
	}
	if theirs.Date.IsZero() || ours.Date.IsZero() {
		return nil, errors.New("the responses have no Date header")
	}
	a, b := ours.ahead(), theirs.ahead()
	// What is certain of the difference.
	least, most := a.least-b.most, a.most-b.least
	var differ string
	switch {
	case least > apart:
		differ = fmt.Sprintf("%s ahead of", least.Round(time.Second))
	case most < -apart:
		differ = fmt.Sprintf("%s behind", -most.Round(time.Second))
	default:
		return []Finding{{Status: OK, Message: "the clocks of Pinnace and kube-apiserver agree"}}, nil
	}
	return []Finding{{
		Status: Warning, Message: "the clock of Pinnace is at least " + differ + " kube-apiserver's",
		Remedy: "synchronize the nodes' clocks with NTP",
	}}, nil
}

// span is a difference of which only the bounds are known.
type span struct{ least, most time.Duration }

func (s span) middle() time.Duration { return (s.least + s.most) / 2 }

// ahead is how far the clock of the server is ahead of ours: it wrote its time, without the fraction of a second, some time between
// the question and the answer.
func (a *Answer) ahead() span {
	if a.Date.IsZero() {
		return span{}
	}
	return span{least: a.Date.Sub(a.Answered), most: a.Date.Add(time.Second).Sub(a.Asked)}
}

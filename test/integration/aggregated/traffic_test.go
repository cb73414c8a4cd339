// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	utilrand "k8s.io/apimachinery/pkg/util/rand"

	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	trafficPeriod = 250 * time.Millisecond
	// steadyAttempts is the number of consecutive successes that show a recovery. It is enough to reach every etcd member.
	steadyAttempts = 12
)

// operation writes an object of a given name, and can then wait for an effect. It reports whether the write was acknowledged.
type operation func(ctx context.Context, name string) (written bool, _ error)

// traffic starts an operation at a fixed rate, without waiting for earlier ones.
type traffic struct {
	operation  operation
	collection string
	// stop cancels the attempts in flight, and waits for them.
	stop func()

	mu           sync.Mutex
	attempts     []*attempt
	acknowledged []string
}

type attempt struct {
	began, ended time.Time
	err          error
}

func startTraffic(t *testing.T, collection string, op operation) *traffic {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	load := &traffic{operation: op, collection: collection, stop: func() {
		cancel()
		running.Wait()
	}}
	t.Cleanup(load.stop)
	prefix := utilrand.String(5) + "-"
	running.Go(func() {
		for n := 0; sleep.For(ctx, trafficPeriod); n++ {
			running.Go(func() { load.attempt(ctx, fmt.Sprint(prefix, n)) })
		}
	})
	return load
}

func (load *traffic) attempt(ctx context.Context, name string) {
	a := &attempt{began: time.Now()}
	load.mu.Lock()
	load.attempts = append(load.attempts, a)
	load.mu.Unlock()
	written, err := load.operation(ctx, name)
	load.mu.Lock()
	defer load.mu.Unlock()
	if written {
		load.acknowledged = append(load.acknowledged, name)
	}
	a.ended = time.Now()
	if ctx.Err() == nil {
		a.err = err
	}
}

func (load *traffic) since(start time.Time) (out []attempt) {
	load.mu.Lock()
	defer load.mu.Unlock()
	for _, a := range load.attempts {
		if a.began.After(start) {
			out = append(out, *a)
		}
	}
	return out
}

// awaitSteady waits for consecutive successes among the attempts that begin from now on.
func (load *traffic) awaitSteady(t *testing.T) {
	t.Helper()
	start := time.Now()
	require.Poll(t, func() string {
		problem, successes := "requests get no response", 0
		for _, a := range load.since(start) {
			successes++
			if a.err != nil {
				problem = "requests keep failing: " + a.err.Error()
			}
			if a.err != nil || a.ended.IsZero() {
				successes = 0
			}
			if successes == steadyAttempts {
				return ""
			}
		}
		return problem
	})
}

// inFlightBefore returns the most attempts that overlapped in the steady traffic before a fault. That is one, unless the machine is
// so slow that an attempt outlasts trafficPeriod.
func (load *traffic) inFlightBefore(fault time.Time) int {
	steady := slices.DeleteFunc(load.since(time.Time{}), func(a attempt) bool { return a.err != nil || a.ended.IsZero() || a.ended.After(fault) })
	steady = steady[max(len(steady)-steadyAttempts, 0):]
	most := 1
	for _, a := range steady {
		inFlight := 0
		for _, other := range steady {
			if !other.began.After(a.began) && other.ended.After(a.began) {
				inFlight++
			}
		}
		most = max(most, inFlight)
	}
	return most
}

// interruption is the effect of a fault on the traffic.
type interruption struct {
	// took is the time after which every attempt succeeded within a second.
	took   time.Duration
	errors []error
}

// interruptionSince must be called after stop.
func (load *traffic) interruptionSince(fault time.Time) (out interruption) {
	for _, a := range load.since(fault) {
		if a.err != nil {
			out.errors = append(out.errors, a.err)
		}
		if a.err != nil || a.ended.Sub(a.began) > time.Second {
			out.took = a.began.Add(trafficPeriod).Sub(fault)
		}
	}
	return out
}

// lost returns the acknowledged writes that a list lacks. It must be called after stop.
func (load *traffic) lost(list reply) []string {
	return slices.DeleteFunc(slices.Clone(load.acknowledged), func(name string) bool { return hasLine(string(list.raw), `"name":"`+name+`"`) })
}

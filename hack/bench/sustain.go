// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// stretch is a time during which requests come at a rate a second.
type stretch struct {
	rate   float64
	length time.Duration
}

// outcome is how the requests of a stretch went.
type outcome struct {
	// took has all of them. One that failed counts as if it had taken all of patience, whatever the reason: a server gains nothing by
	// turning requests away.
	took   []time.Duration
	failed int
	// reason is why the first one failed.
	reason error
}

// patience is how long a request may take, from the moment at which it is due.
const patience = 10 * time.Second

// crowd are clients that send requests in turn.
type crowd []*client

// slotsEach is how many requests of a client are under way at most. Servers take 100 on a connection; for more, Go's client opens
// others, and a server that has too much to do already would get hundreds of handshakes.
const slotsEach = 80

// sustain sends requests at a fixed rate, as openLoop does, one stretch after the other without a pause, and goes on when some fail.
func (c crowd) sustain(ctx context.Context, number func(i int) request, stretches ...stretch) []outcome {
	outcomes, slots := make([]outcome, len(stretches)), make([]chan struct{}, len(c))
	for i := range slots {
		slots[i] = make(chan struct{}, slotsEach)
	}
	var (
		lock    sync.Mutex
		running sync.WaitGroup
		sent    int
	)
	begins := time.Now()
	for i, s := range stretches {
		for k := range int(s.rate * s.length.Seconds()) {
			due := begins.Add(time.Duration(float64(k) / s.rate * float64(time.Second)))
			time.Sleep(time.Until(due))
			if ctx.Err() != nil {
				break
			}
			r, from, slot := number(sent), c[sent%len(c)], slots[sent%len(c)]
			sent++
			running.Go(func() {
				slot <- struct{}{}
				took, err := from.doBy(ctx, r, due)
				<-slot
				lock.Lock()
				defer lock.Unlock()
				outcomes[i].add(took, err)
			})
		}
		begins = begins.Add(s.length)
	}
	running.Wait()
	return outcomes
}

// doBy sends a request that was due at a time, and returns how long it has taken since then. One that takes too long isn't broken off:
// the server would go on with it.
func (c *client) doBy(ctx context.Context, r request, due time.Time) (time.Duration, error) {
	err := c.do(ctx, r)
	took := time.Since(due)
	if err == nil && took > patience {
		err = fmt.Errorf("%s %s took %v", r.method, r.path, took)
	}
	return took, err
}

// outcomes records how many requests have failed, and tells why.
func (s *session) outcomes(all ...outcome) {
	failed := 0
	for _, o := range all {
		failed += o.failed
		if o.failed > 0 {
			s.log("%d of %d requests failed; first error: %v", o.failed, len(o.took), o.reason)
		}
	}
	s.record(failures, float64(failed))
}

func (o *outcome) add(took time.Duration, err error) {
	if err != nil {
		took = max(took, patience)
		o.failed++
		if o.reason == nil {
			o.reason = err
		}
	}
	o.took = append(o.took, took)
}

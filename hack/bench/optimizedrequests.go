// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// requestTrial returns the trial of one of the operations.
func requestTrial(of subject, verb string, shows ...string) trial {
	all := operations()
	op := all[slices.IndexFunc(all, func(op *operation) bool { return op.subject == of && op.verb == verb })]
	return trial{name: op.name(), op: op, server: pinnace, shows: shows}
}

// measureOperation is like runRounds, for one request and two contenders. Both run at once, and take turns in short blocks.
func (r *run) measureOperation(ctx context.Context, op *operation) (*result, error) {
	background, err := newBackgroundLoad()
	if err != nil {
		return nil, err
	}
	out := &result{samples: map[point]map[string][]float64{}}
	for ; out.rounds < r.rounds; out.rounds++ {
		r.log("round %d of %d: %s", out.rounds+1, r.rounds, op.name())
		measured, err := r.measureTogether(ctx, op)
		if err != nil {
			return nil, err
		}
		out.add(measured)
	}
	out.backgroundCores, err = background.averageCores()
	return out, err
}

func (r *run) measureTogether(ctx context.Context, op *operation) (_ map[string]measurement, err error) {
	var both pair
	for i, c := range r.contenders {
		dir := filepath.Join(r.dir, fileName(c.name))
		if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
			return nil, err
		}
		if both[i], err = startStandalone(ctx, c, dir); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, both[i].stop(ctx)) }()
	}
	var memory [2]float64
	row, err := both.compare(ctx, op, op.blocks, func(send func() error) (err error) {
		means, err := meanMemory(send, processIDs(both[0].processes), processIDs(both[1].processes))
		copy(memory[:], means)
		return err
	})
	measured := map[string]measurement{}
	for i, c := range r.contenders {
		measured[c.name] = measurement{points: map[point]float64{{op.name(), cpuPerRequest}: row.costs[i].total * 1e3, {op.name(), anonymousMiB}: memory[i]}}
	}
	return measured, err
}

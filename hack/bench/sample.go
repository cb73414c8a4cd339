// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const sampleCommand = "make bench-sample"

// sampleRun compares k8s.io/sample-apiserver with a generated server for the same API.
type sampleRun struct {
	rounds, profileSeconds int
	log                    func(format string, args ...any)
}

func compareWithSample(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench sample", flag.ExitOnError)
	r := sampleRun{log: logSince(time.Now())}
	set.IntVar(&r.rounds, "rounds", 5, "number of times each request is measured")
	set.IntVar(&r.profileSeconds, "profile", 0, "after the rounds, write CPU profiles of this many seconds to bin/sample-*.pprof")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if r.rounds < 1 {
		return errors.New("--rounds must be greater than 0")
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	environment.rounds = r.rounds
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	cluster := &wardleCluster{hostCluster: newHostCluster(assets, dir)}
	defer func() { err = errors.Join(err, cluster.stop(context.WithoutCancel(ctx)), remove()) }()
	r.log("starting the cluster and both servers")
	if err := cluster.start(ctx); err != nil {
		return err
	}
	if err := r.runRounds(ctx, cluster.sample, cluster.pinnace); err != nil {
		return err
	}
	if err := environment.publishWithTargets(sampleCommand, sampleRows(cluster.sample, cluster.pinnace), "", *document); err != nil {
		return err
	}
	if r.profileSeconds <= 0 {
		return nil
	}
	return errors.Join(r.profile(ctx, cluster.sample), r.profile(ctx, cluster.pinnace))
}

func (r sampleRun) runRounds(ctx context.Context, servers ...*wardleServer) error {
	r.log("warming up")
	for _, s := range servers {
		if err := s.warmUp(ctx); err != nil {
			return fmt.Errorf("%s: %w", s.program, err)
		}
	}
	for round := range r.rounds {
		for turn := range servers {
			s := servers[(round+turn)%len(servers)]
			r.log("round %d of %d: %s", round+1, r.rounds, s.program)
			if err := s.runRound(ctx); err != nil {
				return fmt.Errorf("%s: %w", s.program, err)
			}
		}
	}
	return nil
}

// profile records lists first, because the creates add objects.
func (r sampleRun) profile(ctx context.Context, s *wardleServer) error {
	profile := func(name string, workers int, requests func() []request) error {
		end := time.Now().Add(time.Duration(r.profileSeconds) * time.Second)
		return writeProfileDuring(ctx, "bin/sample-"+name+"-"+s.service+".pprof", s.direct, func() (err error) {
			for err == nil && time.Now().Before(end) {
				err = s.user.closedLoop(ctx, workers, requests())
			}
			return err
		})
	}
	return errors.Join(
		profile("list-"+newerWardle, 1, func() []request { return s.lists(newerWardle) }),
		profile("list-"+olderWardle, 1, func() []request { return s.lists(olderWardle) }),
		profile("create", concurrentClients, func() []request { return s.newRequests(flundersPerRound)[rowCreateFlunder] }))
}

func sampleRows(sample, pinnace *wardleServer) [][]string {
	targets := map[string]float64{rowCreateFlunder: 0.8, rowListNewer: 0.6, rowListOlder: 0.6}
	rows := [][]string{{"Measurement", "sample-apiserver", "Pinnace", "Ratio", "Target"}, nil}
	for _, row := range flunderRows() {
		var ratios []float64
		for round, cost := range pinnace.samples[row] {
			ratios = append(ratios, cost.total/sample.samples[row][round].total)
		}
		rows = append(rows, []string{row + " (ms)", medianTotal(sample.samples[row]), medianTotal(pinnace.samples[row]),
			medianAndRange(ratios, 1), targetCell(median(ratios), targets[row])})
	}
	inMiB := func(name string, sample, pinnace float64) []string {
		return []string{name + " (MiB)", digits(sample / (1 << 20)), digits(pinnace / (1 << 20)), digits(pinnace / sample), ""}
	}
	return append(rows,
		inMiB("Memory at the start", sample.idleMemory, pinnace.idleMemory),
		inMiB("Memory after a round", median(sample.memory), median(pinnace.memory)),
		inMiB("Binary", sample.binarySize, pinnace.binarySize))
}

func medianTotal(costs []requestCost) string {
	var totals []float64
	for _, cost := range costs {
		totals = append(totals, cost.total)
	}
	return digits(median(totals))
}

func fileSize(path string) (float64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, fmt.Errorf("%w; run %q", err, sampleCommand)
	}
	return float64(info.Size()), nil
}

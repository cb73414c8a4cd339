// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/sync/errgroup"
)

const (
	fleetCommand = "make bench-fleet"
	day          = 24 * time.Hour
	// renewalsPerDay is for a 24-hour certificate, which is due after 14.4 to 16 hours.
	renewalsPerDay = 24 / 15.2
	// renewalSample is the number of machines whose renewal is measured.
	renewalSample = 300
	// largeFleet is the size to which the report extrapolates.
	largeFleet = 100_000
)

// fleetCosts is what one server spends on a fleet.
type fleetCosts struct {
	name     string
	machines int
	// renewal is the server's CPU time for one renewal. idle and requests are for the rest of one machine's day.
	renewal, idle time.Duration
	requests      float64
	// memory and bytesPerRecord are in bytes.
	memory, bytesPerRecord float64
}

func (c fleetCosts) row() []string {
	perDay := c.idle + time.Duration(renewalsPerDay*float64(c.renewal))
	milliseconds := func(d time.Duration) string { return digits(d.Seconds() * 1000) }
	return []string{
		c.name, humanize.Comma(int64(c.machines)), digits(c.requests), milliseconds(c.renewal), milliseconds(perDay),
		fmt.Sprintf("%.3f", perDay.Seconds()*largeFleet/day.Seconds()), digits(c.memory / (1 << 20)),
		digits(c.bytesPerRecord * renewalsPerDay / 1024),
	}
}

// measureFleet measures what it costs a server to keep machines renewed.
func measureFleet(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench fleet", flag.ExitOnError)
	sizes := set.String("machines", "1000,10000", "sizes of the fleets")
	window := set.Duration("window", 20*time.Second, "how long an idle fleet is measured")
	withCurrent := set.Bool("current", true, "measure bin/pinnace")
	withStepCA := set.Bool("step-ca", true, "also measure step-ca")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	var measures []fleetMeasure
	if *withCurrent {
		measures = append(measures, pinnaceFleet{*window}.measure)
	}
	if *withStepCA {
		stepProgram, err := buildStepCA(ctx)
		if err != nil {
			return err
		}
		measures = append(measures, stepFleet(stepProgram))
	}
	rows := [][]string{{
		"Server", "Machines", "Idle requests per machine and day", "CPU per renewal (ms)", "CPU per machine and day (ms)",
		"Cores for 100,000", "Memory (MiB)", "Database per machine and day (KiB)",
	}, nil}
	for _, measure := range measures {
		for size := range strings.SplitSeq(*sizes, ",") {
			costs, err := measure.run(ctx, size)
			if err != nil {
				return err
			}
			rows = append(rows, costs.row())
			fmt.Fprintln(os.Stderr, strings.Join(costs.row(), " | "))
		}
	}
	return environment.publish(fleetCommand, markdown(rows), *document)
}

type fleetMeasure func(ctx context.Context, dir string, machines int) (fleetCosts, error)

func (measure fleetMeasure) run(ctx context.Context, size string) (_ fleetCosts, err error) {
	machines, err := strconv.Atoi(size)
	if err != nil || machines < renewalSample {
		return fleetCosts{}, fmt.Errorf("--machines must be at least %d, not %q", renewalSample, size)
	}
	dir, remove, err := dataDir()
	if err != nil {
		return fleetCosts{}, err
	}
	defer func() { err = errors.Join(err, remove()) }()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	return measure(ctx, filepath.Join(dir, "server"), machines)
}

// cpuDuring returns the CPU time that a server uses while work runs.
func cpuDuring(s *server, work func() error) (time.Duration, error) {
	before, err := cpuTime(s.processes)
	if err == nil {
		err = work()
	}
	after, afterErr := cpuTime(s.processes)
	return after - before, errors.Join(err, afterErr)
}

// forEach calls do for the numbers below n, eight at a time.
func forEach(n int, do func(i int) error) error {
	var group errgroup.Group
	group.SetLimit(8)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	return group.Wait()
}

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
	"regexp"
	"slices"
	"time"
)

const optimizationsCommand = "make bench-optimizations"

// optimizations returns the optimizations that ADR 0018 applies to.
func optimizations() []optimization {
	return []optimization{
		{"List cache", "internal/apiserver/endpoints/installer.go",
			"i.codecs = listcache.New(i.scheme.Requests, cacheableObjects(apis), gctuner.CacheSize(listcache.DefaultSize))",
			"i.codecs = listcache.New(i.scheme.Requests, nil, 0)"},
		{"Watch handler", "pkg/server/handlerchain.go", "handler = watchhandler.WithRoutes(handler, c.watches)", ""},
		{"Shared watches", "internal/apiserver/storage/decorator.go", "return wrapWithResource(decorate, sharedwatch.NewStorage)", "return decorate"},
		{"Non-validating type converter", "internal/apiserver/fieldmanager/typeconverter.go",
			"return sizeLimitedConverter{fast, costs}, nil", "return sizeLimitedConverter{converter, costs}, nil"},
		{"Faster progress requests", "internal/etcd/watchprogress/watchprogress.go", "config.Clock = progressClock{}", ""},
		{"Interning", "pkg/etcd/storage.go", "codec, decoder = f.pool.Wrap(codec, decoder)", ""},
		{"Derived page counts", "internal/etcd/inprocess/count.go",
			"s.gate.counts.Add(listID{string(r.RangeEnd), readRevision(r, response)}, keyCount{r.Key, response.Count})", ""},
		{"Write coalescing", "internal/apiserver/serving/bufferedconn/listener.go", "return l.wrap(raw), nil", "return raw, nil"},
		{"In-process requests", "pkg/server/handlerchain.go", "c.attachLoopback(handler, config)", ""},
		{"GC tuner", "cmd/pinnace/app/serve.go", "gctuner.Start()", ""},
	}
}

// trial is a workload, and the names of the optimizations that it is meant to show.
type trial struct {
	workload
	shows []string
	// server returns the contender that runs a program.
	server func(name, program string) contender
}

// trials returns the workloads. Some start from copies of the objects in the seed directory.
func trials(seed string, nodes *nodeRequests) []trial {
	issuing := func(name, program string) contender { return issuingPinnace(name, program, viaCSR) }
	filled := func(n int, prefixes ...string) func(name, program string) contender {
		return func(name, program string) contender { return prefilled(issuing(name, program), seed, n, prefixes...) }
	}
	whenIdle := func(ctx context.Context, s *session) error {
		if err := s.awaitIdle(ctx); err != nil {
			return err
		}
		return issueThroughCSRs(nodes)(ctx, s)
	}
	consistentLists := func(ctx context.Context, s *session) error {
		return s.wholeCost(func() error { return listDuringWrites(ctx, s) })
	}
	return []trial{
		{workload{name: "30 informers start, protobuf", run: informersStart(protobufType)}, []string{"List cache"}, pinnace},
		{workload{name: "30 informers start, JSON", run: informersStart(jsonType)}, []string{"List cache"}, pinnace},
		{workload{name: "2,000 informers of one CSR each", run: informersWait}, []string{"Watch handler"}, pinnace},
		{workload{name: "200 informers follow changes", run: informersFollow}, []string{"Shared watches", "Write coalescing"}, pinnace},
		{workload{name: "Controllers write DaemonSets", run: controllersWrite}, []string{"Non-validating type converter", "GC tuner"}, pinnace},
		{workload{name: "Lists while others write", run: consistentLists}, []string{"Faster progress requests"}, pinnace},
		{workload{name: "Issuing through CSRs", run: issueThroughCSRs(nodes)}, []string{"In-process requests"}, issuing},
		{workload{name: "Issuing beside 30,000 CSRs", run: whenIdle}, []string{"Interning"}, filled(30_000, csrKeys, recordKeys)},
		{workload{name: "Listing 200,000 records", run: listRecords}, []string{"Derived page counts"}, filled(200_000, recordKeys)},
	}
}

// allOptimizations is the name of the server that has every optimization.
const allOptimizations = "All optimizations"

// measureOptimizations measures each optimization in paired runs, with and without it.
func measureOptimizations(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench optimizations", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each server is measured")
	pattern := set.String("only", "", "measure the optimizations whose names match this regular expression")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	only, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	selected := slices.DeleteFunc(optimizations(), func(o optimization) bool { return !only.MatchString(o.name) })
	switch {
	case len(selected) == 0:
		return fmt.Errorf("--only: no optimization matches %q", *pattern)
	case *rounds < 1:
		return errors.New("--rounds must be greater than 0")
	case *document != "" && (*pattern != "" || *rounds < 3):
		return errors.New("--write needs at least 3 rounds, and cannot be combined with --only")
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	r := run{rounds: *rounds, share: 1, limit: time.Hour, allowNoisy: true, dir: dir, probe: probeDisk, log: logSince(time.Now())}
	// A fixed path lets Go reuse the packages that it compiled for the last run.
	programs := filepath.Join(filepath.Dir(dir), "switchable")
	if err := errors.Join(os.RemoveAll(programs), os.Mkdir(programs, 0o755)); err != nil {
		return err
	}
	r.log("building a server whose optimizations can be turned off")
	server, err := buildSwitchable(ctx, programs, optimizations())
	if err != nil {
		return err
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	table, err := r.measureTrials(ctx, server, selected)
	if err != nil {
		return err
	}
	environment.rounds = *rounds
	return environment.publish(optimizationsCommand, table, *document)
}

// measureTrials returns a Markdown table with a row for each optimization and workload.
func (r *run) measureTrials(ctx context.Context, server string, selected []optimization) (string, error) {
	seed := filepath.Join(r.dir, "seed")
	nodes := new(nodeRequests)
	if err := issueSeed(ctx, issuingPinnace("", server, viaCSR), seed, nodes); err != nil {
		return "", err
	}
	rows := [][]string{{"Optimization", "Workload", "CPU time saved (%)", "Memory saved (%)"}, nil}
	warning := ""
	for _, t := range trials(seed, nodes) {
		r.parts = [][]workload{{t.workload}}
		r.contenders = []contender{t.server(allOptimizations, server)}
		for _, o := range selected {
			if slices.Contains(t.shows, o.name) {
				r.contenders = append(r.contenders, t.server(o.name, o.program(filepath.Dir(server))))
			}
		}
		if len(r.contenders) == 1 {
			continue
		}
		out, err := r.runRounds(ctx)
		if err != nil {
			return "", err
		}
		if out.rounds < r.rounds {
			return "", fmt.Errorf("%s: only %d rounds completed: %v", t.name, out.rounds, out.notes)
		}
		if out.backgroundCores > maxBackgroundCores {
			warning = "\n**Low confidence: the machine was busy.**\n"
		}
		fmt.Println(out.table(r.contenders, r.workloads()))
		for _, c := range r.contenders[1:] {
			rows = append(rows, []string{c.name, t.name,
				saving(out.samples[point{t.name, cpuPerRequest}], c.name), saving(out.samples[point{t.name, anonymousMiB}], c.name)})
		}
	}
	return markdown(rows) + warning, nil
}

// saving formats the percentage that an optimization saves, as the median and range of the rounds.
func saving(samples map[string][]float64, name string) string {
	var percent []float64
	for round, without := range samples[name] {
		percent = append(percent, 100*(1-samples[allOptimizations][round]/without))
	}
	return fmt.Sprintf("%.0f (%.0f to %.0f)", median(percent), slices.Min(percent), slices.Max(percent))
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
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
			"i.codecs = listcache.New(i.scheme.Requests, cacheableObjects(apis), memory.CacheSize(listcache.DefaultSize))",
			"i.codecs = listcache.Codecs{NegotiatedSerializer: i.scheme.Requests}"},
		{"Shared watches", "internal/apiserver/storage/decorator.go", "return sharedwatch.NewStorage(s, args.Config.GroupResource, args.New)", "return s"},
		{"Non-validating type converter", "internal/apiserver/fieldmanager/unvalidated/converter.go",
			"return typed.AsTypedUnvalidated(content, empty.Schema(), empty.TypeRef()), nil", "return typed.AsTyped(content, empty.Schema(), empty.TypeRef(), options...)"},
		{"Comparing only changes", "internal/apiserver/fieldmanager/unvalidated/converter.go", "content = changes.Only(content, object)", ""},
		{"One YAML parse", "internal/apiserver/fieldmanager/apply/endpoint.go", `query.Set("fieldValidation", metav1.FieldValidationIgnore)`, ""},
		{"No needless pruning", "internal/apiserver/fieldmanager/apply/storage.go", "r.hideKeptFields(document.ObjectMeta(stored))", ""},
		{"Interning", "internal/etcd/storage.go", "codec, decoder = f.pool.Wrap(codec, decoder)", ""},
		{"Cached gets", "internal/etcd/cacher.go", "consistent = cachedGets{consistent, watchCache, args.New}", ""},
		{"Cached responses", "internal/apiserver/endpoints/installer.go", "i.codecs.CacheObjects()", ""},
		{"Derived page counts", "internal/etcd/inprocess/count.go",
			"s.gate.counts.Add(listID{string(r.RangeEnd), readRevision(r, response)}, keyCount{r.Key, response.Count})", ""},
		{"Direct records", "internal/pki/privateca/endpoints.go", "s.csrRecords.direct = &issuances", ""},
		{"In-process requests", "internal/server/handlerchain.go", "c.attachLoopback(handler, config)", ""},
	}
}

// trial is a workload, and the names of the optimizations that it is meant to show.
type trial struct {
	name string
	// Either run or op is set.
	run func(context.Context, *session) error
	op  *operation
	// server returns the contender that runs a program.
	server func(name, program string) contender
	shows  []string
}

// selected returns the trial's optimizations whose rows match a pattern.
func (t trial) selected(only *regexp.Regexp) []optimization {
	return slices.DeleteFunc(optimizations(), func(o optimization) bool {
		return !slices.Contains(t.shows, o.name) || !only.MatchString(o.name+": "+t.name)
	})
}

// seeds holds the data directories whose objects some workloads copy.
type seeds struct{ issued, pending string }

func writeSeeds(ctx context.Context, dir, server string, nodes *nodeRequests) (seeds, error) {
	written := seeds{issued: filepath.Join(dir, "issued"), pending: filepath.Join(dir, "pending")}
	c := issuingPinnace("", server, viaCSR)
	if err := issueSeed(ctx, c, written.issued, nodes); err != nil {
		return seeds{}, err
	}
	return written, writeSeed(ctx, c, written.pending, func(s *session) error { return s.fill(ctx, existingCSRs(), seedCount) })
}

func trials(from seeds, nodes *nodeRequests) []trial {
	issuing := func(name, program string) contender { return issuingPinnace(name, program, viaCSR) }
	filled := func(seed string, n int, prefixes ...string) func(name, program string) contender {
		return func(name, program string) contender { return prefilled(issuing(name, program), seed, n, prefixes...) }
	}
	issueWhenIdle := func(ctx context.Context, s *session) error {
		if err := s.awaitIdle(ctx); err != nil {
			return err
		}
		return issueThroughCSRs(nodes, 16)(ctx, s)
	}
	return []trial{
		requestTrial(realistic, "status, protobuf", "Non-validating type converter", "Comparing only changes", "Interning"),
		requestTrial(realistic, "apply, new", "One YAML parse"),
		requestTrial(realistic, "apply, new image", "One YAML parse", "No needless pruning"),
		requestTrial(realistic, "get, protobuf", "Cached gets"),
		requestTrial(realistic, "get, JSON", "Cached responses"),
		requestTrial(csr, "store its certificate", "Direct records"),
		{name: "30 informers start, protobuf", run: informersStart(protobufType), server: pinnace, shows: []string{"List cache"}},
		{name: "30 informers start, JSON", run: informersStart(jsonType), server: pinnace, shows: []string{"List cache"}},
		{name: "Clients poll, protobuf", run: clientsPoll, server: pinnace, shows: []string{"List cache"}},
		{name: "200 informers follow changes", run: informersFollow, server: pinnace, shows: []string{"List cache", "Shared watches"}},
		{name: "Issuing to 16 clients", run: issueThroughCSRs(nodes, 16), server: issuing, shows: []string{"In-process requests"}},
		{name: "Issuing to 256 clients", run: issueThroughCSRs(nodes, 256), server: issuing, shows: []string{"In-process requests"}},
		{name: "Issuing beside 30,000 issued CSRs", run: issueWhenIdle, server: filled(from.issued, 30_000, csrKeys, recordKeys), shows: []string{"Interning"}},
		{name: "Issuing beside 30,000 pending CSRs", run: issueWhenIdle, server: filled(from.pending, 30_000, csrKeys), shows: []string{"Interning"}},
		{name: "Listing 200,000 records", run: listRecords, server: filled(from.issued, 200_000, recordKeys), shows: []string{"Derived page counts"}},
	}
}

// allOptimizations is the name of the server that has every optimization.
const allOptimizations = "All optimizations"

// measureOptimizations measures each optimization in paired runs, with and without it.
func measureOptimizations(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench optimizations", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each server is measured")
	pattern := set.String("only", "", "measure the rows whose 'optimization: workload' matches this regular expression")
	document := set.String("write", "", "replace the generated results in this Markdown file; needs all rows and 3 rounds")
	_ = set.Parse(args) // exits on error
	only, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	switch {
	case !slices.ContainsFunc(trials(seeds{}, nil), func(t trial) bool { return len(t.selected(only)) > 0 }):
		return fmt.Errorf("--only: no row matches %q; the rows are those of docs/development/optimizations.md", *pattern)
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
	table, err := r.measureTrials(ctx, server, only)
	if err != nil {
		return err
	}
	environment.rounds = *rounds
	return environment.publish(optimizationsCommand, table, *document)
}

// measureTrials returns a Markdown table with a row for each optimization and workload.
func (r *run) measureTrials(ctx context.Context, server string, only *regexp.Regexp) (string, error) {
	nodes := new(nodeRequests)
	from, err := writeSeeds(ctx, r.dir, server, nodes)
	if err != nil {
		return "", err
	}
	rows := [][]string{{"Optimization", "Workload", "CPU time saved (%)", "Memory saved (%)"}, nil}
	warning := ""
	for _, t := range trials(from, nodes) {
		for _, o := range t.selected(only) {
			r.contenders = []contender{t.server(allOptimizations, server), t.server(o.name, o.program(filepath.Dir(server)))}
			out, err := r.measureTrial(ctx, t)
			if err != nil {
				return "", err
			}
			if out.backgroundCores > maxBackgroundCores {
				warning = "\n**Low confidence: the machine was busy.**\n"
			}
			fmt.Println(out.table(r.contenders, r.workloads()))
			rows = append(rows, []string{o.name, t.name,
				saving(out.samples[point{t.name, cpuPerRequest}], o.name), saving(out.samples[point{t.name, anonymousMiB}], o.name)})
		}
	}
	return markdown(rows) + warning, nil
}

func (r *run) measureTrial(ctx context.Context, t trial) (*result, error) {
	r.parts = [][]workload{{{name: t.name, run: t.run}}}
	if t.op != nil {
		return r.measureOperation(ctx, t.op)
	}
	out, err := r.runRounds(ctx)
	if err == nil && out.rounds < r.rounds {
		err = fmt.Errorf("%s: only %d rounds completed: %v", t.name, out.rounds, out.notes)
	}
	return out, err
}

// saving formats the percentage that an optimization saves, as the median and range of the rounds.
func saving(samples map[string][]float64, name string) string {
	var percent []float64
	for round, without := range samples[name] {
		percent = append(percent, 100*(1-samples[allOptimizations][round]/without))
	}
	// A float would print a small cost as "-0".
	whole := func(value float64) int { return int(math.Round(value)) }
	return fmt.Sprintf("%d (%d to %d)", whole(median(percent)), whole(slices.Min(percent)), whole(slices.Max(percent)))
}

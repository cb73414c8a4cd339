// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command parity sends the same scripted requests to kube-apiserver and Pinnace, and compares the responses.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/parity"
	"github.com/pinnace-io/pinnace/internal/testing/parity/fuzz"
	"github.com/pinnace-io/pinnace/internal/testing/parity/servers"
	"github.com/pinnace-io/pinnace/internal/version"
)

const testdata = "internal/testing/parity/testdata"

// The values of --mode for aggregated mode.
const (
	takeover = "takeover"
	renamed  = "renamed"
)

type flags struct {
	only, mode              string
	check, record, recorded bool
	workers                 int
	pace                    time.Duration
	diffs                   string
	fuzz                    time.Duration
	seed                    uint64
}

func main() {
	var f flags
	flag.StringVar(&f.only, "only", "", "run only the scenarios that match this pattern, such as 'csr/create/*', and print their differences")
	flag.StringVar(&f.mode, "mode", "", "run Pinnace in aggregated mode: '"+takeover+"' of certificates.k8s.io/v1, or '"+renamed+"' groups; "+
		"implies --recorded")
	flag.BoolVar(&f.check, "check", false, "validate the corpus without starting a server")
	flag.BoolVar(&f.record, "record", false, "run against kube-apiserver only and write its responses to "+testdata+"/recorded")
	flag.BoolVar(&f.recorded, "recorded", false, "use recorded kube-apiserver responses")
	flag.IntVar(&f.workers, "workers", 6, "number of scenarios to run concurrently")
	flag.DurationVar(&f.pace, "pace", 0, "delay before each request; 1100ms with many workers exposes time-dependent responses")
	flag.StringVar(&f.diffs, "diffs", "bin/parity", "output directory for differences")
	flag.DurationVar(&f.fuzz, "fuzz", 0, "send random pod templates for this duration instead of running the corpus")
	flag.Uint64Var(&f.seed, "seed", 0, "random seed for --fuzz; 0 derives one from the clock and prints it")
	flag.Parse()
	// The in-process servers would log an error for each of the many invalid requests.
	klog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // main creates the root context
	defer stop()
	if err := run(ctx, f); err != nil {
		fmt.Fprintln(os.Stderr, "parity:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, f flags) (err error) {
	if !slices.Contains([]string{"", takeover, renamed}, f.mode) {
		return fmt.Errorf("--mode must be %s or %s, not %q", takeover, renamed, f.mode)
	}
	since := time.Now()
	corpus, err := parity.Load(os.DirFS(testdata))
	if err != nil && f.only == "" {
		return err
	}
	if err != nil {
		fmt.Println("the corpus has errors, possibly outside the selected scenarios:", err)
	}
	corpus.Mode = f.mode
	corpus.Pace = f.pace
	scenarios, exchanges, err := selectScenarios(corpus, f)
	if err != nil {
		return err
	}
	fmt.Printf("%d scenarios, %d exchanges\n", len(scenarios), exchanges)
	if f.check {
		return nil
	}
	r := &parity.Run{Corpus: corpus, Scenarios: scenarios, Workers: f.workers, Recordings: filepath.Join(testdata, "recorded"), Progress: progress}
	if err := start(f, r); err != nil {
		return err
	}
	defer func() {
		for _, s := range []parity.Servers{r.Theirs, r.Ours} {
			if s != nil {
				err = errors.Join(err, s.Stop(context.WithoutCancel(ctx)))
			}
		}
	}()
	if f.fuzz > 0 {
		return findDifferences(ctx, f, r)
	}
	results, err := r.Play(ctx)
	if err != nil {
		return err
	}
	if f.record {
		return record(r.Recordings, results)
	}
	return report(f, corpus, results, since)
}

// selectScenarios returns the scenarios to run and their total number of request-response exchanges.
func selectScenarios(corpus *parity.Corpus, f flags) ([]*parity.Scenario, int, error) {
	scenarios, err := corpus.Select(f.only)
	if err != nil {
		return nil, 0, fmt.Errorf("--only: %w", err)
	}
	var out []*parity.Scenario
	exchanges := 0
	for _, s := range scenarios {
		if f.mode == renamed && s.NeedsKubectl() {
			continue // kubectl would resolve "ds" to the host cluster's DaemonSets
		}
		if f.mode != "" && (s.Profile == parity.CustomResourcesProfile || s.Profile == parity.AllKindsProfile) {
			continue // the host cluster serves these kinds
		}
		out = append(out, s)
		exchanges += corpus.Count(s)
	}
	if len(out) == 0 {
		return nil, 0, fmt.Errorf("--only: %q selects only scenarios that are skipped with --mode=%s", f.only, f.mode)
	}
	return out, exchanges, nil
}

// start configures the servers for the run. Each server starts on first use.
func start(f flags, r *parity.Run) error {
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	log := func(format string, args ...any) { fmt.Printf(format+"\n", args...) }
	if !f.recorded && f.mode == "" {
		r.Theirs = &servers.Kube{Assets: assets, Log: log}
	}
	if f.record {
		return nil
	}
	program := filepath.Join("bin", "pinnace")
	if _, err := os.Stat(program); err != nil {
		return fmt.Errorf(`%w; run "make build"`, err)
	}
	if f.mode != "" {
		r.Ours = &servers.Aggregated{Assets: assets, Program: program, Renamed: f.mode == renamed, Log: log}
		return nil
	}
	r.Ours = &servers.Pinnace{Program: program, Kubectl: filepath.Join(assets, "kubectl"), Etcd: servers.RealEtcd(assets), Log: log}
	return nil
}

func findDifferences(ctx context.Context, f flags, r *parity.Run) error {
	const namespace = "default"
	c := fuzz.Config{Namespace: namespace, Seed: f.seed, Duration: f.fuzz, Log: func(format string, args ...any) { fmt.Printf(format+"\n", args...) }}
	for servers, config := range map[parity.Servers]**rest.Config{r.Theirs: &c.Theirs, r.Ours: &c.Ours} {
		target, err := servers.Target(ctx, parity.Requirements{})
		if err != nil {
			return err
		}
		if *config, err = target.User("admin", "system:masters"); err != nil {
			return err
		}
	}
	findings, err := fuzz.Run(ctx, c)
	if err != nil {
		return err
	}
	for _, finding := range findings {
		fmt.Printf("\n%s\nkube-apiserver: %s\npinnace:        %s\n", finding.Object, finding.Theirs, finding.Ours)
	}
	if len(findings) > 0 {
		return fmt.Errorf("%d differences were found", len(findings))
	}
	return nil
}

func progress(done, all int, r parity.Result) {
	switch {
	case r.Err != nil:
		fmt.Printf("[%d/%d] %s failed to run: %v\n", done, all, r.Scenario.Name, r.Err)
	case done%20 == 0 || done == all:
		fmt.Printf("[%d/%d] %s\n", done, all, r.Scenario.Name)
	}
}

func record(dir string, results []parity.Result) error {
	var errs []error
	for _, r := range results {
		if r.Err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", r.Scenario.Name, r.Err))
			continue
		}
		errs = append(errs, parity.Record(dir, version.Get().Kubernetes, r.Scenario, r.Theirs))
	}
	return errors.Join(errs...)
}

// maxShown limits the failing scenarios whose differences a full run prints, and the lines of its final error. The differences are
// printed right away because a flaky failure may not recur in the next run.
const maxShown = 10

func report(f flags, corpus *parity.Corpus, results []parity.Result, since time.Time) error {
	corpus.WriteTable(os.Stdout, results, f.only == "")
	// The differences follow the long table, so that the end of a log has them.
	shown := 0
	for _, r := range results {
		differs := r.Err != nil || len(r.Differences) > 0
		if differs && (f.only != "" || (shown < maxShown && len(parity.Unexplained(r)) > 0)) {
			fmt.Println(r.Text())
			shown++
		}
	}
	written, err := parity.WriteDifferences(f.diffs, results)
	if err != nil {
		return err
	}
	fmt.Printf("%s; %s\n", written, parity.Elapsed(since))
	if f.only == "" && f.mode == "" {
		for _, id := range corpus.Unused(results) {
			err = errors.Join(err, fmt.Errorf("explained.yaml: %q matches no difference; remove it", id))
		}
	}
	if lines := parity.Unexplained(results...); len(lines) > 0 {
		first := lines[:min(len(lines), maxShown)]
		err = errors.Join(err, fmt.Errorf("%d unexplained differences, starting with:\n%s", len(lines), strings.Join(first, "\n")))
	}
	return err
}

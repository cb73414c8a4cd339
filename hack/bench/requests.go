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
	"strings"
	"time"
	"unicode"

	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const requestsCommand = "bench requests"

type mode string

const (
	standaloneMode mode = "standalone"
	aggregatedMode mode = "aggregated"
	// projectedMode is aggregated mode in a namespace whose DaemonSets run pods.
	projectedMode mode = "projected"
)

func allModes() []mode { return []mode{standaloneMode, aggregatedMode, projectedMode} }

// requestsRun holds the flags of "bench requests".
type requestsRun struct {
	modes                 []mode
	only                  *regexp.Regexp
	binary, before        string
	share                 float64
	profile, certificates bool
	document, readme      string
	log                   func(format string, args ...any)
}

func parseRequestsFlags(args []string) (r requestsRun, err error) {
	set := flag.NewFlagSet(requestsCommand, flag.ExitOnError)
	oneMode := set.String("mode", "", "measure only this mode: standalone, aggregated or projected")
	pattern := set.String("only", "", "measure the rows that match this regular expression, such as 'Realistic.*apply|CSR'")
	set.StringVar(&r.binary, "binary", program, "path of the pinnace binary")
	set.StringVar(&r.before, "before", "", "compare with this pinnace binary instead of Kubernetes; the same binary shows the noise")
	set.Float64Var(&r.share, "share", 1, "scale factor for request counts; smaller is faster and less precise")
	set.BoolVar(&r.profile, "profile", false, "write CPU profiles of each row to bin/MODE-ROW*.pprof")
	set.BoolVar(&r.certificates, "certificates", false, "give the users client certificates instead of bearer tokens")
	set.StringVar(&r.document, "write", "", "replace the generated results in this Markdown file")
	set.StringVar(&r.readme, "readme", "", "replace the generated ratios in this Markdown file; needs all modes")
	_ = set.Parse(args) // exits on error
	if r.only, err = regexp.Compile(*pattern); err != nil {
		return r, fmt.Errorf("--only: %w", err)
	}
	r.modes = slices.DeleteFunc(allModes(), func(m mode) bool {
		return (*oneMode != "" && mode(*oneMode) != m) || len(r.operations(m)) == 0
	})
	switch {
	case *oneMode != "" && !slices.Contains(allModes(), mode(*oneMode)):
		return r, errors.New("--mode must be standalone, aggregated or projected")
	case len(r.modes) == 0:
		return r, fmt.Errorf("--only: no row matches %q; a row is named like %q", *pattern, operations()[0].name())
	case r.share <= 0:
		return r, errors.New("--share must be greater than 0")
	case r.document+r.readme != "" && (*pattern+r.before != "" || r.profile || r.certificates):
		return r, errors.New("--write and --readme cannot be combined with --only, --before, --profile or --certificates")
	case r.readme != "" && *oneMode != "":
		return r, errors.New("--readme cannot be combined with --mode")
	}
	return r, nil
}

// operations returns the selected rows of a mode.
func (r requestsRun) operations(m mode) []*operation {
	all := operations()
	if m == aggregatedMode {
		all = append(all, clusterOperations()...)
	}
	return slices.DeleteFunc(all, func(op *operation) bool {
		return !r.only.MatchString(op.name()) || (m == projectedMode && op.targets.projected == 0)
	})
}

// measureRequests compares the cost of single requests with Kubernetes', or with that of another binary.
func measureRequests(ctx context.Context, args []string) error {
	r, err := parseRequestsFlags(args)
	if err != nil {
		return err
	}
	r.log = logSince(time.Now())
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	environment.binary = r.binary
	var results []requestsResult
	for _, m := range r.modes {
		out, err := r.result(ctx, m)
		if err != nil {
			return err
		}
		if err := environment.publishWithTargets(requestsCommand+" --mode="+string(m), out.rows(), out.build+"\n"+lowConfidence(out.doubts), r.document); err != nil {
			return err
		}
		results = append(results, out)
	}
	if r.readme == "" {
		return nil
	}
	return writeDocument(r.readme, requestsCommand, requestsHeadline(results[0], results[1], results[2]))
}

// result measures a mode, and notes the conditions.
func (r requestsRun) result(ctx context.Context, m mode) (out requestsResult, err error) {
	out = requestsResult{mode: m, baseline: againstKubernetes}
	if out.build, err = describeBuild(r.binary); err != nil {
		return out, err
	}
	if r.before != "" {
		if out.baseline, err = baselineOf(r.binary, r.before); err != nil {
			return out, err
		}
	}
	background, err := newBackgroundLoad()
	if err != nil {
		return out, err
	}
	if err := r.measure(ctx, &out); err != nil {
		return out, err
	}
	cores, err := background.averageCores()
	if cores > maxBackgroundCores {
		out.doubts = append(out.doubts, "the machine was busy")
	}
	if r.share < 1 {
		out.doubts = append(out.doubts, "the run was shortened")
	}
	if r.profile {
		out.doubts = append(out.doubts, "one side was profiled")
	}
	return out, err
}

func (r requestsRun) measure(ctx context.Context, out *requestsResult) (err error) {
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	r.log("%s: starting the servers", out.mode)
	// Both start at once, because a younger server seems to use more when idle, and so would be charged less in every row.
	var both pair
	var starting errgroup.Group
	for i := range both {
		starting.Go(func() (err error) {
			both[i], err = r.start(ctx, out.mode, i == 0, filepath.Join(dir, fmt.Sprint(i)))
			return err
		})
	}
	err = starting.Wait()
	for i, started := range both {
		if started != nil {
			defer func() { err = errors.Join(err, started.stop(ctx)) }()
			out.names[i] = started.name
		}
	}
	if err != nil {
		return err
	}
	if err := measureIdle(both.processes(), time.Duration(min(1, max(0.3, r.share))*float64(time.Second))); err != nil {
		return err
	}
	for _, op := range r.operations(out.mode) {
		// Without a limit, a CSR that nobody approves would be watched forever.
		limited, cancel := context.WithTimeout(ctx, time.Duration(max(1, r.share)*float64(15*time.Minute)))
		row, err := both.compare(limited, op, op.scaledBlocks(r.share*op.lengthFactor(out.mode)), func(send func() error) error {
			return r.profiled(limited, fileName(string(out.mode), op.name()), both[1].processes, send)
		})
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %w", op.name(), err)
		}
		r.log("%s: %s: %s", out.mode, op.name(), digits(row.ratio()))
		out.comparisons = append(out.comparisons, row)
	}
	return nil
}

// start starts the baseline, or the party that is compared with it.
func (r requestsRun) start(ctx context.Context, m mode, baseline bool, dir string) (*party, error) {
	assets, err := kube.Assets()
	if err := errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
		return nil, err
	}
	tokens, err := writeTokenFile(dir)
	if err != nil {
		return nil, err
	}
	logIn := tokens.replace
	if r.certificates {
		logIn = func(withCertificate login) login { return withCertificate }
	}
	name, binary, groups := "Pinnace", r.binary, renamedGroups()
	switch {
	case baseline && r.before != "":
		name, binary = "Before", r.before
	case baseline:
		name, groups = "Native", nativeGroups()
	}
	if m != standaloneMode {
		cluster := &chartCluster{hostCluster: newHostCluster(assets, dir), projected: m == projectedMode}
		cluster.cluster.Args = []string{tokens.flag()}
		return startAggregated(ctx, name, cluster, binary, groups, logIn(cluster.cluster.User))
	}
	server := pinnaceWith(name, binary, tokens.flag())
	if baseline && r.before == "" {
		server = kubeAPIServer(assets, tokens.flag())
	}
	started, err := startStandalone(ctx, server, dir)
	if err == nil {
		started.login = logIn(started.login)
	}
	return started, err
}

// profiled calls work, and with --profile writes a profile of each API server among the processes.
func (r requestsRun) profiled(ctx context.Context, prefix string, processes []*process, work func() error) error {
	for _, p := range processes {
		if inner := work; r.profile && p.admin != nil {
			work = func() error {
				return writeProfileDuring(ctx, filepath.Join("bin", fileName(prefix, p.name)+".pprof"), p.admin, inner)
			}
		}
	}
	return work()
}

// fileName joins the words of its arguments with hyphens, in lower case.
func fileName(parts ...string) string {
	words := strings.FieldsFunc(strings.Join(parts, " "), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.ToLower(strings.Join(words, "-"))
}

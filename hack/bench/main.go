// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command bench compares Pinnace with kube-apiserver. It sends the same requests to each server in turn, and reports their
// cost. Run it from the repository root; see docs/development/benchmarks.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc/grpclog"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

type flags struct {
	run
	before, document string
	// formatSummary is optional. If it is set, the Markdown document gets its result instead of the full report.
	formatSummary func(*result) (string, error)
	// targets is optional. It returns a comparison with our targets, for the full report.
	targets func(*result) string
	// peerVersions holds extra lines for the report's header: the versions of programs other than kube-apiserver and etcd.
	peerVersions string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // main creates the root context
	defer stop()
	// Silence gRPC, which logs every failed connection attempt while etcd starts.
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard))
	command, args := compare, os.Args[1:]
	if len(args) > 0 {
		if other := commands()[args[0]]; other != nil {
			command, args = other, args[1:]
		}
	}
	if err := command(ctx, args); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// commands returns the subcommands by name. If no subcommand is given, the program runs compare.
func commands() map[string]func(ctx context.Context, args []string) error {
	return map[string]func(context.Context, []string) error{
		"acme":          measureACME,
		"allocs":        verifyAllocs,
		"crd":           compareWithCRD,
		"device":        measureDevice,
		"envtest":       measureEnvtest,
		"test-cluster":  measureTestCluster,
		"fleet":         measureFleet,
		"flowcontrol":   measureFlowControl,
		"host":          measureHost,
		"issuance":      measureIssuance,
		"memory":        measureMemory,
		"optimizations": measureOptimizations,
		"pgo":           recordPGO,
		"profile":       profileIssuance,
		"records":       measureRecords,
		"requests":      measureRequests,
		"revocation":    measureRevocation,
		"sample":        compareWithSample,
		"summary":       summarize,
		"waits":         measureWaits,
	}
}

func defaultRun() run { return run{rounds: 6, minRounds: 5, limit: 25 * time.Minute} }

func newFlags(name string, defaults run) (*flag.FlagSet, *flags) {
	set, f := flag.NewFlagSet(name, flag.ExitOnError), &flags{run: defaults}
	set.IntVar(&f.rounds, "rounds", f.rounds, "number of times each server is measured; confidence intervals need at least 5")
	set.Float64Var(&f.share, "share", 1, "scale factor for request counts; smaller is faster and less precise")
	set.DurationVar(&f.limit, "limit", f.limit, "time limit; a measurement that would exceed it is not started")
	set.BoolVar(&f.allowNoisy, "noisy", f.allowNoisy, "keep measurements during which fsync latency changed")
	set.StringVar(&f.document, "write", "", "replace the generated results in this Markdown file")
	return set, f
}

func compare(ctx context.Context, args []string) error {
	set, f := newFlags("bench", defaultRun())
	pattern := set.String("only", "", "run the workloads that match this regular expression, such as 'PATCH|apply'")
	paired := set.Bool("paired", false, "compare bin/pinnace only with the --before binary")
	set.StringVar(&f.before, "before", "", "path of a second pinnace binary to measure, such as one built before a change")
	set.Usage = func() {
		names := slices.Sorted(maps.Keys(commands()))
		fmt.Fprintf(os.Stderr, "Subcommands, each with its own --help: %s\n\nFlags without a subcommand:\n", strings.Join(names, ", "))
		set.PrintDefaults()
	}
	_ = set.Parse(args) // exits on error
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	only, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	f.parts = selectWorkloads(only.MatchString)
	if len(f.parts) == 0 {
		return fmt.Errorf("--only: no workload matches %q", *pattern)
	}
	f.contenders = []contender{kubeAPIServer(assets), pinnace("Pinnace", program), pinnaceAndEtcd("Pinnace + etcd", program, assets)}
	if f.before != "" {
		f.contenders = append(f.contenders, pinnace("Pinnace before", f.before))
	}
	if *paired {
		if f.before == "" {
			return errors.New("--paired requires --before")
		}
		f.contenders = []contender{pinnace("Pinnace before", f.before), pinnace("Pinnace", program)}
	}
	return f.publish(ctx, "make bench-full")
}

// selectWorkloads returns the workloads whose names satisfy the match function. It keeps their grouping and drops empty groups.
func selectWorkloads(match func(name string) bool) (parts [][]workload) {
	for _, part := range all() {
		if part = slices.DeleteFunc(part, func(w workload) bool { return !match(w.name) }); len(part) > 0 {
			parts = append(parts, part)
		}
	}
	return parts
}

// program is the binary under test, relative to the repository root.
const program = "bin/pinnace"

var errNoRound = errors.New("no round completed: raise --limit, use an idle machine, or pass --noisy")

// publish runs the comparison, prints the report, and updates the Markdown sections that the given make command generates.
func (f *flags) publish(ctx context.Context, command string) (err error) {
	if f.rounds < 1 || f.share <= 0 {
		return errors.New("--rounds and --share must be greater than 0")
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	f.dir = dir
	f.probe = probeDisk
	began := time.Now()
	f.log = logSince(began)

	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	out, err := f.runRounds(ctx)
	if err != nil {
		return err
	}
	if out.rounds == 0 {
		return errNoRound
	}
	body := out.table(f.contenders, f.workloads()) + "\n" + legend(f.workloads())
	if f.targets != nil {
		body += "\n" + f.targets(out)
	}
	header := environment.details() + f.peerVersions + fmt.Sprintf("- Duration: %v\n", time.Since(began).Round(time.Second)) + out.conditions(f.run) + "\n"
	if err := errors.Join(saveReport(command, header+body), writeSamples(resultPath(command, ".txt"), out, f.run)); err != nil {
		return err
	}
	if f.document == "" {
		return nil
	}
	if f.formatSummary == nil {
		return writeDocument(f.document, command, header+body)
	}
	summary, err := f.formatSummary(out)
	if err != nil {
		return err
	}
	environment.rounds = out.rounds
	return environment.writeTable(f.document, command, summary+out.confidenceWarning(f.run))
}

// logSince returns a function that prints a line of progress after the time that has passed.
func logSince(began time.Time) func(format string, args ...any) {
	return func(format string, args ...any) {
		fmt.Printf("%6s  %s\n", time.Since(began).Round(time.Second), fmt.Sprintf(format, args...))
	}
}

// dataDir creates a directory for the servers' data. It is inside the repository, because the system's temporary directory may be
// an in-memory file system.
func dataDir() (dir string, remove func() error, err error) {
	bin, err := filepath.Abs("bin")
	if err != nil {
		return "", nil, err
	}
	dir, err = os.MkdirTemp(bin, "bench-")
	return dir, func() error { return os.RemoveAll(dir) }, err
}

func resultPath(command, extension string) string {
	return filepath.Join("bin", strings.NewReplacer(" --mode=", "-", " ", "-").Replace(strings.TrimPrefix(command, "make "))+extension)
}

func saveReport(command, report string) error {
	path := resultPath(command, ".md")
	fmt.Printf("\n%s\nFull report: %s\n", report, path)
	return os.WriteFile(path, []byte(report), 0o644)
}

func writeSamples(path string, out *result, r run) (err error) {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	fmt.Printf("Samples for benchstat: %s\n", path)
	return out.writeSamples(file, r.contenders, r.workloads())
}

// writeDocument replaces a generated section of a Markdown file. The section runs from the command's BEGIN marker to the next END
// marker.
func writeDocument(path, command, figures string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	first, last := fmt.Sprintf("<!-- BEGIN results generated by %q -->\n", command), "<!-- END results -->\n"
	before, rest, begins := strings.Cut(string(text), first)
	_, after, ends := strings.Cut(rest, last)
	if !begins || !ends {
		return fmt.Errorf("%s must contain the marker line %q followed by %q", path, strings.TrimSpace(first), strings.TrimSpace(last))
	}
	return os.WriteFile(path, []byte(before+first+"\n"+figures+"\n"+last+after), 0o644)
}

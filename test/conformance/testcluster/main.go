// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command testcluster runs the upstream end-to-end tests in tests.txt, unchanged, against "pinnace test-cluster". It fails
// if one of them fails or does not run.
//
// The tests mostly wait, and some need a cluster to themselves. Several clusters therefore each run a share, one test at a time.
package main

import (
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

//go:embed tests.txt
var list string

const (
	// suiteFile is built from hack/kube/conformance.
	suiteFile = "bin/conformance.test"
	outputDir = "bin/conformance"
)

type runner struct {
	pinnace, kubectl string
	clusters         int
}

func main() {
	var r runner
	flag.StringVar(&r.pinnace, "pinnace", "bin/pinnace", "the program to test")
	flag.StringVar(&r.kubectl, "kubectl", "bin/kube/kubectl", "the kubectl that the tests run")
	flag.IntVar(&r.clusters, "clusters", 12, "the number of clusters that run at once")
	focus := flag.String("focus", "", "run only the tests whose names contain this text")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // main has no parent context
	defer stop()
	names := strings.Split(strings.TrimSpace(list), "\n")
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(name, *focus) })
	if err := r.run(ctx, names); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func (r runner) run(ctx context.Context, names []string) error {
	if len(names) == 0 || r.clusters < 1 {
		return errors.New("-focus must select a test, and -clusters must be positive")
	}
	// A report of an earlier run must not count.
	if err := errors.Join(os.RemoveAll(outputDir), os.MkdirAll(outputDir, 0o755)); err != nil {
		return err
	}
	// Neighbors in the list take similar times, so they go to different clusters.
	shares := make([][]string, min(r.clusters, len(names)))
	for i, name := range names {
		shares[i%len(shares)] = append(shares[i%len(shares)], name)
	}
	fmt.Printf("running %d tests in %d clusters; the logs are in %s\n", len(names), len(shares), outputDir)
	started := time.Now()
	errs := make([]error, len(shares))
	var running sync.WaitGroup
	for i, share := range shares {
		running.Go(func() {
			base := filepath.Join(outputDir, fmt.Sprint("cluster-", i+1))
			if err := r.runShare(ctx, share, base); err != nil {
				errs[i] = fmt.Errorf("%s.log:\n%w", base, err)
			}
			fmt.Printf("cluster %d finished after %s\n", i+1, time.Since(started).Round(time.Second))
		})
	}
	running.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	fmt.Printf("%d tests passed in %s\n", len(names), time.Since(started).Round(time.Second))
	return nil
}

// runShare runs tests in a new cluster. It writes their output to base.log, and their report to base.json.
func (r runner) runShare(ctx context.Context, names []string, base string) error {
	log, err := os.Create(base + ".log")
	if err != nil {
		return err
	}
	args := []string{
		"test-cluster",
		// The kubernetes Service has endpoints only with an address. Nothing connects to it.
		"--server-flag=advertise-address=192.0.2.1",
		// One test waits for two compactions, which would take as long as its timeout in a new cluster.
		"--server-flag=etcd-compaction-interval=1m",
		"--", suiteFile, "-provider=skeleton", "-num-nodes=3", "-kubectl-path=" + r.kubectl,
		"-ginkgo.v", "-ginkgo.no-color", "-ginkgo.silence-skips", "-ginkgo.timeout=30m", "-ginkgo.json-report=" + base + ".json",
	}
	for _, name := range names {
		args = append(args, "-ginkgo.focus="+regexp.QuoteMeta(name)+"$")
	}
	command := exec.CommandContext(ctx, r.pinnace, args...)
	command.Stdout = log
	command.Stderr = log
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // lets the cluster remove its data
	runErr := errors.Join(command.Run(), log.Close())
	report, err := os.ReadFile(base + ".json")
	if err != nil {
		return errors.Join(runErr, err)
	}
	return errors.Join(checkReport(report, names), runErr)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	waitsCommand     = "bench waits"
	envtestWaits     = "bin/envtestwaits"
	testClusterNodes = 3
)

// waitServer is a test server and its results.
type waitServer struct {
	name string
	// library is the first argument of envtestwaits, or "" for a test cluster. assets is the value of KUBEBUILDER_ASSETS.
	library, assets string
	// samples holds the milliseconds of each round, by envtestwaits' name for the wait.
	samples map[string][]float64
}

// measureWaits times what a test waits for after its server has started.
func measureWaits(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet(waitsCommand, flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each server is measured")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if *rounds < 1 {
		return errors.New("--rounds must be greater than 0")
	}
	serverBuild, serverErr := describeBuild(program)
	testBuild, testErr := describeBuild(envtestWaits)
	assets, err := kube.Assets()
	if err := errors.Join(serverErr, testErr, err); err != nil {
		return err
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	standIns, err := writeStandIns(ctx, dir, assets)
	if err != nil {
		return err
	}
	servers := []waitServer{
		{"kube-apiserver + etcd", "controller-runtime", assets, map[string][]float64{}},
		{"`pinnace envtest`", "controller-runtime", standIns, map[string][]float64{}},
		{"`pkg/envtest`", "pinnace", "", map[string][]float64{}},
		{"`pinnace test-cluster`", "", "", map[string][]float64{}},
	}
	log := logSince(time.Now())
	for round := range *rounds {
		for turn := range servers {
			s := servers[(round+turn)%len(servers)]
			log("round %d of %d: %s", round+1, *rounds, s.name)
			if err := s.measure(ctx, dir); err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
		}
	}
	environment.rounds = *rounds
	return environment.publishWithTargets(waitsCommand, waitsRows(servers[0], servers[1:]), serverBuild+" "+testBuild+"\n", *document)
}

func (s waitServer) measure(ctx context.Context, dir string) (err error) {
	target := s.library
	if target == "" {
		var cluster simulatedCluster
		if cluster, err = startTestCluster(ctx, program, testClusterNodes); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, cluster.stop()) }()
		target = cluster.kubeconfig
	}
	command := exec.CommandContext(ctx, envtestWaits, target, envtestCRDs)
	command.Env, command.Stderr = append(os.Environ(), "KUBEBUILDER_ASSETS="+s.assets, "TMPDIR="+dir), os.Stderr
	// Killing the test process would leave its servers running.
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	output, err := command.Output()
	if err != nil {
		return err
	}
	var took map[string][]float64
	if err := json.Unmarshal(output, &took); err != nil {
		return err
	}
	for name, repetitions := range took {
		s.samples[name] = append(s.samples[name], median(repetitions))
	}
	return nil
}

func waitsRows(baseline waitServer, others []waitServer) [][]string {
	rows := [][]string{{"Wait", "Server", "Time (ms)", "Ratio", "Target"}, nil}
	for _, wait := range []struct{ name, label string }{
		{"writeThenList", "Write, then list"},
		{"list", "The list alone"},
		{"manager", "A manager's start and cache sync"},
		{"crdAndObject", "Install a CRD and create an object"},
		{"crd", "The installation alone"},
	} {
		base := baseline.samples[wait.name]
		rows = append(rows, []string{wait.label, baseline.name, medianAndRange(base, 1), "", ""})
		for _, s := range others {
			took := s.samples[wait.name]
			share := median(took) / median(base)
			target := "0.50: " + metOrMissed(share <= 0.5)
			if wait.name == "list" {
				target = "5 ms: " + metOrMissed(median(took) < 5)
			}
			rows = append(rows, []string{"", s.name, medianAndRange(took, 1), digits(share), target})
		}
	}
	return rows
}

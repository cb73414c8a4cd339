// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// These paths are relative to the repository root.
const (
	envtestSuite = "bin/envtestsuite"
	envtestCRDs  = "examples/node-agent/config/crd/bases"
)

// testEnvironment is a way to give a test its own API server.
type testEnvironment struct {
	name string
	// assets is the value of KUBEBUILDER_ASSETS for controller-runtime's envtest, or "" for pkg/envtest.
	assets string
}

// envtestLoad is one section of the table.
type envtestLoad struct {
	title string
	// duration names the time of the first step.
	duration string
	count    int
	// args are the last arguments of envtestsuite.
	args []string
}

// figures names the values that testEnvironment.measure returns.
func (l envtestLoad) figures() []string {
	return []string{l.duration, "Stop (ms)", "Memory (MiB)", "CPU time (ms)"}
}

// measureEnvtest compares controller-runtime's envtest on kube-apiserver with the two ways to test on Pinnace.
func measureEnvtest(ctx context.Context, args []string) (err error) {
	const command = "make bench-envtest"
	set := flag.NewFlagSet("bench envtest", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each environment is measured; confidence intervals need at least 5")
	parallel := set.Int("parallel", 8, "number of environments that run at once in the second section of the table")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if *rounds < 1 || *parallel < 2 {
		return errors.New("--rounds must be at least 1, and --parallel at least 2")
	}
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	conditions, err := describe(ctx)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	crdDir := filepath.Join(dir, "crds")
	crds, err := writePublicCRDs(ctx, crdDir)
	if err != nil {
		return err
	}
	standIns, err := writeStandIns(ctx, dir, assets)
	if err != nil {
		return err
	}
	environments := []testEnvironment{{"kube-apiserver + etcd", assets}, {"`pinnace envtest`", standIns}, {"`pkg/envtest`", ""}}

	rows := [][]string{{"", environments[0].name, environments[1].name, "ratio", environments[2].name, "ratio"}, nil}
	const startup = "Start to first custom resource (ms)"
	for _, load := range []envtestLoad{
		{"1 at once", startup, 1, []string{envtestCRDs}},
		{fmt.Sprint(*parallel, " at once"), startup, *parallel, []string{envtestCRDs}},
		{fmt.Sprint(crds, " public CRDs, then 2,000 writes"), "Start to last write (ms)", 1, []string{crdDir, "work"}},
	} {
		samples, err := sampleEnvironments(ctx, environments, dir, load, *rounds)
		if err != nil {
			return err
		}
		rows = append(rows, []string{"**" + load.title + "**", "", "", "", "", ""})
		for i, name := range load.figures() {
			base, standIn, inProcess := samples[i][0], samples[i][1], samples[i][2]
			rows = append(rows, []string{name, center(base), center(standIn), ratio(base, standIn), center(inProcess), ratio(base, inProcess)})
		}
	}
	conditions.rounds = *rounds
	return conditions.publish(command, markdown(rows), *document)
}

// writeStandIns returns a directory with the stand-ins of "pinnace envtest".
func writeStandIns(ctx context.Context, dir, assets string) (string, error) {
	setup := exec.CommandContext(ctx, program, "setup-envtest", "--bin-dir="+dir, "--kubectl-path="+filepath.Join(assets, "kubectl"))
	setup.Stderr = os.Stderr
	standIns, err := setup.Output()
	if err != nil {
		return "", fmt.Errorf("%s setup-envtest: %w", program, err)
	}
	return strings.TrimSpace(string(standIns)), nil
}

// sampleEnvironments measures the environments in rotating order. The result is indexed by figure, environment and round.
func sampleEnvironments(ctx context.Context, environments []testEnvironment, dir string, load envtestLoad, rounds int) ([][][]float64, error) {
	samples := make([][][]float64, len(load.figures()))
	for i := range samples {
		samples[i] = make([][]float64, len(environments))
	}
	for round := range rounds {
		for turn := range environments {
			e := (round + turn) % len(environments)
			environment := environments[e]
			values, err := environment.measure(ctx, dir, load)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", environment.name, err)
			}
			fmt.Printf("round %d of %d, %s, %s: %.0f\n", round+1, rounds, load.title, environment.name, values)
			for i, value := range values {
				samples[i][e] = append(samples[i][e], value)
			}
		}
	}
	return samples, nil
}

// measure runs load.count test processes at once, as "go test" does for several packages. It returns the values that load.figures
// names. The times are those of the slowest process, and memory and CPU time are totals.
func (e testEnvironment) measure(ctx context.Context, dir string, load envtestLoad) (_ []float64, err error) {
	var suites []*suiteProcess
	var tests []int
	defer func() {
		for _, suite := range suites {
			err = errors.Join(err, suite.wait())
		}
	}()
	for range load.count {
		suite, err := e.startSuite(ctx, dir, load.args)
		if err != nil {
			return nil, err
		}
		suites, tests = append(suites, suite), append(tests, suite.command.Process.Pid)
		if !suite.output.Scan() {
			return nil, errExited
		}
	}
	initialization, err := cpuTime(tests)
	if err != nil {
		return nil, err
	}
	start, err := step(suites)
	if err != nil {
		return nil, err
	}
	var servers []int
	for _, test := range tests {
		processes := []int{test}
		if e.assets != "" {
			if processes, err = childProcesses(test); err != nil {
				return nil, err
			}
		}
		servers = append(servers, processes...)
	}
	memory, err := anonymousMemory(servers)
	if err != nil {
		return nil, err
	}
	stop, err := step(suites)
	if err != nil {
		return nil, err
	}
	cpu := -initialization
	for len(suites) > 0 {
		suite := suites[0]
		suites = suites[1:]
		if err := suite.wait(); err != nil {
			return nil, err
		}
		// These times include the servers, because the suite has waited for them.
		cpu += suite.command.ProcessState.UserTime() + suite.command.ProcessState.SystemTime()
	}
	return []float64{start.Seconds() * 1000, stop.Seconds() * 1000, memory / (1 << 20), cpu.Seconds() * 1000}, nil
}

// suiteProcess is a running envtestsuite.
type suiteProcess struct {
	command *exec.Cmd
	input   io.WriteCloser
	output  *bufio.Scanner
}

func (e testEnvironment) startSuite(ctx context.Context, dir string, args []string) (*suiteProcess, error) {
	library := "controller-runtime"
	if e.assets == "" {
		library = "pinnace"
	}
	command := exec.CommandContext(ctx, envtestSuite, append([]string{library}, args...)...)
	command.Env, command.Stderr = append(os.Environ(), "KUBEBUILDER_ASSETS="+e.assets, "TMPDIR="+dir), os.Stderr
	// A suite stops its servers when its input ends. Killing it would leave kube-apiserver running, and so would Ctrl-C.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	command.Cancel = input.Close
	output, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &suiteProcess{command, input, bufio.NewScanner(output)}, command.Start()
}

func (s *suiteProcess) wait() error {
	_ = s.input.Close() // may be closed already
	return s.command.Wait()
}

// step makes all suites take their next step, and returns the time until the last has finished.
func step(suites []*suiteProcess) (time.Duration, error) {
	began := time.Now()
	for _, suite := range suites {
		if _, err := io.WriteString(suite.input, "\n"); err != nil {
			return 0, err
		}
	}
	for _, suite := range suites {
		if !suite.output.Scan() {
			return 0, errExited
		}
	}
	return time.Since(began), nil
}

func childProcesses(parent int) ([]int, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	var children []int
	for _, entry := range entries {
		id, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		// Reading fails if an unrelated process has just exited.
		if status, err := os.ReadFile(processFile(id, "status")); err == nil && strings.Contains(string(status), fmt.Sprintf("\nPPid:\t%d\n", parent)) {
			children = append(children, id)
		}
	}
	if len(children) != 2 {
		return nil, fmt.Errorf("process %d has %d children, want etcd and kube-apiserver", parent, len(children))
	}
	return children, nil
}

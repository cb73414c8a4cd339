// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Testrunner implements "make test". It runs go test, prints one line per package, and lists the skipped tests at the
// end. Run it from the repository root; arguments after "--" are passed to go test.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	allPackages = "./..."
	// binaryEnv equals testserver.BinaryEnv. Importing that package would link the server into this program.
	binaryEnv = "PINNACE_TEST_BINARY"
)

func main() {
	packages := flag.String("packages", allPackages, "space-separated package patterns")
	modules := flag.String("modules", "", "space-separated directories of other modules to test along with "+allPackages)
	failOnSkip := flag.Bool("fail-on-skip", false, "fail if a test is skipped for a missing prerequisite")
	flag.Parse()
	if err := run(*packages, strings.Fields(*modules), flag.Args(), *failOnSkip); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(packages string, modules, flags []string, failOnSkip bool) error {
	started := time.Now()
	if err := prepare(packages == allPackages); err != nil {
		return err
	}
	results := newReport(os.Stdout, slices.Contains(flags, "-v"))
	var errs []error
	for _, args := range plan(packages, modules, flags, runtime.GOMAXPROCS(0)) {
		errs = append(errs, goTest(args, results))
	}
	errs = append(errs, results.summarize(time.Since(started), failOnSkip))
	return errors.Join(errs...)
}

// prepare sets the environment that the tests inherit.
func prepare(buildBinary bool) error {
	bin, err := filepath.Abs("bin")
	if err != nil {
		return err
	}
	// The kubectl of "make kube-binaries" is the fallback for machines that have none.
	if err := os.Setenv("PATH", os.Getenv("PATH")+string(os.PathListSeparator)+filepath.Join(bin, "kube")); err != nil {
		return err
	}
	if !buildBinary || os.Getenv(binaryEnv) != "" {
		return nil
	}
	// The path is fixed because it is part of the key of cached test results. Build tags would recompile dependencies.
	binary := filepath.Join(bin, "test", "pinnace")
	fmt.Println("Building bin/test/pinnace (several minutes with an empty build cache)")
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, "./cmd/pinnace")
	build.Stdout, build.Stderr = os.Stdout, os.Stderr
	if err := build.Run(); err != nil {
		return fmt.Errorf("building pinnace: %w", err)
	}
	return os.Setenv(binaryEnv, binary)
}

// plan returns the arguments of each go command to run.
func plan(packages string, modules, flags []string, cpus int) [][]string {
	// go vet would analyze all dependencies first, and "make verify" already runs it.
	test := []string{"test", "-json", "-vet=off", "-timeout=30m"}
	// Many tests mostly wait for timers, so one test per CPU leaves the CPUs idle. The race detector keeps them busy.
	if !slices.Contains(flags, "-race") {
		test = append(test, fmt.Sprintf("-p=%d", max(4, cpus)), fmt.Sprintf("-parallel=%d", max(8, cpus)))
	}
	if packages != allPackages {
		return [][]string{slices.Concat(test, strings.Fields(packages), flags)}
	}
	// Packages start in the order given. The slow ones go first, so that the others run while they wait.
	ordered := []string{"./internal/testing/parity", "./test/integration/lifecycle", "./test/integration/...", allPackages}
	commands := [][]string{slices.Concat(test, ordered, flags)}
	if slices.Contains(flags, "-race") {
		// The recordings depend on the server's timeouts, which large requests exceed under the race detector.
		withoutRace := slices.DeleteFunc(slices.Clone(flags), func(flag string) bool { return flag == "-race" })
		commands = [][]string{
			slices.Concat(test, ordered, []string{"-skip=^TestReplay$"}, flags),
			slices.Concat(test, []string{"./internal/testing/parity", "-run=^TestReplay$"}, withoutRace),
		}
	}
	for _, dir := range modules {
		commands = append(commands, slices.Concat([]string{"-C", dir}, test, []string{allPackages}, flags))
	}
	return commands
}

func goTest(args []string, results *report) error {
	fmt.Println("go", strings.Join(args, " "))
	command := exec.Command("go", args...)
	command.Stderr = os.Stderr
	events, err := command.StdoutPipe()
	if err != nil {
		return err
	}
	if err := command.Start(); err != nil {
		return err
	}
	if err := errors.Join(results.read(events), command.Wait()); err != nil {
		return fmt.Errorf("go test: %w", err)
	}
	return nil
}

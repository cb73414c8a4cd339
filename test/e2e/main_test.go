// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"flag"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"testing"
)

var (
	only      = flag.String("scenario", "", "run only this scenario")
	from      = flag.String("from", "", "resume -scenario at this step, in a cluster that -keep left")
	keep      = flag.Bool("keep", false, "do not delete the cluster of a failed scenario")
	skipBuild = flag.Bool("skip-build", false, "use the images of an earlier run")
	buildOnly = flag.Bool("build-only", false, "build the images, and run no scenario")

	// interrupted is canceled on SIGINT. That stops the current command, so that the test fails and deletes its cluster.
	interrupted context.Context
)

// A scenario is a sequence of steps in one cluster. Each step depends on the state that the previous one left.
type scenario struct {
	name  string
	steps []step
}

type step struct {
	name string
	run  func(*shell)
}

func TestMain(m *testing.M) {
	var stop context.CancelFunc
	interrupted, stop = signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(interrupted, stop)
	m.Run()
}

func TestE2E(t *testing.T) {
	selected := selectScenarios(t)
	setup := newShell(t, "setup")
	setup.timeout = buildTimeout
	if *buildOnly {
		buildImages(setup)
		return
	}
	installTools(setup)
	if !*skipBuild {
		buildImages(setup)
	}
	for _, s := range selected {
		if !t.Run(s.name, s.run) && (*keep || interrupted.Err() != nil) {
			return
		}
	}
}

func selectScenarios(t *testing.T) []scenario {
	if *only == "" && *from == "" {
		return scenarios()
	}
	var names []string
	for _, s := range scenarios() {
		names = append(names, s.name)
		if s.name != *only {
			continue
		}
		first := slices.IndexFunc(s.steps, func(s step) bool { return *from == "" || s.name == *from })
		if first < 0 {
			t.Fatalf("scenario %s has no step %q", s.name, *from)
		}
		return []scenario{{s.name, s.steps[first:]}}
	}
	t.Fatalf("unknown scenario %q: set SCENARIO to one of %v", *only, names)
	return nil
}

func (s scenario) run(t *testing.T) {
	sh := newShell(t, s.name)
	if *from == "" {
		sh.run(`kind delete cluster`)
		sh.check(os.RemoveAll(sh.dir))
		sh = newShell(t, s.name)
	} else {
		// Resuming needs the cluster of an earlier run. Fail if there is none, because kubectl would fall back to localhost:8080.
		sh.run(`kind export kubeconfig`)
	}
	defer tearDown(*sh)
	for _, step := range s.steps {
		if !t.Run(step.name, func(t *testing.T) { step.run(newShell(t, s.name)) }) {
			return
		}
	}
}

func tearDown(sh shell) {
	sh.ctx = context.WithoutCancel(sh.ctx)
	if sh.Failed() {
		sh.Logf("saving logs in %s/logs", sh.dir)
		if _, err := sh.try(`set +e
			kubectl config current-context && kubectl get nodes,pods,daemonsets,apiservices,events -A -o wide --request-timeout=30s > logs/resources.txt
			kind export logs logs`); err != nil {
			sh.Logf("the logs are incomplete: %.300v", err)
		}
		if *keep {
			sh.Logf("keeping the cluster: export KUBECONFIG=%s/%s", sh.dir, kubeconfigFile)
			return
		}
	}
	sh.run(`kind delete cluster`)
}

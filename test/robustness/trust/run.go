// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

// Package trust runs random sequences of certificate commands and faults against the pinnace binary, and compares what
// clients see after each step with a model of what they may trust.
//
// Start with the table of steps in steps.go and the table of checks in checks.go. model.go has the expected state.
package trust

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/test/robustness/cluster"
)

// Config configures Run.
type Config struct {
	Cluster cluster.Config
	// Start starts the cluster, and so determines its topology.
	Start func(*testing.T, cluster.Config) *cluster.Cluster
	// Seed determines the order and the targets of the steps. Rounds is how many times each supported step runs.
	Seed   uint64
	Rounds int
	// Shards is the number of clusters that the steps are divided among. Shard is the index of this run's cluster.
	Shard, Shards int
	// Steps, if set, replaces the random sequence of a round.
	Steps []string
	// KeepGoing makes the test continue after a violation. Each distinct violation is reported once.
	KeepGoing bool
	// Patience is how long to wait for a result that has no documented time limit.
	Patience time.Duration
}

type run struct {
	Config
	model
	t       *testing.T
	random  *rand.Rand
	cluster *cluster.Cluster
	// dir is the working directory and the home directory of all commands.
	dir      string
	replicas []*replica
	tokens   struct{ observer, editor string }
	names    int
	// inspected counts the results of orders. It is separate from names, which also determines lifetimes.
	inspected int
	// finished is set after the last step.
	finished bool
	// device holds the external keys.
	device *offlineroot.Device
	// trace has the steps and commands so far.
	trace    []string
	reported map[string]bool
}

// Run starts a cluster and runs the steps. It fails the test if any check fails.
func Run(t *testing.T, config Config) {
	r := &run{
		Config: config, model: newModel(), t: t, random: rand.New(rand.NewPCG(config.Seed, uint64(1+config.Shard))), dir: t.TempDir(), reported: map[string]bool{},
	}
	defer func() {
		r.check(os.WriteFile(filepath.Join(r.Cluster.LogDir, "steps.log"), []byte(strings.Join(r.trace, "\n")+"\n"), 0o644))
		if t.Failed() {
			t.Logf("steps with -seed=%d:\n%s", r.Seed, strings.Join(r.trace, "\n"))
		}
	}()
	r.start()
	for _, name := range r.plan() {
		r.do(name)
	}
	r.finished = true
	r.verify()
	r.checkLogs()
}

func (r *run) plan() []string {
	var names []string
	for _, s := range steps() {
		if external := r.cluster.Etcd != nil; (external && !s.embedded) || (!external && !s.external) {
			names = append(names, s.name)
		}
	}
	if len(r.Steps) > 0 {
		for _, name := range r.Steps {
			if !slices.Contains(names, name) {
				r.t.Fatalf("this topology has no step %q; its steps are: %s", name, strings.Join(names, ", "))
			}
		}
		return slices.Concat([]string{"back up"}, slices.Repeat(r.Steps, r.Rounds))
	}
	names = slices.Repeat(names, r.Rounds)
	rand.New(rand.NewPCG(r.Seed, 0)).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	// The first step takes a backup and the last step restores it. This tests that a restore undoes none of the other steps.
	plan := []string{"back up"}
	for i := r.Shard; i < len(names); i += r.Shards {
		plan = append(plan, names[i])
	}
	return append(plan, "restore the oldest backup")
}

func (r *run) start() {
	r.tokens.observer, r.tokens.editor = cryptorand.Text(), cryptorand.Text()
	var err error
	r.Cluster.Binary, err = filepath.Abs(r.Cluster.Binary)
	r.check(err)
	r.writeSigners("", "")
	r.device = new(offlineroot.NewDevice(r.t, "first", "second"))
	config := r.Cluster
	config.QuotaBytes, config.ACMEURL = quotaBytes, acmeURL
	config.Flags = []string{
		"--signers-config=" + filepath.Join(r.dir, signersFile),
		"--token-auth-file=" + r.write("tokens.csv", fmt.Appendf(nil, "%s,observer,1,system:masters\n%s,editor,2\n", r.tokens.observer, r.tokens.editor)),
		"--audit-log-path=" + filepath.Join(config.LogDir, auditFile),
		"--key-program-dir=" + r.device.Dir,
		"--enable-custom-resources",
		"--enable-bootstrap-token-auth",
	}
	r.cluster = r.Start(r.t, config)
	for i, server := range r.cluster.Servers {
		r.replicas = append(r.replicas, r.newReplica(i, server))
	}
	for _, role := range []string{"edit", "pinnace:certificate-requester"} {
		r.check(r.retry(func() error { return r.bindEditor(role) }))
	}
	r.verify()
}

func (r *run) do(name string) {
	i := slices.IndexFunc(steps(), func(s step) bool { return s.name == name })
	r.t.Logf("%s %s", time.Now().Format(time.TimeOnly), name)
	r.note("%s", name)
	if err := steps()[i].run(r); err != nil {
		r.report("effect", fmt.Sprintf("step %q failed: %v", name, err))
	}
	r.verify()
}

// verify repeats all checks until they pass, or until one fails after its deadline. The checks also run while a replica is
// starting or reconnecting, because it is then most likely to serve stale state.
func (r *run) verify() {
	limit, shown := time.Now().Add(r.Patience), map[string]bool{}
	r.cluster.Await("the checks to pass", func(context.Context) error {
		var pending []error
		for _, replica := range r.replicas {
			// Read the clock before sending requests and compare deadlines with that time, so slow responses cause no violation.
			began, seen := time.Now(), r.observe(replica)
			for _, c := range checks() {
				seen.fail = func(deadline time.Time, format string, args ...any) {
					message := replica.name + " " + fmt.Sprintf(format, args...)
					switch {
					case r.reported[summary(message)]:
					case !began.After(deadline):
						pending = append(pending, errors.New(message))
					case shown[format+seen.state()]: // report only the first violation with this format and replica state
						r.reported[summary(message)] = true
					default:
						shown[format+seen.state()] = true
						r.report(c.name, message)
					}
				}
				seen.limit = limit
				if c.always || (replica.connected() && seen.err == nil) {
					c.run(r, seen)
				}
			}
		}
		return errors.Join(pending...)
	})
	r.settle()
}

func (r *run) report(check, message string) {
	r.reported[summary(message)] = true
	r.note("  VIOLATION of %s: %s", check, message)
	r.t.Errorf("violation of %s: %s", check, message)
	if !r.KeepGoing {
		r.t.FailNow()
	}
}

// summary returns the part of a violation message before the first colon. That part identifies the violation; the rest can vary.
func summary(message string) string {
	before, _, _ := strings.Cut(message, ": ")
	return before
}

// retry repeats an operation that must succeed, because any request can time out on a slow machine.
func (r *run) retry(operation func() error) error {
	limit := time.Now().Add(r.Patience)
	err := operation()
	if err != nil {
		r.t.Logf("retrying after: %v", err)
	}
	for err != nil && time.Now().Before(limit) {
		time.Sleep(500 * time.Millisecond)
		err = operation()
	}
	return err
}

func (r *run) note(format string, args ...any) {
	r.trace = append(r.trace, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

func (r *run) newName(prefix string) string {
	r.names++
	return fmt.Sprint(prefix, "-", r.names)
}

// check stops the test on an error in the test's own code or environment, as opposed to a violation by Pinnace.
func (r *run) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func pick[T any](r *run, choices ...T) T { return choices[r.random.IntN(len(choices))] }

func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

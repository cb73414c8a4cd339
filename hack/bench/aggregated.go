// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const aggregatedCommand = "bench aggregated"

// aggregatedRun compares Pinnace's kinds with the native kinds of the same cluster.
type aggregatedRun struct {
	binary                                        string
	rounds, objects, certificates, profileSeconds int
	projected                                     bool
	log                                           func(format string, args ...any)
}

func measureAggregated(ctx context.Context, args []string) error {
	set := flag.NewFlagSet(aggregatedCommand, flag.ExitOnError)
	r := aggregatedRun{log: logSince(time.Now())}
	set.StringVar(&r.binary, "binary", program, "path of the pinnace binary")
	set.IntVar(&r.rounds, "rounds", 5, "number of times each request is measured")
	set.IntVar(&r.objects, "objects", 500, "number of DaemonSets in each round")
	set.IntVar(&r.certificates, "certificates", 150, "number of certificates in each round")
	set.IntVar(&r.profileSeconds, "profile", 0, "after the rounds, write CPU profiles of this many seconds to bin/aggregated-*.pprof")
	set.BoolVar(&r.projected, "projected", false, "enable projection, so that each write also has a dry run and a copy")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	readme := set.String("readme", "", "replace the generated ratios in this Markdown file")
	_ = set.Parse(args) // exits on error
	if min(r.rounds, r.objects, r.certificates) < 1 {
		return errors.New("--rounds, --objects and --certificates must be greater than 0")
	}
	if r.projected && *document+*readme != "" {
		return errors.New("--write and --readme replace the results without projection, so they cannot be used with --projected")
	}
	build, err := describeBuild(r.binary)
	if err != nil {
		return err
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	environment.rounds, environment.binary = r.rounds, r.binary
	out, err := r.measure(ctx)
	if err != nil {
		return err
	}
	note := fmt.Sprintf("Each round measures the CPU time of %d DaemonSets and %d certificates. A list has %d objects. %s\n",
		r.objects, r.certificates, r.objects+latencyRequests, build)
	if err := environment.publishWithTargets(aggregatedCommand, out.rows(), note, *document); err != nil || *readme == "" {
		return err
	}
	return writeDocument(*readme, aggregatedCommand, out.headline())
}

func (r aggregatedRun) measure(ctx context.Context) (out aggregatedResult, err error) {
	assets, err := kube.Assets()
	if err != nil {
		return out, err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return out, err
	}
	cluster := &chartCluster{hostCluster: newHostCluster(assets, dir)}
	if r.projected {
		cluster.helmFlags = []string{"--set=daemonSetNamespaces={default}"}
	}
	defer func() { err = errors.Join(err, cluster.stop(context.WithoutCancel(ctx)), remove()) }()
	var args []string
	if r.profileSeconds > 0 {
		args = []string{"--profiling"}
	}
	r.log("starting the cluster and the replicas")
	if err := cluster.start(ctx, r.binary, args); err != nil {
		return out, err
	}
	native, err := newAggregatedLoad(ctx, cluster, "apps", "certificates.k8s.io")
	if err != nil {
		return out, err
	}
	defer native.session.user.close()
	renamed, err := newAggregatedLoad(ctx, cluster, "apps.pinnace.dev", "certificates.pinnace.dev")
	if err != nil {
		return out, err
	}
	defer renamed.session.user.close()
	renamed.namePrefix = "rs" // a copy must not have the name of a native DaemonSet
	if err := r.runRounds(ctx, native, renamed); err != nil {
		return out, err
	}
	out = aggregatedResult{baseline: native.samples, pinnace: renamed.samples}
	if r.profileSeconds <= 0 {
		return out, nil
	}
	renamed.samples = aggregatedSamples{} // profiling has a cost, so keep these out of the result
	return out, errors.Join(
		r.profile(ctx, cluster, "daemonsets", func() error { return renamed.daemonSets(ctx, r.objects) }),
		r.profile(ctx, cluster, "certificates", func() error { return renamed.certificates(ctx, r.certificates) }))
}

func (r aggregatedRun) runRounds(ctx context.Context, loads ...*aggregatedLoad) error {
	r.log("warming up")
	for _, l := range loads {
		if err := errors.Join(l.certificates(ctx, aggregatedClients), l.daemonSets(ctx, aggregatedClients)); err != nil {
			return err
		}
		clear(l.samples)
	}
	for round := range r.rounds {
		for turn := range loads {
			l := loads[(round+turn)%len(loads)]
			r.log("round %d of %d: %s", round+1, r.rounds, l.appsGroup)
			if err := errors.Join(l.daemonSets(ctx, r.objects), l.certificates(ctx, r.certificates)); err != nil {
				return err
			}
		}
	}
	return nil
}

// profile repeats work while it records a CPU profile of kube-apiserver and of each replica.
func (r aggregatedRun) profile(ctx context.Context, cluster *chartCluster, name string, work func() error) error {
	servers := map[string]*client{"host": cluster.admin}
	for i, direct := range cluster.direct {
		servers[fmt.Sprint("replica", i+1)] = direct
	}
	return profileServers(ctx, "aggregated-"+name, servers, r.profileSeconds, work)
}

// profileServers repeats work while it records a CPU profile of each server in bin/PREFIX-SERVER.pprof.
func profileServers(ctx context.Context, prefix string, servers map[string]*client, seconds int, work func() error) (err error) {
	var profiles errgroup.Group
	for server, c := range servers {
		path := fmt.Sprintf("bin/%s-%s.pprof", prefix, server)
		fmt.Println("Recording", path)
		profiles.Go(func() error {
			profile, err := c.read(ctx, request{method: http.MethodGet, path: fmt.Sprint("/debug/pprof/profile?seconds=", seconds)})
			if err != nil {
				return err
			}
			return os.WriteFile(path, profile, 0o644)
		})
	}
	for end := time.Now().Add(time.Duration(seconds) * time.Second); err == nil && time.Now().Before(end); {
		err = work()
	}
	return errors.Join(err, profiles.Wait())
}

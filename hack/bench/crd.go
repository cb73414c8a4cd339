// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// compareWithCRD measures one kind as a CustomResourceDefinition and on a server that is built with registry-gen.
func compareWithCRD(ctx context.Context, args []string) (err error) {
	set, f := newFlags("bench crd", run{rounds: 3, minRounds: 3, limit: 25 * time.Minute, allowNoisy: true, skipLatency: true})
	pattern := set.String("servers", "", "measure the servers that match this regular expression, such as 'CRD|Direct'")
	profile := set.Bool("profile", false, "write the CPU profile of each workload to bin/crd-WORKLOAD.pprof; use it with one server")
	set.StringVar(&f.before, "before", "", "path of a second build of "+webAppServer+" to measure directly")
	_ = set.Parse(args) // exits on error
	only, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("--servers: %w", err)
	}
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	manifest, err := readManifest(webAppSchemas)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	fmt.Println("Preparing the stored objects")
	seeded := storedWebApps - scaledWebApps(createdWebApps, f.share)
	existing, err := newSeed(ctx, dir, existingGroup, seeded)
	if err != nil {
		return err
	}
	ordinary, err := newSeed(ctx, dir, ordinaryGroup, seeded)
	if err != nil {
		return err
	}
	f.contenders = slices.DeleteFunc([]contender{
		existing.inExternalEtcd(withCRD("CRD", assets, manifest)),
		existing.inEmbeddedEtcd("Direct", webAppServer),
		existing.inExternalEtcd(pinnaceAndEtcd("External etcd", webAppServer, assets)),
		ordinary.inEmbeddedEtcd("Ordinary kind", webAppServer),
		aggregated("Aggregated", webAppServer, assets, existing),
	}, func(c contender) bool { return !only.MatchString(c.name) })
	if f.before != "" {
		f.contenders = append(f.contenders, existing.inEmbeddedEtcd("Before", f.before))
	}
	if len(f.contenders) == 0 {
		return fmt.Errorf("--servers: no server matches %q", *pattern)
	}
	if *profile && len(f.contenders) > 1 {
		return errors.New("--profile needs --servers to select one server")
	}
	f.parts = [][]workload{webAppWorkloads(*profile)}
	f.formatSummary = func(out *result) (string, error) { return out.crdSummary(f.contenders), nil }
	return f.publish(ctx, "make bench-crd")
}

// crdSummary returns a table with a column for each server. Ratios are relative to the first one.
func (out *result) crdSummary(contenders []contender) string {
	header := []string{"Measurement"}
	for _, c := range contenders {
		header = append(header, c.name)
	}
	table := [][]string{header, nil}
	for _, row := range []struct {
		point
		label string
		scale float64
	}{
		{point{"create", cpuPerRequest}, "CPU: create (µs)", 1},
		{point{"apply", cpuPerRequest}, "CPU: apply (µs)", 1},
		{point{"get", cpuPerRequest}, "CPU: get (µs)", 1},
		{point{"list", cpuPerRequest}, "CPU: list of 10,000 (ms)", 1e-3},
		{point{"after the writes", anonymousMiB}, "Memory: 10,000 objects (MiB)", 1},
		{point{"after the lists", anonymousMiB}, "Memory: right after the lists (MiB)", 1},
	} {
		cells, samples := []string{row.label}, out.samples[row.point]
		for i, c := range contenders {
			value := median(samples[c.name])
			cell := digits(value * row.scale)
			if i > 0 {
				cell += " = " + digits(value/median(samples[contenders[0].name])) + "×"
			}
			cells = append(cells, cell)
		}
		table = append(table, cells)
	}
	return markdown(table)
}

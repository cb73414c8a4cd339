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

	"github.com/google/pprof/profile"
)

// pgoProfile guides the compiler in release builds. It is not cmd/pinnace/default.pgo, because every build of that package, also
// for tests, would then recompile all dependencies.
const pgoProfile = "hack/release.pgo"

// recordPGO profiles Pinnace while it serves the requests for realistic DaemonSets and CSRs, and issues certificates.
func recordPGO(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench pgo", flag.ExitOnError)
	binary := set.String("binary", program, "path of the pinnace binary")
	share := set.Float64("share", 1, "scale factor for request counts")
	output := set.String("output", pgoProfile, "path of the profile for the compiler")
	_ = set.Parse(args) // exits on error
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()

	requests, err := profileWorkloads(ctx, pinnace("requests", *binary), dir, *share, requestWorkloads())
	if err != nil {
		return err
	}
	profiles := []*profile.Profile{requests}
	// A CertificateIssuance costs about a third of a CSR, so these counts give both paths a similar weight.
	for path, count := range map[issuancePath]int{viaCSR: 4500, directly: 12000} {
		issue := []workload{{"issuance", "", enrollment{new(nodeRequests), 16, count}.measure}}
		issuance, err := profileWorkloads(ctx, issuingPinnace(string(path), *binary, path), dir, *share, issue)
		if err != nil {
			return err
		}
		profiles = append(profiles, issuance)
	}
	merged, err := profile.Merge(profiles)
	if err != nil {
		return err
	}
	return writeProfile(*output, trimProfile(merged))
}

// profileWorkloads starts a server in a subdirectory of dir, and returns its CPU profile while it runs the workloads.
func profileWorkloads(ctx context.Context, c contender, dir string, share float64, workloads []workload) (_ *profile.Profile, err error) {
	dir = filepath.Join(dir, c.name)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	s, err := newSession(ctx, c, dir, share)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	return profileDuring(ctx, s.admin, func() error {
		for _, w := range workloads {
			fmt.Printf("profiling %s: %s\n", c.name, w.name)
			if err := w.run(ctx, s); err != nil {
				return err
			}
		}
		return nil
	})
}

// trimProfile keeps what the compiler reads: the names and lines of the two innermost frames of each sample. It modifies p.
func trimProfile(p *profile.Profile) *profile.Profile {
	for _, sample := range p.Sample {
		sample.Location, sample.Label = sample.Location[:min(2, len(sample.Location))], nil
	}
	for _, location := range p.Location {
		location.Address, location.Mapping = 0, nil
	}
	for _, function := range p.Function {
		function.Filename, function.SystemName = "", ""
	}
	p.Mapping = nil
	return p.Compact()
}

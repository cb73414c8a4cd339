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
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"
)

// profileIssuance writes a CPU profile and an allocation profile of Pinnace while it issues certificates, and then a heap profile.
func profileIssuance(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench profile", flag.ExitOnError)
	binary := set.String("binary", program, "path of the pinnace binary")
	clients := set.Int("clients", 16, "number of concurrent clients")
	csr := set.Bool("csr", false, "request the certificates with CSRs instead of CertificateIssuances")
	count := set.Int("count", 12000, "number of certificates; the load should last longer than --seconds")
	stored := set.Int("stored", 0, "number of records, and with --csr of CSRs, that the server stores beforehand")
	cleanup := set.Bool("cleanup", false, "start the load when the server starts to look for expired records")
	seconds := set.Int("seconds", 8, "duration of the profiles")
	_ = set.Parse(args) // exits on error
	if *clients < 1 || *count < 1 || *seconds < 1 {
		return errors.New("--clients, --count and --seconds must be greater than 0")
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	nodes, seed, data := new(nodeRequests), filepath.Join(dir, "seed"), filepath.Join(dir, "data")
	c, prefixes := issuingPinnace("Pinnace", *binary, pathFor(*csr)), []string{recordKeys}
	if *csr {
		prefixes = append(prefixes, csrKeys)
	}
	if err := issueSeed(ctx, c, seed, nodes); err != nil {
		return err
	}
	s, err := newSession(ctx, prefilled(c, seed, *stored, prefixes...), data, 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	if err := s.warmUpPrefilled(ctx, nodes); err != nil {
		return err
	}
	if *cleanup {
		if err := s.awaitCleanup(ctx); err != nil {
			return err
		}
	}
	err = enrollment{nodes, *clients, *count}.run(ctx, s, func(send func() ([]time.Duration, error)) error {
		var profiles errgroup.Group
		for name, endpoint := range map[string]string{"issuance-cpu.pprof": "profile", "issuance-allocs.pprof": "allocs"} {
			profiles.Go(func() error {
				profile, err := s.admin.read(ctx, request{method: http.MethodGet, path: fmt.Sprintf("/debug/pprof/%s?seconds=%d", endpoint, *seconds)})
				if err != nil {
					return err
				}
				return os.WriteFile(filepath.Join("bin", name), profile, 0o644)
			})
		}
		err := s.cost(ctx, *count, func() error {
			_, err := send()
			return err
		})
		return errors.Join(err, s.recordMemory(), profiles.Wait())
	})
	if err != nil {
		return err
	}
	heap, err := s.admin.read(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap"})
	if err := errors.Join(err, os.WriteFile("bin/issuance-heap.pprof", heap, 0o644)); err != nil {
		return err
	}
	for _, f := range []figure{cpuPerRequest, bytesPerRequest, allocsPerRequest, requestRate, anonymousMiB} {
		title, _ := f.heading()
		fmt.Printf("%s: %s\n", title, digits(s.measured[point{figure: f}]))
	}
	fmt.Println("Profiles: bin/issuance-cpu.pprof, bin/issuance-allocs.pprof, bin/issuance-heap.pprof")
	return nil
}

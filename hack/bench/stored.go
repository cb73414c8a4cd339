// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// storedCount is the number of certificates to issue when measuring a prefilled server. The measurement must span several garbage
// collections, even with the largest heap.
const storedCount = 5000

type storedSize struct {
	name  string
	count int
}

func storedSizes(share float64) []storedSize {
	return []storedSize{{"10,000", int(10_000 * share)}, {"100,000", int(100_000 * share)}}
}

// measureStored measures how issuance cost, memory usage and database size grow with the number of stored certificates. It
// returns Markdown tables. The argument r supplies the settings for the rounds.
func measureStored(ctx context.Context, r run, nodes *nodeRequests) (string, error) {
	seed := filepath.Join(r.dir, "seed")
	r.log("issuing the certificates to copy")
	if err := issueSeed(ctx, seed, nodes); err != nil {
		return "", err
	}
	sizes, load := storedSizes(r.share), enrollment{nodes, 16, storedCount}
	r.contenders = nil
	for _, size := range sizes {
		// Leave room for the CSRs that the run creates, so that the total reaches size.count only at the end. The total must not
		// exceed 100,000, or the CSR cleaner would start deleting CSRs.
		before := max(0, size.count-seedCount-int(float64(warmUpCount+storedCount)*r.share))
		r.contenders = append(r.contenders, prefilledPinnace(size.name+" stored", program, seed, before))
	}
	r.parts = [][]workload{{
		{"warm-up", "", func(ctx context.Context, s *session) error { return s.warmUpPrefilled(ctx, nodes) }},
		{headlineIssuance, "", load.measure},
	}}
	out, err := r.runRounds(ctx)
	if err != nil {
		return "", err
	}
	if out.rounds == 0 {
		return "", errNoRound
	}
	cpu, first := out.samples[point{headlineIssuance, cpuPerRequest}], r.contenders[0].name
	rows := [][]string{{"Stored CSRs, each with a record", "CPU per certificate (ms)", "Ratio", "Certificates/s", "Memory (MiB)"}, nil}
	for i, c := range r.contenders {
		rows = append(rows, []string{sizes[i].name, medianAndRange(cpu[c.name], 1e-3), digits(median(cpu[c.name]) / median(cpu[first])),
			digits(median(out.samples[point{headlineIssuance, requestRate}][c.name])), digits(median(out.samples[point{headlineIssuance, anonymousMiB}][c.name]))})
	}
	records, err := measureRecords(ctx, r, seed)
	return markdown(rows) + "\n" + records, err
}

// seedCount is the number of certificates that are issued through the API. The prefill function copies their stored objects.
const seedCount = 50

// issueSeed starts a server in dir, issues seedCount certificates, and stops the server. Its data stays in dir.
func issueSeed(ctx context.Context, dir string, nodes *nodeRequests) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	s, err := newSession(ctx, issuingPinnace("", program), dir, 1)
	if err != nil {
		return err
	}
	return errors.Join(enrollment{nodes, 1, seedCount}.warmUp(ctx, s), s.close(ctx))
}

// prefilledPinnace is like issuingPinnace, but the server starts with a copy of the seed directory plus n more CSRs and
// IssuedCertificates.
func prefilledPinnace(name, program, seed string, n int) contender {
	return contender{name, func(ctx context.Context, dir string) (*server, error) {
		if err := prefill(ctx, seed, dir, n, recordKeys, csrKeys); err != nil {
			return nil, err
		}
		return issuingPinnace(name, program).start(ctx, dir)
	}}
}

// warmUpPrefilled warms up a prefilledPinnace, and waits until its controllers have read the stored CSRs.
func (s *session) warmUpPrefilled(ctx context.Context, nodes *nodeRequests) error {
	s.issued = seedCount
	if err := (enrollment{nodes, 16, warmUpCount}).scaled(s.share).warmUp(ctx, s); err != nil {
		return err
	}
	return s.awaitIdle(ctx)
}

// awaitIdle waits until the server's CPU usage over two seconds is below 5% of one core.
func (s *session) awaitIdle(ctx context.Context) error {
	const period = 2 * time.Second
	for last := -period; ; {
		used, err := cpuTime(s.server.processes)
		if err != nil || used-last < period/20 {
			return err
		}
		last = used
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for the server to become idle: %w", context.Cause(ctx))
		case <-time.After(period):
		}
	}
}

type footprint struct{ anonymous, live, database float64 }

// measureRecords measures the memory and disk usage of IssuedCertificates whose CSRs have been deleted. It returns a Markdown
// table.
func measureRecords(ctx context.Context, r run, seed string) (string, error) {
	const quota = 8 << 30 // the default of --etcd-quota-bytes
	rows := [][]string{{"Stored records, no CSRs", "Memory (MiB)", "Live heap per record (bytes)", "Database per record (bytes)",
		fmt.Sprintf("Records in %d GiB (millions)", quota>>30)}, nil}
	var empty footprint
	for _, size := range append([]storedSize{{"0", 0}}, storedSizes(r.share)...) {
		r.log("%s stored records", size.name)
		held, err := measureFootprint(ctx, seed, filepath.Join(r.dir, "records"), size.count)
		if err != nil {
			return "", fmt.Errorf("%s stored records: %w", size.name, err)
		}
		row := []string{size.name, digits(held.anonymous / (1 << 20)), "", "", ""}
		if size.count == 0 {
			empty = held
		} else {
			database := (held.database - empty.database) / float64(size.count)
			row[2], row[3], row[4] = digits((held.live-empty.live)/float64(size.count)), digits(database), digits(quota/database/1e6)
		}
		rows = append(rows, row)
	}
	return markdown(rows), nil
}

func measureFootprint(ctx context.Context, seed, dir string, records int) (held footprint, err error) {
	ctx, cancel := context.WithTimeout(ctx, workloadTimeout)
	defer cancel()
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := prefill(ctx, seed, dir, records, recordKeys); err != nil {
		return held, err
	}
	s, err := newSession(ctx, issuingPinnace("", program), dir, 1)
	if err != nil {
		return held, err
	}
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	if err := s.awaitIdle(ctx); err != nil {
		return held, err
	}
	if held.anonymous, err = anonymousMemory(s.server.processes); err != nil {
		return held, err
	}
	// Objects in a sync.Pool survive one garbage collection, so run two.
	if _, err := s.liveMemory(ctx); err != nil {
		return held, err
	}
	if held.live, err = s.liveMemory(ctx); err != nil {
		return held, err
	}
	metrics, err := s.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err != nil {
		return held, err
	}
	held.database, err = parseMetric(metrics, "etcd_mvcc_db_total_size_in_bytes")
	return held, err
}

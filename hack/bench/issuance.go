// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	issuanceCommand = "make bench-issuance"
	// warmUpCount is the number of certificates issued before the measurement. The warm-up fills caches and exhausts the burst
	// allowance of the Event rate limiter.
	warmUpCount = 300

	// headlineIssuance is the workload with a steady load.
	headlineIssuance = "16 clients"
)

// issuanceWorkloads returns workloads that must run in order on the same server.
func issuanceWorkloads(nodes *nodeRequests) []workload {
	return []workload{
		{"warm-up", "Not measured.", func(ctx context.Context, s *session) error {
			return enrollment{nodes, 16, warmUpCount}.scaled(s.share).warmUp(ctx, s)
		}},
		{"1 client", "600 certificates, one at a time.", enrollment{nodes, 1, 600}.measure},
		{headlineIssuance, "2,000 certificates. Each client requests its next one when it has the last.", enrollment{nodes, 16, 2000}.measure},
		{"256 clients", "1,500 certificates, as above.", enrollment{nodes, 256, 1500}.measure},
		{"burst of 5,000 clients", "All clients start at once, and each waits for one certificate.", enrollment{nodes, 5000, 5000}.measure},
	}
}

// measureIssuance compares the cost of issuing a certificate in Kubernetes, step-ca and both of Pinnace's paths.
func measureIssuance(ctx context.Context, args []string) (err error) {
	set, f := newFlags("bench issuance", run{rounds: 5, minRounds: 3, limit: 25 * time.Minute, extraTimeout: 2 * time.Minute})
	set.StringVar(&f.before, "before", "", "compare bin/pinnace only with this pinnace binary, such as one built before a change")
	csr := set.Bool("csr", false, "with --before, request the certificates with CSRs instead of CertificateIssuances")
	burst := set.Bool("burst", true, "measure the burst of 5,000 clients, which takes half of the time")
	_ = set.Parse(args) // exits on error
	workloads := issuanceWorkloads(new(nodeRequests))
	if !*burst {
		workloads = workloads[:len(workloads)-1]
	}
	f.parts = [][]workload{workloads}
	if f.before != "" {
		if f.document != "" {
			return errors.New("--before cannot be combined with --write")
		}
		f.contenders = []contender{issuingPinnace("Pinnace before", f.before, pathFor(*csr)), issuingPinnace("Pinnace", program, pathFor(*csr))}
		return f.publish(ctx, issuanceCommand)
	}
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	stepCAProgram, err := buildStepCA(ctx)
	if err != nil {
		return err
	}
	peers := []contender{kubernetesStack(assets), stepCA(stepCAProgram)}
	ours := []contender{issuingPinnace("Pinnace, "+string(directly), program, directly), issuingPinnace("Pinnace, "+string(viaCSR), program, viaCSR)}
	f.contenders = slices.Concat(peers, ours)
	f.peerVersions = "- step-ca: " + stepCAVersion + "\n"
	f.formatSummary = func(out *result) (string, error) {
		return out.issuanceTable(peers, ours, f.workloads()), nil
	}
	return f.publish(ctx, issuanceCommand)
}

// issuanceTable returns a table with a row for each workload and server. Its ratios compare the CPU time of ours with each peer's.
func (out *result) issuanceTable(peers, ours []contender, workloads []workload) string {
	header := []string{"Load", "Server", "CPU per certificate (ms)"}
	for _, peer := range peers {
		header = append(header, "Ratio to "+peer.name)
	}
	rows := [][]string{append(header, "Certificates/s", "p50 (ms)", "p99 (ms)", "Memory (MiB)"), nil}
	for _, w := range workloads {
		cpu := out.samples[point{w.name, cpuPerRequest}]
		if cpu == nil {
			continue
		}
		for i, c := range slices.Concat(peers, ours) {
			row := []string{"", c.name, medianAndRange(cpu[c.name], 1e-3)}
			if i == 0 {
				row[0] = w.name
			}
			for _, peer := range peers {
				if i < len(peers) {
					row = append(row, "")
				} else {
					row = append(row, digits(median(cpu[c.name])/median(cpu[peer.name])))
				}
			}
			for _, f := range []figure{requestRate, issuanceMedian, issuanceTail, anonymousMiB} {
				row = append(row, digits(median(out.samples[point{w.name, f}][c.name])))
			}
			rows = append(rows, row)
		}
	}
	return markdown(rows)
}

// medianAndRange formats the median, minimum and maximum. Use it when there are too few samples for a confidence interval.
func medianAndRange(values []float64, scale float64) string {
	if len(values) == 1 {
		return digits(values[0] * scale)
	}
	low, high := slices.Min(values), slices.Max(values)
	return fmt.Sprintf("%s (%s to %s)", digits(median(values)*scale), digits(low*scale), digits(high*scale))
}

// allocsWarmUp is the number of certificates issued before allocations are counted, and allocsCount is the number issued while
// they are counted. Both are small enough that no Event is rate-limited, so every certificate gets exactly two Events on any
// machine.
const (
	allocsWarmUp = 20
	allocsCount  = 170
)

func allocsIssuance() workload {
	return workload{"issue a certificate", "", func(ctx context.Context, s *session) error {
		nodes := new(nodeRequests)
		if err := errors.Join(enrollment{nodes, 1, allocsWarmUp}.warmUp(ctx, s), s.awaitIssuedEvent(ctx, nodes)); err != nil {
			return err
		}
		return enrollment{nodes, 1, allocsCount}.run(ctx, s, func(send func() ([]time.Duration, error)) error {
			return s.cost(ctx, allocsCount, func() error {
				if _, err := send(); err != nil {
					return err
				}
				return s.awaitIssuedEvent(ctx, nodes)
			})
		})
	}}
}

// awaitIssuedEvent waits for the Issued Event of the latest certificate. The server writes Events asynchronously, but in order.
func (s *session) awaitIssuedEvent(ctx context.Context, nodes *nodeRequests) error {
	return s.admin.do(ctx, request{method: http.MethodGet, until: `"reason":"Issued"`,
		path: "/api/v1/events?watch=true&fieldSelector=involvedObject.name%3D" + nodes.created[s.issued-1].name})
}

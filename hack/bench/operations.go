// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"net/http"
	"slices"
)

// A subject is the kind of object that an operation is about.
type subject string

const (
	realistic subject = "Realistic DaemonSet"
	small     subject = "Small DaemonSet"
	csr       subject = "CSR"
)

// An operation is a row of the request tables: one request, as a particular client sends it.
type operation struct {
	subject subject
	verb    string
	// blocks is the length of a full run. Cheap requests need more blocks for the same precision.
	blocks int
	// standaloneFactor multiplies that length for a request that is much cheaper in standalone mode, or is 0.
	// On a virtual machine, shorter standalone rows did not repeat within 5%.
	standaloneFactor int
	// after is the operation that an object must have had before. If it is nil, each request gets a new object.
	after *operation
	// then is optional. The objects get it right after the row, without being measured.
	then *operation
	// repeats is set if an object can get the request again. All blocks then use the same objects.
	repeats bool
	targets targets

	encode func(*object) (request, error)
	// prepare and exchange are optional. They create further objects, and replace the sending of a single request.
	prepare  func(context.Context, *side) error
	exchange func(context.Context, *client, *object, request) ([]byte, error)
}

// targets holds the highest ratio of CPU time that we aim for in each mode, or 0 for none. Projected mode has only the rows with a target.
type targets struct{ standalone, aggregated, projected float64 }

// lengthFactor returns the multiple of its blocks that a row has in a mode.
func (op *operation) lengthFactor(m mode) float64 {
	if m == standaloneMode {
		return float64(max(1, op.standaloneFactor))
	}
	if m == projectedMode {
		return 0.5 // its requests take three times as long
	}
	return 1
}

func (op *operation) name() string { return string(op.subject) + ": " + op.verb }

// operations returns the requests of both modes. An operation follows the one that provides its objects.
func operations() []*operation {
	return slices.Concat(csrOperations(), daemonSetOperations(small), daemonSetOperations(realistic))
}

func daemonSetOperations(size subject) []*operation {
	create := &operation{verb: "create", blocks: 24, standaloneFactor: 3, encode: createDaemonSet, targets: targets{projected: 5}}
	apply := &operation{verb: "apply, new", blocks: 20, encode: applyDaemonSet, targets: targets{0.6, 0, 5}}
	// A running DaemonSet has a status, and so a second field manager. Without a status, aggregated mode would mark it as stalled
	// during a later row.
	for _, op := range []*operation{create, apply} {
		op.then = &operation{subject: size, verb: "first status after " + op.verb, after: op, encode: firstDaemonSetStatus}
	}
	repeated := func(verb string, blocks int, encode func(*object) (request, error), t targets) *operation {
		return &operation{verb: verb, blocks: blocks, after: apply.then, repeats: true, encode: encode, targets: t}
	}
	read := func(verb, mediaType string) *operation {
		return &operation{verb: verb, blocks: 64, standaloneFactor: 4, after: apply.then, repeats: true, encode: get(mediaType), targets: targets{standalone: 0.5}}
	}
	all := []*operation{
		create,
		apply,
		repeated("apply, unchanged", 20, applyDaemonSet, targets{0.6, 1, 0}),
		repeated("apply, new image", 20, applyImage, targets{0.6, 1, 3}),
		repeated("status, protobuf", 32, updateDaemonSetStatus, targets{0.5, 1, 0}),
		repeated("update, protobuf", 32, updateImage, targets{0.5, 1, 3}),
		repeated("strategic merge patch", 32, patchImage, targets{0.5, 1, 3}),
		read("get, protobuf", protobufType),
		read("get, JSON", jsonType),
		{verb: "delete", blocks: create.blocks, standaloneFactor: create.standaloneFactor, after: create.then, encode: remove, targets: targets{projected: 5}},
	}
	for _, op := range all {
		op.subject = size
		op.standaloneFactor = max(op.standaloneFactor, 2)
		if size == small {
			op.blocks, op.targets = max(op.blocks, min(2*op.blocks, 40)), targets{}
		}
		if op.targets.standalone == 0 {
			op.targets.standalone = 1
		}
	}
	return all
}

func csrOperations() (all []*operation) {
	var previous *operation
	add := func(verb string, encode func(*object) (request, error)) {
		previous = &operation{subject: csr, verb: verb, blocks: 36, standaloneFactor: 6, after: previous, encode: encode, targets: targets{0.9, 3, 0}}
		all = append(all, previous)
	}
	add("create", createCSR)
	add("approve", approveCSR)
	add("store its certificate", storeCertificate)
	add("delete", remove)
	return all
}

// clusterOperations returns the rows that only aggregated mode has. Standalone mode has its own benchmarks for lists and issuance.
func clusterOperations() []*operation {
	const listed = 500
	sets := func(s *side) collection {
		return collection{s.groups.daemonSets("listed"), "ds", func(name string, _ int, tag string) []byte {
			return s.manifest(small, name, tag)
		}}
	}
	return []*operation{
		{subject: small, verb: "list of 500, JSON", blocks: 12,
			prepare: func(ctx context.Context, s *side) error {
				creates, statuses := make([]request, listed), make([]request, listed)
				for i := range creates {
					creates[i] = sets(s).create(i)
					statuses[i] = request{method: http.MethodPatch, path: sets(s).object(i) + "/status", contentType: "application/merge-patch+json",
						body: []byte(`{"status": {"desiredNumberScheduled": 1}}`)}
				}
				return errors.Join(s.users[0].closedLoop(ctx, concurrentClients, creates), s.users[0].closedLoop(ctx, concurrentClients, statuses))
			},
			encode:   func(o *object) (request, error) { return request{method: http.MethodGet, path: sets(o.side).path}, nil },
			exchange: func(ctx context.Context, c *client, _ *object, r request) ([]byte, error) { return nil, c.do(ctx, r) }},
		{subject: csr, verb: "from creation to certificate", blocks: 8, targets: targets{aggregated: 3}, encode: createNodeCSR, exchange: awaitCertificate},
	}
}

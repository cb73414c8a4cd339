// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"
)

type workload struct {
	name        string
	description string
	run         func(ctx context.Context, s *session) error
}

// all returns every workload, in order and split into groups called parts. Every server runs one part, from an empty data
// directory, before the next part starts. Parts are short so that disk latency is less likely to change between servers.
//
// A workload that creates objects must come after the workloads that list those objects.
func all() [][]workload {
	return [][]workload{idleWorkloads(), readWorkloads(), updateWorkloads(), createWorkloads()}
}

// idleWorkloads returns the workloads that measure an idle server. They run on a separate server process, because their thousands
// of watches would change the heap for later workloads.
func idleWorkloads() []workload {
	return []workload{
		{"startup", "From an empty data directory until the server is ready.", start},
		{"idle", "A few seconds after startup.", idle},
		{"5,000 idle watches", "Watches on CSRs, 100 per connection. Memory is read after a forced garbage collection.", idleWatches},
	}
}

func readWorkloads() []workload {
	csrs, sets := existingCSRs(), daemonSets(present)
	list := func(c collection, query, accept string) func(int) request {
		return func(int) request { return request{method: http.MethodGet, path: c.path + query, accept: accept} }
	}
	return []workload{
		{"GET CSR", "A consistent read of one CSR.", load{
			count: 4000, rate: 200, prepare: withObjects(csrs, 1000), request: func(i int) request {
				return request{method: http.MethodGet, path: csrs.object(i % 1000)}
			}}.run},
		{"GET CSR, from the cache", "A read with resourceVersion=0, served by the watch cache.", load{
			count: 3000, rate: 200, prepare: withObjects(csrs, 1000), request: func(i int) request {
				return request{method: http.MethodGet, path: csrs.object(i%1000) + "?resourceVersion=0"}
			}}.run},
		{"LIST 1,000 DaemonSets, JSON", "Repeated lists of one namespace.", load{
			count: 40, minAllocsCount: 300, workers: 4, rate: 10, prepare: withExactly(sets, 1000, jsonType), request: list(sets, "", jsonType)}.run},
		{"LIST 1,000 DaemonSets, protobuf", "As above, in protobuf.", load{
			count: 40, minAllocsCount: 300, workers: 4, rate: 10, prepare: withExactly(sets, 1000, protobufType), request: list(sets, "", protobufType)}.run},
		{"first LIST of 10,000 CSRs, JSON", "The first list of new objects, with a cold list cache.", firstList(csrs, 10_000, jsonType)},
		{"first LIST of 10,000 CSRs, protobuf", "As above, in protobuf.", firstList(csrs, 10_000, protobufType)},
		{"LIST 10,000 CSRs, JSON", "Repeated lists of unchanged objects.", load{
			count: 16, minAllocsCount: 60, workers: 2, prepare: withExactly(csrs, 10_000, jsonType), request: list(csrs, "", jsonType)}.run},
		{"LIST 10,000 CSRs, protobuf", "As above, in protobuf.", load{
			count: 16, minAllocsCount: 60, workers: 2, prepare: withExactly(csrs, 10_000, protobufType), request: list(csrs, "", protobufType)}.run},
		{"LIST CSRs of a signer", "100 of the 10,000, by the field spec.signerName.", load{
			count: 400, minAllocsCount: 2000, workers: 4, rate: 50, prepare: withObjects(csrs, 10_000), request: list(csrs, "?fieldSelector=spec.signerName%3D"+rareSigner, jsonType)}.run},

		{"LIST while others write", "40 consistent lists of one DaemonSet per second, during 50 CSR updates per second.", listDuringWrites},
		{"watch list, 10,000 CSRs", "A watch with sendInitialEvents=true, up to the bookmark that ends the initial events.", load{
			count: 3, workers: 1, prepare: withObjects(csrs, 10_000), request: watchList}.run},
		{"watch list, 10,000 CSRs, 8 at once", "As above, with 8 concurrent clients.", load{
			count: 8, workers: 8, prepare: withObjects(csrs, 10_000), request: watchList}.run},
		{"after the read workloads", "Directly after the lists, including garbage that has not been collected.", afterReads},
	}
}

func updateWorkloads() []workload {
	return []workload{
		{"PUT DaemonSet", "Replaces the object, changing an image.", change{method: http.MethodPut, contentType: jsonType, body: fullDaemonSet, rate: 100}.run},
		{"PATCH DaemonSet, merge", "Changes a pod template annotation.", change{contentType: "application/merge-patch+json", body: annotation}.run},
		{"PATCH DaemonSet, strategic", "Changes the image of one of two containers.", change{contentType: "application/strategic-merge-patch+json", body: image}.run},
		{"PATCH DaemonSet, JSON", "Changes the same image by list index.", change{contentType: "application/json-patch+json", body: imageByIndex}.run},
		{"apply DaemonSet", "Server-side apply of the whole object, with another image.", change{contentType: applyType, suffix: applyQuery, body: fullDaemonSet, rate: 100}.run},
		{"after the updates", "Directly after the updates. Resident memory includes the executable and etcd's mapped database.", afterUpdates},
	}
}

func createWorkloads() []workload {
	return []workload{
		{"create CSR", "Creates a CSR, which stays pending.", load{count: 1000, rate: 100, request: createdCSRs().create}.run},
		{"create CSR, 64 at once", "As above, with 64 concurrent requests.", load{
			count: 3000, workers: manyWorkers, request: concurrentCSRs().create}.run},
		{"create DaemonSet", "Two containers, 0.9 KB of JSON.", load{count: 1000, rate: 100, request: daemonSets(created).create}.run},
		{"delete DaemonSet", "Without dependents.", load{
			count: 1000, rate: 100, prepare: withObjects(daemonSets(deleted), 0), request: func(i int) request {
				return request{method: http.MethodDelete, path: daemonSets(deleted).object(i)}
			}}.run},
		{"watch DaemonSets", "500 watchers receive 20 updates per second. Each delivered event counts as a request; its latency starts with the update.", fanOut},
	}
}

// load is a workload that sends many requests of one kind in two phases. The first phase runs at full speed to measure cost. The
// second phase runs at a fixed rate to measure latency.
type load struct {
	count          int     // requests in the first phase, the same for all servers
	workers        int     // defaults to 16
	minAllocsCount int     // raises minAllocsRequests for this workload
	rate           float64 // requests per second in the second phase; 0 skips that phase
	// The prepare function is optional. It creates the objects that n requests need.
	prepare func(ctx context.Context, s *session, n int) error
	// The request function returns the i-th request. It is called once for each i.
	request func(i int) request
}

// manyWorkers is a number of concurrent workers that saturates a server.
const manyWorkers = 64

const latencySeconds = 2

// minAllocsRequests is the number of requests needed to average out the variable allocations caused by reading /metrics.
const minAllocsRequests = 80

func (l load) run(ctx context.Context, s *session) error {
	if l.workers == 0 {
		l.workers = 16
	}
	fast := max(l.workers, int(float64(l.count)*s.share))
	if s.allocsOnly {
		l.workers, l.rate, fast = 1, 0, max(fast, minAllocsRequests, l.minAllocsCount)
	}
	if s.skipLatency {
		l.rate = 0
	}
	all := make([]request, fast+int(math.Ceil(l.rate*latencySeconds*s.share)))
	if l.prepare != nil {
		if err := l.prepare(ctx, s, len(all)); err != nil {
			return err
		}
	}
	for i := range all {
		all[i] = l.request(i)
	}
	err := s.cost(ctx, fast, func() error { return s.user.closedLoop(ctx, l.workers, all[:fast]) })
	if err != nil || l.rate == 0 {
		return err
	}
	took, err := s.user.openLoop(ctx, l.rate, all[fast:])
	if err != nil {
		return err
	}
	s.latencies(took)
	return nil
}

// withObjects returns a function for load.prepare that creates atLeast objects. If atLeast is 0, it creates one object per
// request.
func withObjects(c collection, atLeast int) func(context.Context, *session, int) error {
	return func(ctx context.Context, s *session, n int) error {
		if atLeast > 0 {
			n = atLeast
		}
		return s.fill(ctx, c, n)
	}
}

// withExactly returns a function for load.prepare that creates n objects and checks that no others exist. That function also
// sends the workload's LIST request once, to warm any cache.
func withExactly(c collection, n int, accept string) func(context.Context, *session, int) error {
	return func(ctx context.Context, s *session, _ int) error {
		if err := s.fill(ctx, c, n); err != nil {
			return err
		}
		found, err := s.user.count(ctx, c)
		if err == nil && found != n {
			err = fmt.Errorf("%s has %d objects, not %d", c.path, found, n)
		}
		return errors.Join(err, s.user.do(ctx, request{method: http.MethodGet, path: c.path, accept: accept}))
	}
}

// firstList measures the CPU time of the first LIST of n new objects. It records no allocations, because the overhead of reading
// metrics would dominate a single request.
func firstList(c collection, n int, accept string) func(context.Context, *session) error {
	return func(ctx context.Context, s *session) error {
		if err := s.fill(ctx, c, n); err != nil || s.allocsOnly {
			return err
		}
		time.Sleep(time.Second / 2) // let the server finish processing the creates
		before, err := cpuTime(s.server.processes)
		if err != nil {
			return err
		}
		if err := s.user.do(ctx, request{method: http.MethodGet, path: c.path, accept: accept}); err != nil {
			return err
		}
		after, err := cpuTime(s.server.processes)
		if err != nil {
			return err
		}
		s.record(cpuPerRequest, float64((after - before).Microseconds()))
		return nil
	}
}

func (c *client) count(ctx context.Context, of collection) (int, error) {
	body, err := c.read(ctx, request{method: http.MethodGet, path: of.path, accept: jsonType})
	if err != nil {
		return 0, err
	}
	var list struct{ Items []struct{} }
	err = json.Unmarshal(body, &list)
	return len(list.Items), err
}

// change is a workload that updates 1,000 DaemonSets one after another, writing a new value each time.
type change struct {
	method      string // defaults to PATCH
	contentType string
	suffix      string // appended to the object's path
	body        func(name, turn string) []byte
	rate        float64
}

func (c change) run(ctx context.Context, s *session) error {
	objects := daemonSets(present)
	return load{count: 1000, rate: c.rate, prepare: withObjects(objects, 1000), request: func(i int) request {
		s.turns++
		name := objects.name(i % 1000)
		return request{method: cmp.Or(c.method, http.MethodPatch), path: objects.object(i%1000) + c.suffix, contentType: c.contentType,
			body: c.body(name, strconv.Itoa(s.turns))}
	}}.run(ctx, s)
}

func fullDaemonSet(name, turn string) []byte { return daemonSetBody(name, 0, turn) }

func annotation(_, turn string) []byte {
	return fmt.Appendf(nil, `{"spec": {"template": {"metadata": {"annotations": {"turn": %q}}}}}`, turn)
}

func image(_, turn string) []byte {
	return fmt.Appendf(nil, `{"spec": {"template": {"spec": {"containers": [{"name": "agent", "image": "registry.example/agent:%s"}]}}}}`, turn)
}

func imageByIndex(_, turn string) []byte {
	return fmt.Appendf(nil, `[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "registry.example/agent:%s"}]`, turn)
}

const (
	applyType  = "application/apply-patch+yaml"
	applyQuery = "?fieldManager=applier&force=true"
)

func start(_ context.Context, s *session) error {
	s.record(readyAfter, s.took.Seconds())
	s.record(readyCPU, s.cpu.Seconds())
	return nil
}

func idle(_ context.Context, s *session) error {
	time.Sleep(time.Duration(5 * s.share * float64(time.Second)))
	return s.recordMemory()
}

func (s *session) recordMemory() error {
	held, err := anonymousMemory(s.server.processes)
	s.record(anonymousMiB, held/(1<<20))
	return err
}

func afterReads(_ context.Context, s *session) error { return s.recordMemory() }

func afterUpdates(_ context.Context, s *session) error {
	resident, err := sumKilobytes(s.server.processes, "status", "VmRSS")
	s.record(residentMiB, resident/(1<<20))
	return errors.Join(err, s.recordMemory())
}

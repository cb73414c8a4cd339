// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/http/httptrace"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	machinecli "github.com/pinnace-io/pinnace/internal/cli/enrollment"
)

// checkRate is the number of check intervals that the fleet completes each second.
const checkRate = 300

// pinnaceFleet runs the code of "certificate renew --watch" for each machine.
type pinnaceFleet struct {
	window time.Duration
}

// fleetMachine has files and connections of its own.
type fleetMachine struct {
	files  certfiles.Set
	report caclient.Reporter
}

func (m fleetMachine) enroll(ctx context.Context, admin *caclient.Client) error {
	name := filepath.Base(filepath.Dir(string(m.files))) + ".fleet.test"
	if err := os.MkdirAll(filepath.Dir(string(m.files)), 0o700); err != nil {
		return err
	}
	_, err := machinecli.Request{
		Signer: renewingSigner, Duration: day, Approve: true, Report: m.report, Files: m.files,
		Template: &x509.CertificateRequest{Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}},
	}.Run(ctx, func(context.Context) (*caclient.Client, error) { return admin, nil })
	return err
}

func (m fleetMachine) renewal() *machinecli.Renewal {
	return &machinecli.Renewal{
		Report: m.report, Files: m.files,
		Locate: func(saved caclient.Address) (*rest.Config, bool, error) {
			// client-go shares a connection among equal TLS configurations.
			saved.Roots += "# " + string(m.files) + "\n"
			return saved.Config(), false, nil
		},
	}
}

// pass renews the certificate if force is set. Otherwise it reads everything, as Watch does at startup and once a day.
func (m fleetMachine) pass(ctx context.Context, force bool) error {
	renewal := m.renewal()
	renewal.Force = force
	ctx, attempt := caclient.NewAttempt(ctx)
	defer attempt.End()
	_, err := renewal.Run(ctx, nil)
	return err
}

func (f pinnaceFleet) measure(ctx context.Context, dir string, size int) (costs fleetCosts, err error) {
	costs = fleetCosts{name: "Pinnace", machines: size}
	s := &revokingServer{}
	if err := s.start(ctx, program, dir); err != nil {
		return costs, err
	}
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	// The machines' disks are not the server's.
	filesDir, err := os.MkdirTemp("/dev/shm", "pinnace-fleet-")
	if err != nil {
		return costs, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(filesDir)) }()
	var problem atomic.Pointer[string]
	report := func(format string, args ...any) {
		// Stopping the fleet interrupts the requests in flight.
		if text := fmt.Sprintf(format, args...); !strings.HasSuffix(text, context.Canceled.Error()) {
			problem.CompareAndSwap(nil, &text)
		}
	}
	admin, err := caclient.New(ctx, s.config, "", report)
	if err != nil {
		return costs, err
	}
	machine := func(i int) fleetMachine {
		return fleetMachine{certfiles.Set(filepath.Join(filesDir, strconv.Itoa(i), "tls")), report}
	}
	fmt.Fprintf(os.Stderr, "%s: enrolling %d machines\n", costs.name, size)
	empty, err := s.databaseBytes(ctx)
	if err == nil {
		err = forEach(size, func(i int) error { return machine(i).enroll(ctx, admin) })
	}
	if err != nil {
		return costs, err
	}
	passes := func(force bool) (time.Duration, error) {
		return cpuDuring(s.server, func() error { return forEach(renewalSample, func(i int) error { return machine(i).pass(ctx, force) }) })
	}
	fullReads, readErr := passes(false)
	cpu, err := passes(true)
	filled, sizeErr := s.databaseBytes(ctx)
	if err := errors.Join(readErr, err, sizeErr); err != nil {
		return costs, err
	}
	costs.renewal, costs.bytesPerRecord = cpu/renewalSample, (filled-empty)/float64(size+renewalSample)
	if err := f.measureIdle(ctx, s.server, machine, &costs); err != nil {
		return costs, err
	}
	costs.idle += fullReads / renewalSample
	if text := problem.Load(); text != nil {
		return costs, fmt.Errorf("a machine reported: %s", *text)
	}
	return costs, nil
}

// measureIdle starts the machines' watches with a shortened check interval, and scales their cost to the default one.
func (f pinnaceFleet) measureIdle(ctx context.Context, s *server, machine func(int) fleetMachine, costs *fleetCosts) error {
	fmt.Fprintf(os.Stderr, "%s: starting %d machines\n", costs.name, costs.machines)
	var requests atomic.Int64
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { requests.Add(1) }})
	interval := time.Duration(float64(costs.machines) / checkRate * float64(time.Second))
	// Spread the starts over an interval, so that the checks arrive evenly.
	starts := rate.NewLimiter(checkRate, 1)
	err := forEach(costs.machines, func(i int) error {
		started, renewal := make(chan struct{}), machine(i).renewal()
		renewal.CheckInterval = interval
		if err := starts.Wait(ctx); err != nil {
			return err
		}
		once := sync.OnceFunc(func() { close(started) })
		running.Go(func() {
			defer once()
			stop(renewal.Watch(ctx, nil, func(machinecli.Result) { once() }))
		})
		<-started
		return nil
	})
	pause := func(duration time.Duration) error {
		select {
		case <-ctx.Done():
		case <-time.After(duration):
		}
		return context.Cause(ctx)
	}
	// The first pause of a machine is shorter than the others.
	if err == nil {
		err = pause(interval)
	}
	if err != nil {
		return errors.Join(err, context.Cause(ctx))
	}
	requests.Store(0)
	cpu, err := cpuDuring(s, func() error { return pause(f.window) })
	if err != nil {
		return err
	}
	machineDays := f.window.Seconds() * checkRate * machinecli.DefaultCheckInterval.Seconds() / day.Seconds()
	costs.idle, costs.requests = time.Duration(float64(cpu)/machineDays), float64(requests.Load())/machineDays
	costs.memory, err = anonymousMemory(s.processes)
	return err
}

func (s *revokingServer) databaseBytes(ctx context.Context) (float64, error) {
	time.Sleep(200 * time.Millisecond) // etcd commits to its file in batches
	metrics, err := s.admin.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return 0, err
	}
	size := regexp.MustCompile(`(?m)^apiserver_storage_size_bytes\S* (\S+)$`).FindSubmatch(metrics)
	if size == nil {
		return 0, errors.New("metric apiserver_storage_size_bytes not found")
	}
	return strconv.ParseFloat(string(size[1]), 64)
}

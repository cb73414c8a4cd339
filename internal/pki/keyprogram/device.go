// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

const (
	// A request waits for up to timeout for its turn, and the program has as long again.
	timeout = 10 * time.Second
	// These limits keep a slow device from holding the requests that the server can have in flight.
	maxRunning = 4
	maxWaiting = 28
	// An idle key is tested every probePeriod, and an unavailable one every retryPeriod.
	probePeriod   = 30 * time.Second
	retryPeriod   = 2 * time.Second
	monitorPeriod = 250 * time.Millisecond
	// probeMessage is not DER, so its signature is of no use as a certificate or CRL.
	probeMessage = "Pinnace checks that this key can sign."
)

// Programs runs the key programs of one directory. It is safe for concurrent use.
type Programs struct {
	dir                               string
	timeout, probePeriod, retryPeriod time.Duration

	mu      sync.Mutex
	devices map[string]*device
}

// New returns the programs in dir. If dir is empty, every external key is unavailable.
func New(dir string) *Programs {
	return &Programs{
		dir: dir, timeout: timeout, probePeriod: probePeriod, retryPeriod: retryPeriod, devices: map[string]*device{},
	}
}

// Enabled reports whether there is a directory.
func (p *Programs) Enabled() bool { return p.dir != "" }

// Bind returns the CA with an external key that can sign. Monitor must then cover that key. Other CAs are unchanged.
func (p *Programs) Bind(ctx context.Context, ca certgen.CA) certgen.CA {
	if ca.External() == nil {
		return ca
	}
	key := *ca.External()
	p.mu.Lock()
	defer p.mu.Unlock()
	id := fmt.Sprintf("%s %q %q", ca.ID(), key.Program, key.Name)
	if p.devices[id] == nil {
		p.devices[id] = p.newDevice(ctx, ca.External())
	}
	key.Device, ca.Signer = p.devices[id], &key
	return ca
}

// device is the state of one key. After a failure it refuses to sign at once, until a probe succeeds. So no request
// waits for a device that is known to be unavailable.
type device struct {
	programs *Programs
	key      *certgen.ExternalKey
	// ctx has the logger. It is never canceled, because requests in flight sign during shutdown.
	ctx     context.Context
	running chan struct{}
	calls   atomic.Int32
	probing atomic.Bool

	mu       sync.Mutex
	err      error
	lastCall time.Time
}

func (p *Programs) newDevice(ctx context.Context, key *certgen.ExternalKey) *device {
	return &device{programs: p, key: key, ctx: context.WithoutCancel(ctx), running: make(chan struct{}, maxRunning)}
}

func (d *device) Err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.err
}

func (d *device) Sign(digest []byte, hash crypto.Hash) ([]byte, error) {
	busy := func() error { return fmt.Errorf("too many requests wait for key program %s", d.key.Program) }
	calls := d.calls.Add(1)
	defer d.calls.Add(-1)
	if calls > maxRunning+maxWaiting {
		return nil, busy()
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	select {
	case d.running <- struct{}{}:
		defer func() { <-d.running }()
	case <-time.After(d.programs.timeout):
		return nil, busy()
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return d.call(d.ctx, digest, hash)
}

func (d *device) call(ctx context.Context, digest []byte, hash crypto.Hash) ([]byte, error) {
	signature, err := d.programs.sign(ctx, d.key, digest, hash)
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, ctx.Err()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if logger := klog.FromContext(ctx); err != nil && (d.err == nil || d.err.Error() != err.Error()) {
		logger.Error(nil, "An external CA key is unavailable; will retry", "cause", Describe(err))
	} else if err == nil && d.err != nil {
		logger.Info("An external CA key is available again", "program", d.key.Program)
	}
	d.err, d.lastCall = err, time.Now()
	return signature, err
}

func (d *device) probeIsDue() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	idle := time.Since(d.lastCall)
	return idle >= d.programs.probePeriod || (d.err != nil && idle >= d.programs.retryPeriod)
}

func (d *device) probe(ctx context.Context) {
	message := []byte(probeMessage)
	if _, signsMessage := d.key.Public().(ed25519.PublicKey); signsMessage {
		_, _ = d.call(ctx, message, 0) // Err has the result
		return
	}
	digest := sha256.Sum256(message)
	_, _ = d.call(ctx, digest[:], crypto.SHA256)
}

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var availability = sync.OnceValue(func() *metrics.GaugeVec {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Name: "pinnace_external_key_available", StabilityLevel: metrics.ALPHA,
		Help: "1 if the last signature of a CA key in a device succeeded on this replica, otherwise 0.",
	}, []string{"authority", "key"})
	legacyregistry.MustRegister(gauge)
	return gauge
})

// Monitor probes the external keys and exports their state, until ctx is done. inUse returns the bound keys of each CA.
// changed is called when a key becomes available or unavailable.
func (p *Programs) Monitor(ctx context.Context, inUse func() map[string][]certgen.CA, changed func()) {
	var probes sync.WaitGroup
	defer probes.Wait()
	type series struct{ authority, key string }
	var previous map[series]float64
	for {
		current, differs := map[series]float64{}, false
		for authority, keys := range inUse() {
			for _, key := range keys {
				d, s := key.External().Device.(*device), series{authority, key.ID()}
				if d.probeIsDue() && !d.probing.Swap(true) {
					probes.Go(func() { d.probe(ctx); d.probing.Store(false) })
				}
				current[s] = 0
				if d.Err() == nil {
					current[s] = 1
				}
				availability().WithLabelValues(s.authority, s.key).Set(current[s])
				before, known := previous[s]
				differs = differs || (known && before != current[s]) || (!known && current[s] == 0)
			}
		}
		for s := range previous {
			if _, remains := current[s]; !remains {
				availability().DeleteLabelValues(s.authority, s.key)
			}
		}
		previous = current
		if differs {
			changed()
		}
		period := monitorPeriod
		if len(current) == 0 {
			period = retryPeriod
		}
		if !sleep.For(ctx, period) {
			return
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/sleep"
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
	// logins maps each key's signers.ExternalKey to its *login.
	logins sync.Map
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
// configured is the CA's entry in the signers configuration, or nil.
func (p *Programs) Bind(ctx context.Context, ca certs.CA, configured *signers.ExternalKey) certs.CA {
	if ca.External() == nil {
		return ca
	}
	key := *ca.External()
	p.mu.Lock()
	defer p.mu.Unlock()
	id := fmt.Sprintf("%s %q %q %q", ca.ID(), key.Program, key.Name, ptr.Deref(configured, signers.ExternalKey{}))
	if p.devices[id] == nil {
		p.devices[id] = p.newDevice(ctx, ca.External(), configured)
	}
	key.Device, ca.Signer = p.devices[id], &key
	return ca
}

// BindForTrial is like Bind, for a key that is not monitored. The result knows nothing of earlier failures.
func (p *Programs) BindForTrial(ctx context.Context, ca certs.CA, configured *signers.ExternalKey) certs.CA {
	if ca.External() == nil {
		return ca
	}
	key := *ca.External()
	key.Device = p.newDevice(ctx, ca.External(), configured)
	return certs.CA{Chain: ca.Chain, Signer: &key}
}

// device is the state of one key. After a failure it refuses to sign at once, until a probe succeeds. So no request
// waits for a device that is known to be unavailable.
type device struct {
	programs *Programs
	// key starts as the stored reference. relocate can replace it with one from the configuration.
	key        atomic.Pointer[certs.ExternalKey]
	configured *signers.ExternalKey
	firstProbe sync.Once
	// ctx has the logger. It is never canceled, because requests in flight sign during shutdown.
	ctx     context.Context
	running chan struct{}
	calls   atomic.Int32
	probing atomic.Bool

	mu       sync.Mutex
	err      error
	logged   lasterror.Tracker
	lastCall time.Time
}

func (p *Programs) newDevice(ctx context.Context, key *certs.ExternalKey, configured *signers.ExternalKey) *device {
	d := &device{programs: p, configured: configured, ctx: context.WithoutCancel(ctx), running: make(chan struct{}, maxRunning)}
	d.key.Store(key)
	return d
}

// relocate follows a renamed program or key. The configuration can also name the CA's next key, so the public key decides.
func (d *device) relocate(ctx context.Context) {
	key := d.key.Load()
	if d.configured == nil {
		return
	}
	for _, name := range slices.Compact([]string{d.configured.Name, key.Name}) {
		if d.configured.Program == key.Program && name == key.Name {
			return
		}
		public, err := d.programs.publicKey(ctx, d.configured.Program, name)
		if err == nil && public.(interface{ Equal(crypto.PublicKey) bool }).Equal(key.Public()) {
			d.key.Store(certs.NewExternalKey(d.configured.Program, name, public))
			return
		}
	}
}

func (d *device) Program() string { return d.key.Load().Program }

func (d *device) Err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.err
}

func (d *device) Sign(digest []byte, hash crypto.Hash) ([]byte, error) {
	busy := func() error { return fmt.Errorf("too many requests wait for key program %s", d.Program()) }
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
	key, began := d.key.Load(), time.Now()
	signature, err := d.programs.sign(ctx, key, digest, hash)
	if err != nil && time.Since(began) < d.programs.timeout {
		d.relocate(ctx)
		if moved := d.key.Load(); moved != key {
			signature, err = d.programs.sign(ctx, moved, digest, hash)
		}
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, ctx.Err()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if logger, changed := klog.FromContext(ctx), d.logged.Changed(err); changed && err != nil {
		logger.Error(nil, "An external CA key is unavailable; will retry", "cause", Describe(err))
	} else if changed {
		logger.Info("An external CA key is available again", "program", d.Program())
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
	d.firstProbe.Do(func() { d.relocate(ctx) })
	input, hash := []byte(probeMessage), hashOf(d.key.Load().Public())
	if hash != 0 {
		digest := hash.New()
		digest.Write(input)
		input = digest.Sum(nil)
	}
	_, _ = d.call(ctx, input, hash) // Err has the result
}

// hashOf returns the hash with which crypto/x509 signs for a key. A cloud KMS refuses any other.
func hashOf(public crypto.PublicKey) crypto.Hash {
	switch key := certs.KeyTypeOf(public); {
	case key.Algorithm == x509.Ed25519:
		return 0
	case key.Algorithm == x509.ECDSA && key.Bits == 384:
		return crypto.SHA384
	case key.Algorithm == x509.ECDSA && key.Bits == 521:
		return crypto.SHA512
	}
	return crypto.SHA256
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
func (p *Programs) Monitor(ctx context.Context, inUse func() map[string][]certs.CA, changed func()) {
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/component-base/metrics"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestConfigIsComplete(t *testing.T) {
	t.Parallel()
	_, err := New(t.Context(), Config{Namespace: "x", Name: "y"})
	for _, want := range []string{"Secrets: required", "Dynamic: required", "ServingNames: required", "Service: required"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error: %v, want %s", err, want)
		}
	}
}

func testConcurrentStartup(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	replicas := make([]*Controller, 4)
	var starting sync.WaitGroup
	for n := range replicas {
		starting.Go(func() {
			var err error
			if replicas[n], err = New(t.Context(), i.config); err != nil {
				t.Error(err)
			}
		})
	}
	starting.Wait()
	if t.Failed() {
		return
	}
	state := i.stored(t)
	for _, replica := range replicas {
		cert, key := replica.CurrentCertKeyContent()
		if !bytes.Equal(cert, state.Serving.CertPEM) || !bytes.Equal(key, state.Serving.KeyPEM) {
			t.Errorf("a replica serves\n%s\nbut the Secret has\n%s", cert, state.Serving.CertPEM)
		}
	}
	if diff := cmp.Diff(string(state.Bundle()), i.caBundle(t)); diff != "" {
		t.Errorf("caBundle (-want +got):\n%s", diff)
	}
	if len(state.FormerCAs) > 0 || state.NextCA.Certificate != nil || i.secret(t).Type != corev1.SecretTypeTLS {
		t.Errorf("got state %v, want a single CA in a Secret of type kubernetes.io/tls", state)
	}
}

// testTwoSecrets checks that kube-apiserver trusts both CAs during a rolling update in which the old and new replicas use
// different Secrets.
func testTwoSecrets(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	next := &installation{admin: i.admin, config: i.config}
	next.config.Name, next.config.Secrets = "pinnace-next", i.admin.CoreV1()
	replicas := []*Controller{i.start(t), next.start(t)}
	bundle := ""
	for range 3 {
		bundle = i.caBundle(t)
		for _, replica := range replicas {
			require.NoError(t, replica.reconcile(t.Context()))
		}
	}
	if after := i.caBundle(t); after != bundle {
		t.Errorf("the caBundle keeps changing: it was\n%s\nand is\n%s", bundle, after)
	}
	for _, state := range []State{i.stored(t), next.stored(t)} {
		if !strings.Contains(bundle, string(state.CA.CertPEM)) {
			t.Errorf("the caBundle lacks the CA of a Secret:\n%s", bundle)
		}
	}
}

func testEdited(t *testing.T, i *installation) {
	i.allowSecret(t)
	replica := i.start(t)
	before := i.stored(t)
	served, _ := replica.CurrentCertKeyContent()

	// An invalid Secret is not overwritten, and the replica keeps serving its certificate.
	edited := i.secret(t)
	edited.Data["tls.crt"] = []byte("rubbish")
	_, err := i.admin.CoreV1().Secrets(edited.Namespace).Update(t.Context(), edited, metav1.UpdateOptions{})
	require.NoError(t, err)
	const want = "the Secret edited/pinnace-serving: tls.crt is invalid: "
	if err := replica.reconcile(t.Context()); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error: %v, want %s", err, want)
	}
	if _, err := New(t.Context(), i.config); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("starting a new replica returned %v, want %s", err, want)
	}
	if got, _ := replica.CurrentCertKeyContent(); !bytes.Equal(got, served) || string(i.secret(t).Data["tls.crt"]) != "rubbish" {
		t.Error("the served certificate changed, or the invalid Secret was overwritten")
	}

	// A deleted Secret is recreated with the same CA and serving certificate, and a CA rotation starts.
	i.deleteSecret(t)
	require.NoError(t, replica.reconcile(t.Context()))
	after := i.stored(t)
	if !after.CA.Certificate.Equal(before.CA.Certificate) || !bytes.Equal(after.Serving.CertPEM, served) || after.NextCA.Certificate == nil {
		t.Errorf("want the same CA and certificate plus a next CA; the bundle is\n%s\nand before the deletion was\n%s", after.Bundle(), before.Bundle())
	}

	// The certificate in an immutable Secret is used until it expires.
	edited = i.secret(t)
	edited.Immutable = new(true)
	_, err = i.admin.CoreV1().Secrets(edited.Namespace).Update(t.Context(), edited, metav1.UpdateOptions{})
	require.NoError(t, err)
	i.clock.Step(61 * day)
	if got, _ := i.start(t).CurrentCertKeyContent(); !bytes.Equal(got, served) {
		t.Error("a new replica does not serve the Secret's certificate")
	}
	i.clock.Step(30 * day)
	if _, err := New(t.Context(), i.config); err == nil || !strings.Contains(err.Error(), "writing the Secret edited/pinnace-serving: ") {
		t.Errorf("starting a replica with an expired certificate returned %v, want an error about writing the Secret", err)
	}
}

// racingSecrets calls beforeUpdate before the first Update, to simulate a concurrent writer.
type racingSecrets struct {
	corev1client.SecretInterface
	beforeUpdate func()
}

func (r *racingSecrets) Update(ctx context.Context, secret *corev1.Secret, options metav1.UpdateOptions) (*corev1.Secret, error) {
	if beforeUpdate := r.beforeUpdate; beforeUpdate != nil {
		r.beforeUpdate = nil
		beforeUpdate()
	}
	return r.SecretInterface.Update(ctx, secret, options)
}

func testWriteConflicts(t *testing.T, i *installation) {
	i.allowSecret(t)
	fast, slow := i.start(t), i.start(t)
	untouched := slow.secrets
	for name, change := range map[string]func(){
		"with a new certificate": func() { i.clock.Step(61 * day) },
		"with a deleted Secret":  func() { i.deleteSecret(t) },
	} {
		change()
		happened := false
		slow.secrets = &racingSecrets{untouched, func() {
			happened = true
			require.NoError(t, fast.reconcile(t.Context()))
		}}
		require.NoError(t, slow.reconcile(t.Context()))
		served, _ := slow.CurrentCertKeyContent()
		if want, _ := fast.CurrentCertKeyContent(); !happened || !bytes.Equal(served, want) || !bytes.Equal(i.secret(t).Data["tls.crt"], want) {
			t.Errorf("%s: the slower replica serves\n%s\nbut the faster one serves\n%s", name, served, want)
		}
	}
	// A Secret that is deleted between the read and the write is recreated.
	i.clock.Step(61 * day)
	slow.secrets = &racingSecrets{untouched, func() { i.deleteSecret(t) }}
	require.NoError(t, slow.reconcile(t.Context()))
	if served, _ := slow.CurrentCertKeyContent(); !bytes.Equal(i.secret(t).Data["tls.crt"], served) {
		t.Error("the served certificate is not in the Secret")
	}
}

type logRecorder struct {
	lock  sync.Mutex
	lines []string
}

func (l *logRecorder) context(ctx context.Context) context.Context {
	return klog.NewContext(ctx, funcr.New(func(_, args string) {
		l.lock.Lock()
		defer l.lock.Unlock()
		l.lines = append(l.lines, args)
	}, funcr.Options{}))
}

func (l *logRecorder) count(words ...string) int {
	l.lock.Lock()
	defer l.lock.Unlock()
	n := 0
	for _, line := range l.lines {
		if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) }) {
			n++
		}
	}
	return n
}

// testAPIServiceLater checks that the controller starts without an APIService, and injects the caBundle once one is
// created.
func testAPIServiceLater(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	var log logRecorder
	ctx, cancel := context.WithCancel(log.context(t.Context()))
	c, err := newController(i.config, servercerts.NewExpiryGauge())
	require.NoError(t, err)
	require.NoError(t, c.start(ctx))
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	defer running.Wait()
	defer cancel()

	if log.count("create the APIService", "v1.later.pinnace.example") > 0 {
		t.Errorf("the missing APIService was logged during startup: %q", log.lines)
	}
	for range registrationPeriod/retryPeriod + 3 {
		require.Until(t, "Run to start its timer", i.clock.HasWaiters)
		i.clock.Step(retryPeriod)
	}
	require.Until(t, "Run to start its timer", i.clock.HasWaiters)
	if n := log.count("create the APIService", "v1.later.pinnace.example"); n != 1 {
		t.Errorf("the missing APIService was logged %d times, want once: %q", n, log.lines)
	}
	i.register(t, 443)
	i.clock.Step(retryPeriod)
	require.Until(t, "the caBundle to be injected", func() bool { return i.caBundle(t) == string(i.stored(t).Bundle()) })
	require.Until(t, "the recovery to be logged", func() bool { return log.count("reconciliation recovered", "v1.later.pinnace.example") == 1 })
}

// testWatch checks that watch events trigger a reconciliation. Polling cannot trigger one, because the fake clock never advances.
func testWatch(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	c := i.start(t)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	defer running.Wait()
	defer cancel()

	_, err := i.apiServices.Patch(t.Context(), i.config.APIServices[0], types.MergePatchType, []byte(`{"spec":{"caBundle":null}}`), metav1.PatchOptions{})
	require.NoError(t, err)
	require.Until(t, "the caBundle to be restored", func() bool { return i.caBundle(t) == string(i.stored(t).Bundle()) })
	i.deleteSecret(t)
	require.Until(t, "the Secret to be recreated and the next CA published", func() bool {
		secret, err := i.admin.CoreV1().Secrets(i.config.Namespace).Get(t.Context(), i.config.Name, metav1.GetOptions{})
		if err != nil {
			return false
		}
		state, err := Load(secret.Data)
		require.NoError(t, err)
		return state.NextCA.Certificate != nil && i.caBundle(t) == string(state.Bundle())
	})
}

func testOtherService(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	var log logRecorder
	config := i.config
	config.Service = "other"
	other, err := newController(config, servercerts.NewExpiryGauge())
	require.NoError(t, err)
	require.NoError(t, other.start(log.context(t.Context())))
	if got := i.caBundle(t); got != "" {
		t.Errorf("the caBundle of another Service's APIService was written: %s", got)
	}
	if n := log.count("caBundle is not updated", "v1.elsewhere.pinnace.example"); n != 1 {
		t.Errorf("the skipped APIService was logged %d times, want once: %q", n, log.lines)
	}
	i.start(t)
	if got := i.caBundle(t); got != string(i.stored(t).Bundle()) {
		t.Errorf("got caBundle %s, want the CA of the APIService's own Service", got)
	}
}

func testPermissions(t *testing.T, i *installation) {
	i.register(t, 443)
	_, err := New(t.Context(), i.config)
	const want = `the Secret permissions/pinnace-serving cannot be read or created: secrets "pinnace-serving" is forbidden: User "pinnace-permissions" cannot get resource`
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error: %v, want %s", err, want)
	}
	i.allowSecret(t)
	var log logRecorder
	c, err := newController(i.config, servercerts.NewExpiryGauge())
	require.NoError(t, err)
	for range 2 {
		require.NoError(t, c.start(log.context(t.Context())))
	}
	if n := log.count("grant get and patch on the APIService", "v1.permissions.pinnace.example"); n != 1 {
		t.Errorf("the missing permission was logged %d times, want once: %q", n, log.lines)
	}
	i.allowAPIServices(t)
	require.Until(t, "the caBundle to be injected", func() bool {
		require.NoError(t, c.reconcile(t.Context()))
		return i.caBundle(t) == string(i.stored(t).Bundle())
	})
}

func testUnreachable(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	i.unreachable.Store(true)
	ctx, cancel := context.WithTimeoutCause(t.Context(), 2*time.Second, context.DeadlineExceeded)
	defer cancel()
	if _, err := New(ctx, i.config); err == nil || !strings.Contains(err.Error(), "simulated outage") {
		t.Errorf("error: %v, want the connection error", err)
	}
	// kube-apiserver recovers while a replica is starting.
	var log logRecorder
	c, err := newController(i.config, servercerts.NewExpiryGauge())
	require.NoError(t, err)
	var starting sync.WaitGroup
	starting.Go(func() { err = c.start(log.context(t.Context())) })
	require.Until(t, "the outage to be logged", func() bool { return log.count("unreachable/pinnace-serving", "simulated outage") == 1 })
	i.unreachable.Store(false)
	starting.Wait()
	require.NoError(t, err)

	// kube-apiserver is unreachable when the certificate is due for renewal.
	served, _ := c.CurrentCertKeyContent()
	i.unreachable.Store(true)
	i.clock.Step(61 * day)
	if err := c.reconcile(t.Context()); err == nil {
		t.Error("reconcile succeeded during the outage")
	}
	if got, _ := c.CurrentCertKeyContent(); !bytes.Equal(got, served) {
		t.Error("the replica serves a certificate that was never stored")
	}
	i.unreachable.Store(false)
	require.NoError(t, c.reconcile(t.Context()))
	if got, _ := c.CurrentCertKeyContent(); bytes.Equal(got, served) {
		t.Error("the certificate was not renewed")
	}
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	registry, gauge := metrics.NewKubeRegistry(), servercerts.NewExpiryGauge()
	registry.MustRegister(gauge)
	c := &Controller{expiry: gauge}
	var state State
	var err error
	for _, want := range []string{"ca 1830395045 serving 1775099045", "ca 1830395045 next-ca 1830398645 serving 1775099045", "ca 1830398645 serving 1775106245"} {
		state, _, err = state.Next(Inputs{Now: now, Names: []string{"a.example"}, Lost: state.NextCA.Certificate == nil})
		require.NoError(t, err)
		if state.NextCA.Certificate != nil {
			state.NextPublished = now
		}
		now = now.Add(time.Hour)
		c.adoptState(state)
		families, err := registry.Gather()
		require.NoError(t, err)
		var got []string
		for _, family := range families {
			if family.GetName() != "pinnace_serving_certificate_expiration_timestamp_seconds" {
				t.Errorf("unexpected metric %s", family.GetName())
			}
			for _, metric := range family.GetMetric() {
				got = append(got, fmt.Sprintf("%s %.0f", metric.GetLabel()[0].GetValue(), metric.GetGauge().GetValue()))
			}
		}
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" {
			t.Errorf("metric (-want +got):\n%s", diff)
		}
	}
}

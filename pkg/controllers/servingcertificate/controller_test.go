// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcertificate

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
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/pki/expiry"
	"github.com/pinnace-io/pinnace/pkg/pki/rotation"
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

// testTogether: replicas that start at once agree on one certificate.
func testTogether(t *testing.T, i *installation) {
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
			t.Errorf("a replica shows\n%s\nin the Secret is\n%s", cert, state.Serving.CertPEM)
		}
	}
	if diff := cmp.Diff(string(state.Bundle()), i.caBundle(t)); diff != "" {
		t.Errorf("caBundle (-want +got):\n%s", diff)
	}
	if len(state.FormerCAs) > 0 || state.NextCA.Certificate != nil || i.secret(t).Type != corev1.SecretTypeTLS {
		t.Errorf("there is more than one CA: %v", state)
	}
}

// testTwoSecrets: while replicas are replaced by others with another Secret, kube-apiserver trusts both.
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
			require.NoError(t, replica.round(t.Context()))
		}
	}
	if after := i.caBundle(t); after != bundle {
		t.Errorf("the caBundle doesn't come to rest: it was\n%s\nand is\n%s", bundle, after)
	}
	for _, state := range []rotation.State{i.stored(t), next.stored(t)} {
		if !strings.Contains(bundle, string(state.CA.CertPEM)) {
			t.Errorf("the caBundle lacks the CA of a Secret:\n%s", bundle)
		}
	}
}

// testEdited: what somebody does to the Secret.
func testEdited(t *testing.T, i *installation) {
	i.allowSecret(t)
	replica := i.start(t)
	before := i.stored(t)
	shown, _ := replica.CurrentCertKeyContent()

	// One that can't be understood is left as it is, and the replica shows what it has.
	edited := i.secret(t)
	edited.Data["tls.crt"] = []byte("rubbish")
	_, err := i.admin.CoreV1().Secrets(edited.Namespace).Update(t.Context(), edited, metav1.UpdateOptions{})
	require.NoError(t, err)
	const want = "the Secret edited/pinnace-serving: tls.crt is invalid: "
	if err := replica.round(t.Context()); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error: %v, want %s", err, want)
	}
	if _, err := New(t.Context(), i.config); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error of a new replica: %v, want %s", err, want)
	}
	if got, _ := replica.CurrentCertKeyContent(); !bytes.Equal(got, shown) || string(i.secret(t).Data["tls.crt"]) != "rubbish" {
		t.Error("the certificate has changed")
	}

	// One that is deleted comes back, with a next CA.
	i.deleteSecret(t)
	require.NoError(t, replica.round(t.Context()))
	after := i.stored(t)
	if !after.CA.Certificate.Equal(before.CA.Certificate) || !bytes.Equal(after.Serving.CertPEM, shown) || after.NextCA.Certificate == nil {
		t.Errorf("after the deletion it is\n%s\nit was\n%s", after.Bundle(), before.Bundle())
	}

	// One that can't be written is used as long as it is good.
	edited = i.secret(t)
	edited.Immutable = ptr.To(true)
	_, err = i.admin.CoreV1().Secrets(edited.Namespace).Update(t.Context(), edited, metav1.UpdateOptions{})
	require.NoError(t, err)
	i.clock.Step(61 * day)
	if got, _ := i.start(t).CurrentCertKeyContent(); !bytes.Equal(got, shown) {
		t.Error("a new replica shows another certificate than what is in the Secret")
	}
	i.clock.Step(30 * day)
	if _, err := New(t.Context(), i.config); err == nil || !strings.Contains(err.Error(), "writing the Secret edited/pinnace-serving: ") {
		t.Errorf("error of a new replica with an expired certificate: %v", err)
	}
}

// overtaken has something happen before its first write.
type overtaken struct {
	corev1client.SecretInterface
	by func()
}

// Update implements corev1client.SecretInterface.
func (o *overtaken) Update(ctx context.Context, secret *corev1.Secret, options metav1.UpdateOptions) (*corev1.Secret, error) {
	if by := o.by; by != nil {
		o.by = nil
		by()
	}
	return o.SecretInterface.Update(ctx, secret, options)
}

// testOvertaken: the other replica is faster, between reading and writing.
func testOvertaken(t *testing.T, i *installation) {
	i.allowSecret(t)
	fast, slow := i.start(t), i.start(t)
	untouched := slow.secrets
	for name, change := range map[string]func(){
		"with a new certificate": func() { i.clock.Step(61 * day) },
		"with a deleted Secret":  func() { i.deleteSecret(t) },
	} {
		change()
		happened := false
		slow.secrets = &overtaken{untouched, func() {
			happened = true
			require.NoError(t, fast.round(t.Context()))
		}}
		require.NoError(t, slow.round(t.Context()))
		shown, _ := slow.CurrentCertKeyContent()
		if want, _ := fast.CurrentCertKeyContent(); !happened || !bytes.Equal(shown, want) || !bytes.Equal(i.secret(t).Data["tls.crt"], want) {
			t.Errorf("%s: the slow one shows\n%s\nthe fast one\n%s", name, shown, want)
		}
	}
	// Deleted in between: it is written again.
	i.clock.Step(61 * day)
	slow.secrets = &overtaken{untouched, func() { i.deleteSecret(t) }}
	require.NoError(t, slow.round(t.Context()))
	if shown, _ := slow.CurrentCertKeyContent(); !bytes.Equal(i.secret(t).Data["tls.crt"], shown) {
		t.Error("what is shown is not in the Secret")
	}
}

// journal keeps what is logged.
type journal struct {
	lock  sync.Mutex
	lines []string
}

func (j *journal) context(ctx context.Context) context.Context {
	return klog.NewContext(ctx, funcr.New(func(_, args string) {
		j.lock.Lock()
		defer j.lock.Unlock()
		j.lines = append(j.lines, args)
	}, funcr.Options{}))
}

// count returns how many lines have all of some words.
func (j *journal) count(words ...string) int {
	j.lock.Lock()
	defer j.lock.Unlock()
	n := 0
	for _, line := range j.lines {
		if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) }) {
			n++
		}
	}
	return n
}

// testAPIServiceLater: there is a certificate without an APIService, which gets its caBundle when it comes.
func testAPIServiceLater(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	var log journal
	ctx, cancel := context.WithCancel(log.context(t.Context()))
	c, err := newController(i.config, expiry.New())
	require.NoError(t, err)
	require.NoError(t, c.start(ctx))
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	defer running.Wait()
	defer cancel()

	for range 3 {
		eventually(t, "it waits", i.clock.HasWaiters)
		i.clock.Step(retryPeriod)
	}
	eventually(t, "it waits", i.clock.HasWaiters)
	if n := log.count("create the APIService", "v1.later.pinnace.example"); n != 1 {
		t.Errorf("it says %d times what to apply: %q", n, log.lines)
	}
	i.register(t, 443)
	i.clock.Step(retryPeriod)
	eventually(t, "the APIService has its caBundle", func() bool { return i.caBundle(t) == string(i.stored(t).Bundle()) })
	eventually(t, "it says that all is well", func() bool { return log.count("reconciliation recovered", "v1.later.pinnace.example") == 1 })
}

// testWatched: what somebody changes is mended while the clock stands still.
func testWatched(t *testing.T, i *installation) {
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
	eventually(t, "the APIService has its caBundle again", func() bool { return i.caBundle(t) == string(i.stored(t).Bundle()) })
	i.deleteSecret(t)
	eventually(t, "the Secret is there again, and the next CA published", func() bool {
		secret, err := i.admin.CoreV1().Secrets(i.config.Namespace).Get(t.Context(), i.config.Name, metav1.GetOptions{})
		if err != nil {
			return false
		}
		state, err := rotation.Load(secret.Data)
		require.NoError(t, err)
		return state.NextCA.Certificate != nil && i.caBundle(t) == string(state.Bundle())
	})
}

// testElsewhere: an APIService that leads to another server is not ours to write.
func testElsewhere(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	var log journal
	config := i.config
	config.Service = "other"
	other, err := newController(config, expiry.New())
	require.NoError(t, err)
	require.NoError(t, other.start(log.context(t.Context())))
	if got := i.caBundle(t); got != "" {
		t.Errorf("its caBundle is written: %s", got)
	}
	if n := log.count("caBundle is not updated", "v1.elsewhere.pinnace.example"); n != 1 {
		t.Errorf("it says %d times that it's left alone: %q", n, log.lines)
	}
	i.start(t)
	if got := i.caBundle(t); got != string(i.stored(t).Bundle()) {
		t.Errorf("that of the Service which it leads to has written the caBundle %s", got)
	}
}

// testPermissions: without them it says which are missing.
func testPermissions(t *testing.T, i *installation) {
	i.register(t, 443)
	_, err := New(t.Context(), i.config)
	const want = `the Secret permissions/pinnace-serving cannot be read or created: secrets "pinnace-serving" is forbidden: User "pinnace-permissions" cannot get resource`
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error: %v, want %s", err, want)
	}
	i.allowSecret(t)
	var log journal
	c, err := newController(i.config, expiry.New())
	require.NoError(t, err)
	for range 2 {
		require.NoError(t, c.start(log.context(t.Context())))
	}
	if n := log.count("grant get and patch on the APIService", "v1.permissions.pinnace.example"); n != 1 {
		t.Errorf("it says %d times what to grant: %q", n, log.lines)
	}
	i.allowAPIServices(t)
	eventually(t, "the APIService has its caBundle", func() bool {
		require.NoError(t, c.round(t.Context()))
		return i.caBundle(t) == string(i.stored(t).Bundle())
	})
}

// testOptional upgrades the manifests after the image: the APIService and the permission for it appear while the server runs.
func testOptional(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.config.Optional = i.config.APIServices
	replica := i.start(t)
	if awaited := replica.look(t.Context()); len(awaited) > 0 {
		t.Errorf("a rotation would wait for %v", awaited)
	}
	i.allowAPIServices(t)
	i.register(t, 443)
	eventually(t, "the APIService has its caBundle", func() bool {
		require.NoError(t, replica.round(t.Context()))
		return i.caBundle(t) == string(i.stored(t).Bundle())
	})
}

// testAway: kube-apiserver can't be reached.
func testAway(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.register(t, 443)
	i.away.Store(true)
	ctx, cancel := context.WithTimeoutCause(t.Context(), 2*time.Second, context.DeadlineExceeded)
	defer cancel()
	if _, err := New(ctx, i.config); err == nil || !strings.Contains(err.Error(), "the road is closed") {
		t.Errorf("error: %v, want why there is no certificate", err)
	}
	// It comes back while a replica waits for it.
	var log journal
	c, err := newController(i.config, expiry.New())
	require.NoError(t, err)
	var starting sync.WaitGroup
	starting.Go(func() { err = c.start(log.context(t.Context())) })
	eventually(t, "it says what it waits for", func() bool { return log.count("away/pinnace-serving", "the road is closed") == 1 })
	i.away.Store(false)
	starting.Wait()
	require.NoError(t, err)

	// It goes away while the certificate has to be renewed.
	shown, _ := c.CurrentCertKeyContent()
	i.away.Store(true)
	i.clock.Step(61 * day)
	if err := c.round(t.Context()); err == nil {
		t.Error("no error")
	}
	if got, _ := c.CurrentCertKeyContent(); !bytes.Equal(got, shown) {
		t.Error("it shows another certificate, which is in no Secret")
	}
	i.away.Store(false)
	require.NoError(t, c.round(t.Context()))
	if got, _ := c.CurrentCertKeyContent(); bytes.Equal(got, shown) {
		t.Error("the certificate was not renewed")
	}
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	registry, gauge := metrics.NewKubeRegistry(), expiry.New()
	registry.MustRegister(gauge)
	c := &Controller{expiry: gauge}
	var state rotation.State
	var err error
	for _, want := range []string{"ca 1830395045 serving 1775099045", "ca 1830395045 next-ca 1830398645 serving 1775099045", "ca 1830398645 serving 1775106245"} {
		state, _, err = state.Next(rotation.Situation{Now: now, Names: []string{"a.example"}, Lost: state.NextCA.Certificate == nil})
		require.NoError(t, err)
		if state.NextCA.Certificate != nil {
			state.NextPublished = now
		}
		now = now.Add(time.Hour)
		c.use(state)
		families, err := registry.Gather()
		require.NoError(t, err)
		var got []string
		for _, family := range families {
			if family.GetName() != "pinnace_serving_certificate_expiration_timestamp_seconds" {
				t.Errorf("metric %s", family.GetName())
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

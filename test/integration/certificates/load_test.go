// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	abandonedCSRs = 100_000
	// Latency is measured in 20 windows of five seconds. The cleaner runs only in alternate windows, so that background noise
	// affects both sets of results equally.
	windows = 20
	window  = 5 * time.Second
	// pause is the interval between rounds of four ordinary requests.
	pause = 20 * time.Millisecond
)

// BenchmarkCleaning creates 100,000 CSRs and lets the cleaner delete them. It reports the deletion rate, and the latency of about
// 200 other requests per second with the cleaner paused and running:
//
//	go test ./test/integration/certificates -run '^$' -bench Cleaning -benchtime 1x -timeout 1h
func BenchmarkCleaning(b *testing.B) {
	config, err := signers.Read([]byte("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nretention: {pending: 1m}"))
	require.NoError(b, err)
	made, err := signing.New(b.Context(), config, signing.Options{})
	require.NoError(b, err)
	for b.Loop() {
		server := &envtest.Environment{Args: []string{"--controllers="}, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
		config, err := server.Start(b.Context())
		require.NoError(b, err)
		begin := time.Now()
		createPendingCSRs(b, config)
		b.ReportMetric(abandonedCSRs/time.Since(begin).Seconds(), "created/s")
		time.Sleep(time.Until(begin.Add(2 * time.Minute))) // wait until the oldest CSRs exceed the one-minute retention

		requests := &pausableClient{CertificateSigningRequestInterface: connect(b, config).CertificatesV1().CertificateSigningRequests()}
		requests.gate.Lock()
		ctx, end := context.WithCancel(b.Context())
		informer := informers.NewSharedInformerFactory(connect(b, config), 0).Certificates().V1().CertificateSigningRequests().Informer()
		go informer.RunWithContext(ctx)
		cache.WaitForCacheSync(ctx.Done(), informer.HasSynced)
		controller := cleaner.New(cleaner.Config{
			Requests: requests, Informer: informer, Signers: func() *signing.Signers { return made }, Metrics: csr.NewMetrics()})
		var cleaning sync.WaitGroup
		cleaning.Go(func() { controller.Run(ctx) })

		var resting, working []time.Duration
		for range windows / 2 {
			resting = append(resting, measureLatency(b, config)...)
			requests.gate.Unlock()
			working = append(working, measureLatency(b, config)...)
			requests.gate.Lock()
		}
		requests.gate.Unlock()
		end()
		cleaning.Wait()
		b.ReportMetric(float64(requests.deleted.Load())/(windows/2*window).Seconds(), "cleaned/s")
		for name, took := range map[string][]time.Duration{"resting": resting, "working": working} {
			slices.Sort(took)
			for _, share := range []int{50, 99} {
				b.ReportMetric(float64(took[len(took)*share/100].Microseconds())/1000, fmt.Sprintf("p%d-%s-ms", share, name))
			}
		}
		if err := server.Stop(context.WithoutCancel(b.Context())); err != nil {
			b.Error(err)
		}
	}
}

type pausableClient struct {
	certificatesclient.CertificateSigningRequestInterface
	gate    sync.RWMutex
	deleted atomic.Int64
}

func (p *pausableClient) Delete(ctx context.Context, name string, o metav1.DeleteOptions) error {
	p.gate.RLock()
	defer p.gate.RUnlock()
	err := p.CertificateSigningRequestInterface.Delete(ctx, name, o)
	if err == nil {
		p.deleted.Add(1)
	}
	return err
}

// createPendingCSRs creates CSRs that stay pending.
func createPendingCSRs(b *testing.B, config *rest.Config) {
	b.Helper()
	client := connect(b, config)
	var number atomic.Int64
	var creating sync.WaitGroup
	for range 16 {
		creating.Go(func() {
			for i := number.Add(1); i <= abandonedCSRs; i = number.Add(1) {
				if _, err := client.CertificatesV1().CertificateSigningRequests().Create(b.Context(), gen.CSR(fmt.Sprintf("leaked-%d", i)), metav1.CreateOptions{}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	creating.Wait()
}

// measureLatency creates, reads, updates and deletes DaemonSets for one window, and returns the latencies. Requests start on schedule,
// however long earlier ones take.
func measureLatency(b *testing.B, config *rest.Config) []time.Duration {
	b.Helper()
	client := connect(b, config).AppsV1().DaemonSets(metav1.NamespaceDefault)
	var lock sync.Mutex
	var took []time.Duration
	measure := func(ask func() error) {
		begin := time.Now()
		err := ask()
		lock.Lock()
		defer lock.Unlock()
		took = append(took, time.Since(begin))
		if err != nil {
			b.Error(err)
		}
	}
	var asking sync.WaitGroup
	ticker := time.NewTicker(pause)
	defer ticker.Stop()
	for i := range window / pause {
		<-ticker.C
		asking.Go(func() {
			set := daemonSet(fmt.Sprintf("agent-%d", i))
			measure(func() error { _, err := client.Create(b.Context(), set, metav1.CreateOptions{}); return err })
			measure(func() (err error) { set, err = client.Get(b.Context(), set.Name, metav1.GetOptions{}); return err })
			set.Labels = map[string]string{"changed": "yes"}
			measure(func() error { _, err := client.Update(b.Context(), set, metav1.UpdateOptions{}); return err })
			measure(func() error { return client.Delete(b.Context(), set.Name, metav1.DeleteOptions{}) })
		})
	}
	asking.Wait()
	return took
}

func connect(b *testing.B, config *rest.Config) kubernetes.Interface {
	b.Helper()
	config = rest.CopyConfig(config)
	config.ContentType = runtime.ContentTypeProtobuf
	client, err := kubernetes.NewForConfig(config)
	require.NoError(b, err)
	return client
}

func daemonSet(name string) *appsv1.DaemonSet {
	labels := map[string]string{"app": name}
	return &appsv1.DaemonSet{Name: name, Spec: appsv1.DaemonSetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "registry.example/agent:1"}}},
		},
	}}
}

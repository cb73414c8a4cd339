// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const mebibyte = 1 << 20

// BenchmarkPodCertificates measures the signer and doctor in a new cluster for each number of pods. It needs Linux and -benchtime=1x.
func BenchmarkPodCertificates(b *testing.B) {
	for _, pods := range []int{500, 5000} {
		b.Run(fmt.Sprint("pods=", pods), func(b *testing.B) {
			if b.N > 1 {
				b.Fatal("run this benchmark with -benchtime=1x")
			}
			c := startObservedCluster(b)
			c.measureSigner(b, pods)
			c.measureDoctor(b)
			b.ReportMetric(0, "ns/op")
		})
	}
}

// serverMetrics returns a function that sums the samples of a metric, which it reads after a garbage collection.
func (c *observedCluster) serverMetrics(b *testing.B) func(name string) float64 {
	c.getFromServer(b, "/debug/pprof/heap?gc=1")
	exported := testutil.NewMetrics()
	require.NoError(b, testutil.ParseMetrics(string(c.getFromServer(b, "/metrics")), &exported))
	return func(name string) (sum float64) {
		for _, sample := range exported[name] {
			sum += float64(sample.Value)
		}
		return sum
	}
}

func (c *observedCluster) measureSigner(b *testing.B, pods int) {
	before := c.serverMetrics(b)
	workqueue.ParallelizeUntil(b.Context(), 8, pods, func(i int) {
		if err := c.createPod(b.Context(), fmt.Sprint("web-", i), observedSigner); err != nil {
			b.Error(err)
		}
	})
	created := time.Now()
	issued := fmt.Sprintf(`pinnace_pod_certificate_attempts_total\{result="issued",.*\} %d\n`, pods)
	require.Until(b, "all certificates to be issued", func() bool {
		if regexp.MustCompile(issued).Match(c.getFromServer(b, "/metrics")) {
			return true
		}
		time.Sleep(time.Second)
		return false
	})
	b.ReportMetric(time.Since(created).Seconds(), "signer-backlog-s")
	after := c.serverMetrics(b)
	increase := func(name string) float64 { return after(name) - before(name) }
	b.ReportMetric(1000*increase("process_cpu_seconds_total"), "signer-cpu-ms")
	b.ReportMetric(increase("rest_client_requests_total"), "signer-requests")
	b.ReportMetric(increase("go_memstats_heap_alloc_bytes")/mebibyte, "signer-added-heap-MiB")
	b.ReportMetric(after("process_resident_memory_bytes")/mebibyte, "signer-rss-MiB")
}

func (c *observedCluster) measureDoctor(b *testing.B) {
	target, err := url.Parse(c.config.Host)
	require.NoError(b, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(c.config)
	require.NoError(b, err)
	kubeconfig := filepath.Join(b.TempDir(), "kubeconfig")
	command := exec.CommandContext(b.Context(), c.binary, "doctor", "--service="+observedNamespace+"/pinnace", "--timeout=1m", "--kubeconfig="+kubeconfig)
	command.Env = append(os.Environ(), "GOGC=")
	var report strings.Builder
	command.Stdout = &report
	var mu sync.Mutex
	var requests, peakKiB int
	counter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		requests++
		// The peak in a child's resource usage includes its parent's memory. A child that has exited keeps the last reading.
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", command.Process.Pid))
		if match := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status); match != nil {
			peakKiB, _ = strconv.Atoi(string(match[1]))
		}
		mu.Unlock()
		proxy.ServeHTTP(w, r)
	}))
	defer counter.Close()
	require.NoError(b, kube.WriteKubeconfig(kubeconfig, &rest.Config{Host: counter.URL}))
	start := time.Now()
	mu.Lock()
	err = command.Start()
	mu.Unlock()
	require.NoError(b, err)
	if err := command.Wait(); err != nil || strings.Contains(report.String(), "no response within") {
		b.Fatalf("doctor failed: %v\n%s", err, &report)
	}
	mu.Lock()
	defer mu.Unlock()
	b.ReportMetric(float64(time.Since(start).Milliseconds()), "doctor-ms")
	b.ReportMetric(float64((command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Milliseconds()), "doctor-cpu-ms")
	b.ReportMetric(float64(requests), "doctor-requests")
	b.ReportMetric(float64(peakKiB)/1024, "doctor-rss-MiB")
}

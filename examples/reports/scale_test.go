// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/tools/cache"
)

var (
	largeReports    = flag.Int("large-reports", 500, "number of 10 MB reports in BenchmarkLargeStore")
	reportsResource = schema.GroupVersionResource{Group: "reports.example.com", Version: "v1", Resource: "reports"}
)

// checkInformer runs a metadata informer until it has synced.
func (p *process) checkInformer(t testing.TB, namespace string, want int) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	informer := metadatainformer.NewFilteredMetadataInformer(metadata.NewForConfigOrDie(p.config), reportsResource, namespace, 0, nil, nil).Informer()
	go informer.RunWithContext(ctx)
	cache.WaitForCacheSync(ctx.Done(), informer.HasSynced)
	checkEqual(t, "objects in the informer", want, len(informer.GetStore().ListKeys()))
}

// rowsPerList returns the mean of the rows that PostgreSQL reads for unpaged lists and informers, in one namespace and
// in all. There are enough of them for it to switch to generic plans.
func rowsPerList(t testing.TB, objects int, analyze bool) int {
	db := startPostgres(t)
	server := startProcess(t, os.Args[0], db, "--controllers=")
	db.seed(t, "default", "r", objects, 10)
	if analyze {
		db.exec(t, `ANALYZE`)()
	}
	var lists int
	for namespace, path := range map[string]string{"default": reportsPath, "": "/apis/reports.example.com/v1/reports"} {
		for range 4 {
			checkEqual(t, "listed objects", objects, strings.Count(server.send(t, "GET", path, ""), `"uid"`))
		}
		server.checkInformer(t, namespace, objects)
		lists += 5
	}
	server.kill()
	pollUntil(t, "the sessions have ended, and reported their statistics", func() bool {
		return db.count(t, `SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'`) == 1
	})
	return db.count(t, `SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'reports'`) / lists
}

func TestListReadsEachRowOnce(t *testing.T) {
	t.Parallel()
	const objects = 3000
	if rows := rowsPerList(t, objects, false); rows < objects || rows > objects*11/10 {
		t.Errorf("a list of %d objects reads %d rows", objects, rows)
	}
}

func BenchmarkFullList(b *testing.B) {
	for _, objects := range []int{3000, 30_000} {
		for _, analyze := range []bool{false, true} {
			b.Run(fmt.Sprintf("objects=%d/analyzed=%t", objects, analyze), func(b *testing.B) {
				for b.Loop() {
					b.ReportMetric(float64(rowsPerList(b, objects, analyze)), "rows/list")
				}
			})
		}
	}
}

// BenchmarkLargeStore reports the peak memory of a server after each step. It needs Linux, and kubectl in PATH.
func BenchmarkLargeStore(b *testing.B) {
	const small = 1000 // these come first, so that their size does not predict the others
	for b.Loop() {
		db := startPostgres(b)
		server := startProcess(b, os.Args[0], db)
		kubectl := func(args ...string) string {
			cmd := exec.CommandContext(b.Context(), "kubectl", append(args, "--kubeconfig="+server.kubeconfig, "--cache-dir="+b.TempDir())...)
			cmd.Stderr = b.Output()
			out, err := cmd.Output()
			noError(b, err)
			return string(out)
		}
		kubectl("create", "namespace", "large")
		db.seed(b, "large", "a", small, 10)
		db.seed(b, "large", "b", *largeReports, maxContent)

		checkEqual(b, "lines", small+*largeReports, strings.Count(kubectl("get", "reports", "--namespace=large", "--no-headers"), "\n"))
		server.reportPeak(b, "get")
		server.checkInformer(b, metav1.NamespaceAll, small+*largeReports)
		server.reportPeak(b, "informer")
		server.expect(b, "GET", "/apis/reports.example.com/v1/reports", "", "does not fit in one response")
		server.reportPeak(b, "unpaged")
		kubectl("delete", "namespace", "large")
		checkEqual(b, "remaining reports", 0, db.count(b, `SELECT count(*) FROM reports WHERE ended IS NULL`))
		server.reportPeak(b, "delete")
	}
}

func (p *process) reportPeak(b *testing.B, step string) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid))
	noError(b, err)
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kib float64
	_, err = fmt.Sscan(peak, &kib)
	noError(b, err)
	b.Logf("peak RSS after %s: %.0f MiB", step, kib/1024)
	b.ReportMetric(kib/1024, "peak-MiB")
}

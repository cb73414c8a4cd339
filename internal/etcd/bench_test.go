// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// benchPod returns a pod of about 2 KiB, the size of a typical CSR.
func benchPod(name string) *example.Pod {
	return &example.Pod{
		Namespace: "ns", Name: name, Annotations: map[string]string{"request": strings.Repeat("r", 2000)}}
}

// forEachTransport runs a benchmark with the in-process client and with gRPC over a unix socket. etcd is in this
// process in both cases.
func forEachTransport(b *testing.B, run func(b *testing.B, s storage.Interface)) {
	b.Helper()
	b.Run("transport=process", func(b *testing.B) {
		e := start(b)
		s, destroy, err := storageFactory{e, nil}.newStorage(podArgs(podConfig(b, false)))
		require.NoError(b, err)
		defer destroy()
		run(b, s)
	})
	b.Run("transport=unix", func(b *testing.B) {
		socket := url.URL{Scheme: "unix", Path: filepath.Join(b.TempDir(), "etcd.sock")}
		startEtcdServer(b, socket)
		config := podConfig(b, false)
		config.Transport.ServerList = []string{socket.String()}
		config.Prefix = DefaultPrefix
		s, destroy, err := podArgs(config).Open(generic.UndecoratedStorage)
		require.NoError(b, err)
		defer destroy()
		run(b, s)
	})
}

func inParallel(b *testing.B, goroutines int, f func(n int64) error) {
	b.Helper()
	var next atomic.Int64
	b.SetParallelism(goroutines)
	b.ReportAllocs()
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if err := f(next.Add(1)); err != nil {
				b.Error(err)
				return
			}
		}
	})
}

func BenchmarkCreate(b *testing.B) {
	for _, goroutines := range []int{1, 8, 32} {
		b.Run(fmt.Sprintf("goroutines=%d", goroutines), func(b *testing.B) {
			forEachTransport(b, func(b *testing.B, s storage.Interface) {
				b.Helper()
				inParallel(b, goroutines, func(n int64) error {
					pod := benchPod(fmt.Sprintf("pod-%d", n))
					return s.Create(b.Context(), fmt.Sprintf("%sns/%d-%s", podsPrefix, b.N, pod.Name), pod, &example.Pod{}, 0)
				})
			})
		})
	}
}

func BenchmarkGet(b *testing.B) {
	for _, goroutines := range []int{1, 32} {
		b.Run(fmt.Sprintf("goroutines=%d", goroutines), func(b *testing.B) {
			forEachTransport(b, func(b *testing.B, s storage.Interface) {
				b.Helper()
				key := podsPrefix + "ns/pod"
				require.NoError(b, s.Create(b.Context(), key, benchPod("pod"), &example.Pod{}, 0))
				inParallel(b, goroutines, func(int64) error {
					return s.Get(b.Context(), key, storage.GetOptions{}, &example.Pod{})
				})
			})
		})
	}
}

func BenchmarkStart(b *testing.B) {
	for b.Loop() {
		e := start(b)
		b.StopTimer()
		closeBackend(b, e)
		b.StartTimer()
	}
}

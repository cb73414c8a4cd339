// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

// A write to another resource leaves the listed resource's watch cache behind etcd.
func BenchmarkWriteThenList(b *testing.B) {
	for name, e := range map[string]*envtest.Environment{"default": {}, "all kinds": {Kinds: allkinds.Kinds{}}, "cluster": newCluster(1)} {
		b.Run(name, func(b *testing.B) {
			config, err := e.Start(b.Context())
			require.NoError(b, err)
			b.Cleanup(func() { require.NoError(b, e.Stop(context.WithoutCancel(b.Context()))) })
			config.QPS = -1
			api := kubernetes.NewForConfigOrDie(config)
			written := &corev1.ConfigMap{GenerateName: "a"}
			for b.Loop() {
				_, err := api.CoreV1().ConfigMaps(metav1.NamespaceDefault).Create(b.Context(), written, metav1.CreateOptions{})
				require.NoError(b, err)
				_, err = api.AppsV1().DaemonSets("").List(b.Context(), metav1.ListOptions{})
				require.NoError(b, err)
			}
		})
	}
}

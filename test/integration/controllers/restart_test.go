// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// TestRestart deletes objects while the controllers are disabled, and checks that they finish the work after a restart.
func TestRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	start := func(args ...string) (*rest.Config, func()) {
		t.Helper()
		server := &envtest.Environment{DataDir: dir, Args: args, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
		config, err := server.Start(t.Context())
		require.NoError(t, err)
		return config, func() {
			if err := server.Stop(context.WithoutCancel(t.Context())); err != nil {
				t.Error(err)
			}
		}
	}

	config, stop := start("--controllers=")
	graph := newGraph(t, config,
		member{name: "a"}, member{name: "of-a", owners: []owner{{name: "a"}}},
		member{name: "b"}, member{name: "of-b", owners: []owner{{name: "b", blocks: true}}},
		member{name: "c"}, member{name: "of-c", owners: []owner{{name: "c"}}},
	)
	remove("a", background)(graph)
	remove("b", foreground)(graph)
	remove("c", orphan)(graph)
	emptied := newGraph(t, config, member{name: "a"}, member{name: "b", finalizers: blockingFinalizer()})
	require.NoError(t, namespaces(emptied.client).Delete(t.Context(), emptied.here, metav1.DeleteOptions{}))
	stop()

	config, stop = start()
	defer stop()
	graph.connect(config)
	graph.want(map[string]string{"a": "gone", "of-a": "gone", "b": "gone", "of-b": "gone", "c": "gone", "of-c": "present"})
	emptied.connect(config)
	emptied.wantNamespaceConditions(namespaceConditions{
		contentRemains:   "True SomeResourcesRemain: Some resources are remaining: controllerrevisions.apps has 1 resource instances",
		finalizersRemain: "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/held in 1 resource instances",
	})
	removeFinalizers("b")(emptied)
	emptied.wantGone()
}

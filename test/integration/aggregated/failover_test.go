// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestClientsLeaveAReplicaWithoutEtcd(t *testing.T) {
	t.Parallel()
	needCluster(t)
	ctx, etcd := t.Context(), ts.StartEtcd(t).Endpoints()[0]
	h := &host{cluster: &kube.Cluster{Args: kube.KubeadmArgs("--shutdown-send-retry-after=true")}}
	require.NoError(t, h.cluster.Start(ctx))
	t.Cleanup(func() { require.NoError(t, h.stop(cleanupContext(t))) })
	var err error
	h.config, err = h.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	h.service, err = newEndpoints(ctx)
	require.NoError(t, err)
	require.NoError(t, h.register(ctx))

	// kube-apiserver connects while there is only one replica.
	link := ts.NewEtcdProxy(t, etcd)
	require.NoError(t, h.addReplicaOn(ctx, "http://"+link.Address))
	require.NoError(t, h.awaitDiscovery(ctx))
	require.NoError(t, h.cluster.StartControllerManager(ctx, "--controllers=namespace-controller"))
	daemonSets := fmt.Sprintf(daemonSetsIn, h.newNamespace(t))
	h.create(t, daemonSets, "name: before")
	watch := open(t, h.config, call{path: daemonSets + "?watch=true"})
	defer watch.Body.Close()
	var watchEnded atomic.Bool
	go func(events io.Reader) {
		_, _ = io.Copy(io.Discard, events)
		watchEnded.Store(true)
	}(watch.Body)
	require.NoError(t, h.addReplicaOn(ctx, etcd))
	if watchEnded.Load() {
		t.Fatalf("the watch ended before the fault, with the status %s", watch.Status)
	}

	link.Close()
	h.awaitCode(t, http.StatusOK, call{path: daemonSets + "/before"})
	require.Until(t, "the end of the watch on the failed replica", watchEnded.Load)
	unrelated := h.newNamespace(t)
	mustSend(t, h.config, call{method: http.MethodDelete, path: namespaces + "/" + unrelated})
	h.awaitNamespaceDeleted(t, unrelated)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	eventrecord "k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// serveSource returns a client of a server that has one source, and refuses writes while conflict is true.
func serveSource(t *testing.T, source *appsv1.DaemonSet, conflict *atomic.Bool) *sourceClient {
	t.Helper()
	var stored atomic.Pointer[appsv1.DaemonSet]
	stored.Store(source)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		if r.Method == http.MethodPut {
			var written appsv1.DaemonSet
			if json.NewDecoder(r.Body).Decode(&written) != nil || conflict.Load() {
				w.WriteHeader(http.StatusConflict)
				return
			}
			stored.Store(&written)
		}
		_ = json.NewEncoder(w).Encode(stored.Load())
	}))
	t.Cleanup(server.Close)
	client, err := newSourceClient(&rest.Config{Host: server.URL, QPS: -1}, appsv1.SchemeGroupVersion)
	require.NoError(t, err)
	return client
}

func TestUnrecordedCopyIsRecreated(t *testing.T) {
	source := signedSource(t, record{})
	host := fake.NewClientset(&corev1.Namespace{Name: source.Namespace, UID: "namespace"})
	var created int
	host.PrependReactor("create", daemonSets, func(action clienttesting.Action) (bool, runtime.Object, error) {
		created++
		action.(clienttesting.CreateAction).GetObject().(*appsv1.DaemonSet).UID = types.UID(fmt.Sprint("copy-", created))
		return false, nil, nil
	})
	var conflict atomic.Bool
	c := &controller{Projector: &Projector{key: testKey, host: host, sources: serveSource(t, source, &conflict)}, events: &eventrecord.FakeRecorder{}}
	ctx, name, copies := t.Context(), cache.MetaObjectToName(source), host.AppsV1().DaemonSets(source.Namespace)
	require.NoError(t, c.sync(ctx, name))

	require.NoError(t, copies.Delete(ctx, name.Name, metav1.DeleteOptions{}))
	conflict.Store(true)
	if c.sync(ctx, name) == nil {
		t.Fatal("the sync succeeded although it could not store the record")
	}
	conflict.Store(false)

	// The sync that reports the terminating copy succeeds, but stores no record.
	second, err := copies.Get(ctx, name.Name, metav1.GetOptions{})
	require.NoError(t, err)
	second.DeletionTimestamp = new(metav1.Now())
	_, err = copies.Update(ctx, second, metav1.UpdateOptions{})
	require.NoError(t, err)
	require.NoError(t, c.sync(ctx, name))
	require.NoError(t, copies.Delete(ctx, name.Name, metav1.DeleteOptions{}))
	require.NoError(t, c.sync(ctx, name))
	if created != 3 {
		t.Errorf("%d copies were created, want 3", created)
	}
}

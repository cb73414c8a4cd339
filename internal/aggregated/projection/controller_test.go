// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	eventrecord "k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// storedSource is the storage and the API of one source. It refuses writes while conflict is true.
type storedSource struct {
	storage.Interface
	source   atomic.Pointer[appsv1.DaemonSet]
	conflict atomic.Bool
	reads    atomic.Int32
	writes   atomic.Int32
}

func (s *storedSource) Get(_ context.Context, _ string, _ storage.GetOptions, out runtime.Object) error {
	s.reads.Add(1)
	s.source.Load().DeepCopyInto(out.(*appsv1.DaemonSet))
	return nil
}

func (s *storedSource) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	body, err := io.ReadAll(r.Body)
	var written appsv1.DaemonSet
	if err != nil || runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), body, &written) != nil || s.conflict.Load() {
		response.WriteHeader(http.StatusConflict)
		return response.Result(), nil
	}
	s.writes.Add(1)
	s.store(&written)
	response.Header().Set("Content-Type", runtime.ContentTypeJSON)
	err = json.NewEncoder(response).Encode(&written)
	return response.Result(), err
}

// store gives the source the next resource version.
func (s *storedSource) store(source *appsv1.DaemonSet) {
	source.ResourceVersion = nextVersion(s.source.Load())
	s.source.Store(source)
}

func nextVersion(last *appsv1.DaemonSet) string {
	var version int
	if last != nil {
		version, _ = strconv.Atoi(last.ResourceVersion)
	}
	return strconv.Itoa(version + 1)
}

func serveSource(t *testing.T, source *appsv1.DaemonSet) (*sourceClient, *storedSource) {
	t.Helper()
	stored := &storedSource{}
	stored.store(source)
	client, err := newSourceClient(&rest.Config{Transport: stored, QPS: -1}, appsv1.SchemeGroupVersion)
	require.NoError(t, err)
	client.store = stored
	return client, stored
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
	sources, stored := serveSource(t, source)
	c := &controller{Projector: &Projector{key: testKey, host: host, sources: sources}, events: &eventrecord.FakeRecorder{}}
	ctx, name, copies := t.Context(), cache.MetaObjectToName(source), host.AppsV1().DaemonSets(source.Namespace)
	require.NoError(t, c.sync(ctx, name))

	require.NoError(t, copies.Delete(ctx, name.Name, metav1.DeleteOptions{}))
	stored.conflict.Store(true)
	if c.sync(ctx, name) == nil {
		t.Fatal("the sync succeeded although it could not store the record")
	}
	stored.conflict.Store(false)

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

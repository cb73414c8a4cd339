// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"testing"
	"unsafe"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCachedGets(t *testing.T) {
	s := decorated(t, start(t), "getpods", true)
	const key = podsPrefix + "ns/web"
	withVerb := func(verb string) context.Context {
		return request.WithRequestInfo(t.Context(), &request.RequestInfo{Verb: verb})
	}
	read := func(verb string, options storage.GetOptions) *example.Pod {
		var pod example.Pod
		require.NoError(t, s.Get(withVerb(verb), key, options, &pod))
		return &pod
	}
	require.NoError(t, s.Create(t.Context(), key, &example.Pod{Namespace: "ns", Name: "web", UID: "uid"}, &example.Pod{}, 0))

	// Each get follows a write at once, so the cache is often behind. Nothing of its object may remain then.
	var written example.Pod
	for i := range 200 {
		require.NoError(t, s.GuaranteedUpdate(t.Context(), key, &written, false, nil, func(old runtime.Object, _ storage.ResponseMeta) (runtime.Object, *uint64, error) {
			pod := old.(*example.Pod)
			pod.Labels = map[string]string{fmt.Sprint("round-", i): "true"}
			return pod, nil, nil
		}, nil))
		if diff := cmp.Diff(read("update", storage.GetOptions{}), read("get", storage.GetOptions{})); diff != "" {
			t.Fatalf("round %d (-decoded +got):\n%s", i, diff)
		}
	}

	cached := read("get", storage.GetOptions{ResourceVersion: written.ResourceVersion})
	for verb, want := range map[string]bool{"get": true, "delete": false} {
		got := read(verb, storage.GetOptions{})
		if shared := unsafe.StringData(string(got.UID)) == unsafe.StringData(string(cached.UID)); shared != want {
			t.Errorf("%s: shares the cache's object: %t, want %t", verb, shared, want)
		}
	}

	require.NoError(t, s.Delete(t.Context(), key, &example.Pod{}, nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{}))
	var deleted example.Pod
	if err := s.Get(withVerb("get"), key, storage.GetOptions{}, &deleted); !storage.IsNotFound(err) || deleted.Name != "" {
		t.Errorf("after the deletion: got %q and %v, want nothing and NotFound", deleted.Name, err)
	}
}

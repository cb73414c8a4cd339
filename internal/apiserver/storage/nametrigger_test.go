// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	csrstorage "github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest/storage"
)

func openCSRs(t *testing.T) *genericregistry.Store {
	t.Helper()
	backend, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, backend.Close(context.WithoutCancel(t.Context()))) })
	version := certificatesv1.SchemeGroupVersion
	codec := runtime.NewCodec(scheme.Codecs.LegacyCodec(version), scheme.Codecs.UniversalDeserializer())
	resource := certificatesv1.Resource("certificatesigningrequests")
	options := generic.RESTOptions{
		StorageConfig: storagebackend.NewDefaultConfig("", codec).ForResource(resource), ResourcePrefix: resource.Resource,
	}
	getter := restOptionsGetter{RESTOptionsGetter: options, cached: WithNameTrigger(backend.Decorator()), etcd: &genericoptions.EtcdOptions{EnableWatchCache: true}}
	csrs, err := csrstorage.NewStorage(getter, csrstorage.Config{Scheme: scheme.Scheme, GroupVersion: version})
	require.NoError(t, err)
	store := csrs.CertificateSigningRequest.Store
	t.Cleanup(store.Destroy)
	isReady := func(context.Context) (bool, error) { return store.ReadinessCheck() == nil, nil }
	require.NoError(t, wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, isReady))
	return store
}

func TestCSRWatchesInBurst(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	store := openCSRs(t)
	create := func(name, signer string) {
		key, err := store.KeyFunc(ctx, name)
		require.NoError(t, err)
		csr := &certificatesv1.CertificateSigningRequest{Name: name}
		csr.Spec.SignerName = signer
		require.NoError(t, store.Storage.Create(ctx, key, csr, nil, 0, false))
	}
	// After 400 events, the history has room for 800 in 75 seconds, and a large buffer holds one second's worth.
	const (
		small = 10
		large = 11
	)
	for i := range 410 {
		create(fmt.Sprint("earlier-", i), "example.com/a")
	}
	list, err := store.List(ctx, &internalversion.ListOptions{})
	require.NoError(t, err)
	version := list.(*certificatesv1.CertificateSigningRequestList).ResourceVersion

	type result struct {
		Buffer int
		First  string
	}
	want := map[string]result{
		"":                              {large, "one"},
		"spec.signerName=example.com/b": {large, "two"},
		"metadata.name!=one":            {large, "two"},
		"metadata.name=three":           {small, "three"},
	}
	watches := map[string]watch.Interface{}
	for selector := range want {
		options := &internalversion.ListOptions{FieldSelector: fields.ParseSelectorOrDie(selector), ResourceVersion: version}
		w, err := store.Watch(ctx, options)
		require.NoError(t, err)
		t.Cleanup(w.Stop)
		watches[selector] = w
	}
	create("one", "example.com/a")
	create("two", "example.com/b")
	create("three", "example.com/a")
	got := map[string]result{}
	for selector, w := range watches {
		object, err := meta.Accessor((<-w.ResultChan()).Object) // the watch ends with ctx
		require.NoError(t, err)
		got[selector] = result{cap(w.ResultChan()), object.GetName()}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("watches (-want +got):\n%s", diff)
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity_test

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	apistorage "k8s.io/apiserver/pkg/storage"
	cachermetrics "k8s.io/apiserver/pkg/storage/cacher/metrics"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/kubernetes/pkg/apis/certificates"
	"k8s.io/kubernetes/pkg/apis/core"
	upstreamcertificates "k8s.io/kubernetes/pkg/registry/certificates/certificates"
	upstreamevent "k8s.io/kubernetes/pkg/registry/core/event"
	upstreamnamespace "k8s.io/kubernetes/pkg/registry/core/namespace"

	"github.com/pinnace-io/pinnace/internal/etcd"
	eventstorage "github.com/pinnace-io/pinnace/internal/standalone/registry/core/event/storage"
	namespacestorage "github.com/pinnace-io/pinnace/internal/standalone/registry/core/namespace/storage"
	neweventstorage "github.com/pinnace-io/pinnace/internal/standalone/registry/events/event/storage"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	certificatesstorage "github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest/storage"
)

const (
	signerName = "spec.signerName"
	robot      = "example.com/robot"
	other      = "example.com/other"
)

// storeOf returns an endpoint's store. It finds the store by following embedded Store fields and fields named "store", so it also
// works for endpoints that are wrapped in a metadataview.Store.
func storeOf(t *testing.T, endpoint rest.Storage) *genericregistry.Store {
	t.Helper()
	v := reflect.ValueOf(endpoint)
	for v.IsValid() && v.Type() != reflect.TypeFor[*genericregistry.Store]() {
		f := v.Elem().FieldByName("Store")
		if !f.IsValid() {
			f = v.Elem().FieldByName("store")
		}
		v = f
	}
	if v.IsValid() {
		return (*genericregistry.Store)(v.UnsafePointer())
	}
	t.Fatalf("%T has no store", endpoint)
	return nil
}

func TestSelectableFields(t *testing.T) {
	t.Parallel()
	object := metav1.ObjectMeta{Name: "n", Labels: map[string]string{"l": "1"}}
	for name, c := range map[string]struct {
		ours, theirs              apistorage.AttrFunc
		object, upstream, foreign runtime.Object
	}{
		"a CertificateSigningRequest": {
			ours: certificatesstorage.GetAttrs, theirs: upstreamcertificates.GetAttrs,
			object:   &certificatesv1.CertificateSigningRequest{ObjectMeta: object, Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: robot}},
			upstream: &certificates.CertificateSigningRequest{ObjectMeta: object, Spec: certificates.CertificateSigningRequestSpec{SignerName: robot}},
			foreign:  &corev1.Namespace{},
		},
		"a Namespace": {
			ours: namespacestorage.GetAttrs, theirs: upstreamnamespace.GetAttrs,
			object:   &corev1.Namespace{ObjectMeta: object, Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive}},
			upstream: &core.Namespace{ObjectMeta: object, Status: core.NamespaceStatus{Phase: core.NamespaceActive}},
			foreign:  &certificatesv1.CertificateSigningRequest{},
		},
		"a core/v1 Event": {
			ours: eventstorage.GetAttrs, theirs: upstreamevent.GetAttrs,
			object:   &corev1.Event{ObjectMeta: object, Reason: "r", Type: "t", Source: corev1.EventSource{Component: "c"}, ReportingController: "rc"},
			upstream: &core.Event{ObjectMeta: object, Reason: "r", Type: "t", Source: core.EventSource{Component: "c"}, ReportingController: "rc"},
			foreign:  &corev1.Namespace{},
		},
		"an events.k8s.io Event": {
			ours: neweventstorage.GetAttrs, theirs: upstreamevent.GetAttrs,
			object: &corev1.Event{ObjectMeta: object, ReportingController: "rc", InvolvedObject: corev1.ObjectReference{
				Kind: "k", Namespace: "ns", Name: "n", UID: "u", APIVersion: "v", ResourceVersion: "1", FieldPath: "f",
			}},
			upstream: &core.Event{ObjectMeta: object, ReportingController: "rc", InvolvedObject: core.ObjectReference{
				Kind: "k", Namespace: "ns", Name: "n", UID: "u", APIVersion: "v", ResourceVersion: "1", FieldPath: "f",
			}},
			foreign: &corev1.Namespace{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantLabels, wantFields, err := c.theirs(c.upstream)
			require.NoError(t, err)
			gotLabels, gotFields, err := c.ours(c.object)
			require.NoError(t, err)
			if diff := cmp.Diff(wantLabels, gotLabels) + cmp.Diff(wantFields, gotFields); diff != "" {
				t.Errorf("labels or fields differ (-upstream +ours):\n%s", diff)
			}
			if _, _, err := c.ours(c.foreign); err == nil {
				t.Errorf("GetAttrs accepted a %T, want an error", c.foreign)
			}
		})
	}
}

// Of the Kubernetes kinds, only CSRs and ClusterTrustBundles have an index. The watch cache uses an index only if the field is in
// three places: Indexers, TriggerFunc and the predicate's IndexFields.
func TestIndexConfiguration(t *testing.T) {
	t.Parallel()
	withIndex := map[string]runtime.Object{
		"certificatesigningrequests": &certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: robot}},
		"clustertrustbundles":        &certificatesv1.ClusterTrustBundle{Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: robot}},
	}
	for _, group := range upstreams(t, native) {
		for _, row := range group.Resources {
			if !row.Stored() {
				continue
			}
			indexing := group.indexOptions[row.Plural]
			store := storeOf(t, group.endpoints[row.Plural])
			indexed := store.PredicateFunc(nil, nil).IndexFields
			object, ok := withIndex[row.Plural]
			if !ok {
				if len(indexed) > 0 || indexing.triggers != nil || indexing.indexers != nil {
					t.Errorf("%s must have no index, got fields %v, triggers %v, indexers %v", row.Plural, indexed, indexing.triggers, indexing.indexers)
				}
				continue
			}
			if diff := cmp.Diff([]string{signerName}, indexed); diff != "" {
				t.Errorf("fields of the predicate, -want +got\n%s", diff)
			}
			if len(indexing.triggers) != 1 || indexing.triggers[signerName](object) != robot {
				t.Errorf("got triggers %v, want one that returns the signer name", indexing.triggers)
			}
			index := (*indexing.indexers)[apistorage.FieldIndex(signerName)]
			if keys, err := index(object); err != nil || !cmp.Equal(keys, []string{robot}) {
				t.Errorf("got index keys %v and error %v, want only the signer name", keys, err)
			}
			if _, err := index("no object"); err == nil {
				t.Error("the index function accepted a string, want an error")
			}
		}
	}
}

// With a watch cache over a real etcd, a list by signerName must use the index, and a watch by signerName must get the same
// events as without an index.
func TestSignerNameIndex(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cachermetrics.Register()
	endpoint := openCertificateSigningRequests(t)
	store := endpoint.Store
	const (
		all    = 12
		robots = 4
	)
	for i := range all {
		signer := other
		if i < robots {
			signer = robot
		}
		create(ctx, t, store, fmt.Sprintf("csr-%02d", i), signer)
	}

	selector := fields.OneTermEqualSelector(signerName, robot)
	before := fetched(t)
	list, err := endpoint.List(ctx, &metainternalversion.ListOptions{FieldSelector: selector})
	require.NoError(t, err)
	if n := len(list.(*certificatesv1.CertificateSigningRequestList).Items); n != robots {
		t.Errorf("listed %d, want %d", n, robots)
	}
	if n := fetched(t) - before; n != robots {
		t.Errorf("the list fetched %v objects from the index, want %d", n, robots)
	}

	watcher, err := endpoint.Watch(ctx, &metainternalversion.ListOptions{
		FieldSelector:   selector,
		ResourceVersion: list.(*certificatesv1.CertificateSigningRequestList).ResourceVersion,
	})
	require.NoError(t, err)
	defer watcher.Stop()
	create(ctx, t, store, "theirs", other)
	create(ctx, t, store, "ours", robot)
	setSigner(ctx, t, store, "theirs", robot)
	setSigner(ctx, t, store, "ours", other)
	for _, want := range []string{"ADDED ours", "ADDED theirs", "DELETED ours"} {
		select {
		case event := <-watcher.ResultChan():
			if got := describe(event); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		case <-ctx.Done():
			t.Fatalf("no event, want %s", want)
		}
	}
}

func describe(event watch.Event) string {
	object := event.Object
	if cached, ok := object.(runtime.CacheableObject); ok {
		object = cached.GetObject()
	}
	csr, ok := object.(*certificatesv1.CertificateSigningRequest)
	if !ok {
		return fmt.Sprintf("%s %v", event.Type, object)
	}
	return fmt.Sprintf("%s %s", event.Type, csr.Name)
}

func openCertificateSigningRequests(t *testing.T) *certificatesstorage.REST {
	t.Helper()
	for _, group := range serve(t, native) {
		if group.Name != "certificates.k8s.io" {
			continue
		}
		backend, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir()})
		require.NoError(t, err)
		t.Cleanup(func() {
			if err := backend.Close(context.WithoutCancel(t.Context())); err != nil {
				t.Error(err)
			}
		})
		config := storagebackend.NewDefaultConfig("", group.scheme.Codecs.LegacyCodec(group.as))
		config.EncodeVersioner = group.as
		storage, err := certificatesstorage.NewStorage(generic.RESTOptions{
			StorageConfig:  config.ForResource(schema.GroupResource{Group: group.as.Group, Resource: "certificatesigningrequests"}),
			Decorator:      backend.Decorator(),
			ResourcePrefix: "certificatesigningrequests",
		}, certificatesstorage.Config{Scheme: group.scheme.Scheme, GroupVersion: group.as})
		require.NoError(t, err)
		t.Cleanup(storage.CertificateSigningRequest.Destroy)
		err = wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, func(context.Context) (bool, error) {
			return storage.CertificateSigningRequest.ReadinessCheck() == nil, nil
		})
		if err != nil {
			t.Fatalf("the watch cache does not become ready: %v", err)
		}
		return storage.CertificateSigningRequest
	}
	t.Fatal("certificates.k8s.io is not declared")
	return nil
}

// create writes a CSR directly to storage, bypassing the strategy.
func create(ctx context.Context, t *testing.T, store *genericregistry.Store, name, signer string) {
	t.Helper()
	key, err := store.KeyFunc(ctx, name)
	require.NoError(t, err)
	csr := &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: signer},
	}
	require.NoError(t, store.Storage.Create(ctx, key, csr, &certificatesv1.CertificateSigningRequest{}, 0, false))
}

func setSigner(ctx context.Context, t *testing.T, store *genericregistry.Store, name, signer string) {
	t.Helper()
	key, err := store.KeyFunc(ctx, name)
	require.NoError(t, err)
	update := apistorage.SimpleUpdate(func(obj runtime.Object) (runtime.Object, error) {
		obj.(*certificatesv1.CertificateSigningRequest).Spec.SignerName = signer
		return obj, nil
	})
	err = store.Storage.GuaranteedUpdate(ctx, key, &certificatesv1.CertificateSigningRequest{}, false, nil, update, false, nil)
	require.NoError(t, err)
}

// fetched returns the total number of objects that list requests have read from the signerName index.
func fetched(t *testing.T) float64 {
	t.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	require.NoError(t, err)
	for _, family := range families {
		if family.GetName() != "apiserver_cache_list_fetched_objects_total" {
			continue
		}
		for _, metric := range family.GetMetric() {
			for _, label := range metric.GetLabel() {
				if label.GetName() == "index" && label.GetValue() == apistorage.FieldIndex(signerName) {
					return metric.GetCounter().GetValue()
				}
			}
		}
	}
	return 0
}

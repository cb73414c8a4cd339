// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/feature"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	podsPrefix  = "/pods/"
	valuePrefix = "test!"
)

func newPod() runtime.Object     { return &example.Pod{} }
func newPodList() runtime.Object { return &example.PodList{} }

func podConfig(t testing.TB, json bool) *storagebackend.ConfigForResource {
	t.Helper()
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	require.NoError(t, errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)))
	pb := protobuf.NewSerializer(scheme, scheme)
	codec := serializer.NewCodecFactory(scheme).CodecForVersions(pb, pb, schema.GroupVersions{examplev1.SchemeGroupVersion}, nil)
	config := storagebackend.NewDefaultConfig("ignored", codec).ForResource(schema.GroupResource{Resource: "pods"})
	if json {
		config.Codec = serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion)
	}
	return config
}

func podArgs(config *storagebackend.ConfigForResource) storageargs.Args {
	return storageargs.Args{
		Config: config, ResourcePrefix: podsPrefix, New: newPod, NewList: newPodList, Attributes: podAttrs,
		Key: func(obj runtime.Object) (string, error) { return storage.NamespaceKeyFunc(podsPrefix, obj) },
	}
}

type swappableTransformer struct {
	current atomic.Pointer[value.Transformer]
}

func (s *swappableTransformer) set(t value.Transformer) { s.current.Store(&t) }
func (s *swappableTransformer) get() value.Transformer  { return *s.current.Load() }

func (s *swappableTransformer) TransformFromStorage(ctx context.Context, data []byte, dataCtx value.Context) ([]byte, bool, error) {
	return s.get().TransformFromStorage(ctx, data, dataCtx)
}

func (s *swappableTransformer) TransformToStorage(ctx context.Context, data []byte, dataCtx value.Context) ([]byte, error) {
	return s.get().TransformToStorage(ctx, data, dataCtx)
}

// rawStore is the etcd3 store over an in-process client, without a watch cache.
type rawStore struct {
	storage.Interface
	embedded    *Embedded
	codec       runtime.Codec
	client      *kubernetes.Client
	kv          *storagetesting.KVRecorder
	lists       *storagetesting.KubernetesRecorder
	transformer *swappableTransformer
}

func newRawStore(t *testing.T) *rawStore {
	t.Helper()
	s := &rawStore{embedded: start(t), transformer: &swappableTransformer{}}
	s.transformer.set(storagetesting.NewPrefixTransformer([]byte(valuePrefix), false))
	config := podConfig(t, true) // JSON, because one test stores a value with a leading space
	config.Transformer = s.transformer
	s.codec = config.Codec
	var err error
	s.client, err = s.embedded.gate.NewClient(s.embedded.etcd.Server)
	require.NoError(t, err)
	s.lists = storagetesting.NewKubernetesRecorder(s.client.Kubernetes)
	s.kv = storagetesting.NewKVRecorder(s.client.KV, s.lists)
	s.client.KV, s.client.Kubernetes = s.kv, s.lists
	store, closeStore, err := storageFactory{s.embedded, &s.embedded.interned}.newStore(s.client, podArgs(config))
	require.NoError(t, err)
	t.Cleanup(closeStore)
	s.Interface = store
	// Mark RangeStream as unsupported. Otherwise the store would probe for it, and the tests would count an extra etcd call.
	feature.DefaultFeatureSupportChecker.MarkUnsupported(storage.RangeStream)
	return s
}

func (s *rawStore) UpdatePrefixTransformer(modify storagetesting.PrefixTransformerModifier) func() {
	original := s.transformer.get()
	prefix, ok := original.(*storagetesting.PrefixTransformer)
	if !ok {
		panic("the prefix transformer is replaced already")
	}
	modified := *prefix
	s.transformer.set(modify(&modified))
	return func() { s.transformer.set(original) }
}

func (s *rawStore) UpdateTransformer(modify storagetesting.TransformerModifier) func() {
	original := s.transformer.get()
	s.transformer.set(modify(original))
	return func() { s.transformer.set(original) }
}

func (s *rawStore) validateKey(ctx context.Context, t *testing.T, key string) {
	t.Helper()
	got, err := s.client.KV.Get(ctx, DefaultPrefix+key)
	require.NoError(t, err)
	if len(got.Kvs) != 1 {
		t.Fatalf("%s: got %d values, want 1", key, len(got.Kvs))
	}
	obj, err := runtime.Decode(s.codec, got.Kvs[0].Value[len(valuePrefix):])
	require.NoError(t, err)
	if pod := obj.(*example.Pod); pod.ResourceVersion != "" || pod.SelfLink != "" {
		t.Errorf("stored with resourceVersion %q and selfLink %q, want both empty", pod.ResourceVersion, pod.SelfLink)
	}
}

// validateCalls checks that the store read no more objects than it processed, and that it doubled its page size on each call.
func (s *rawStore) validateCalls(t *testing.T, pageSize, processed uint64) {
	t.Helper()
	prefix := s.transformer.get().(*storagetesting.PrefixTransformer)
	if reads := prefix.GetReadsAndReset(); reads != processed {
		t.Errorf("%d values were read, want %d", reads, processed)
	}
	calls := uint64(1)
	if pageSize != 0 {
		for sum := uint64(1); sum < processed; calls++ {
			pageSize = min(2*pageSize, 10000)
			sum += pageSize
		}
	}
	if reads := s.kv.GetReadsAndReset() + s.kv.GetStreamReadsAndReset(); reads != calls {
		t.Errorf("%d calls, want %d", reads, calls)
	}
}

// compact returns a function that compacts etcd as another API server would, and waits until the store observes it.
func compact(client *clientv3.Client, store interface{ CompactRevision() int64 }) storagetesting.Compaction {
	return func(ctx context.Context, t *testing.T, resourceVersion string) {
		t.Helper()
		revision, err := storage.APIObjectVersioner{}.ParseResourceVersion(resourceVersion)
		require.NoError(t, err)
		version, _, _, err := etcd3.Compact(ctx, client, 0, int64(revision))
		if err != nil {
			_, _, _, err = etcd3.Compact(ctx, client, version, int64(revision))
		}
		require.NoError(t, err)
		require.Until(t, "the store to observe the compaction", func() bool { return store.CompactRevision() == int64(revision) })
	}
}

func increaseRV(client *clientv3.Client) storagetesting.IncreaseRVFunc {
	return func(ctx context.Context, t *testing.T) int64 {
		t.Helper()
		got, err := client.Put(ctx, "increaseRV", "ok")
		require.NoError(t, err)
		return got.Header.Revision
	}
}

// sequential reports whether a test cannot run in parallel, because it sets process-wide feature gates or relies on a 1s TTL.
func sequential(name string) bool {
	switch name {
	case "Get", "WatchSemantics", "WatchSemanticInitialEventsExtended", "WatchListMatchSingle", "SendInitialEventsCompatible":
		return true
	}
	return false
}

// TestStoreConformance runs upstream's storage test suite over the in-process client. It omits TransformationFailure
// and GetListWith[out]ErrorAggregation, which must insert a failing transformer beneath the corrupt-object transformer.
// That is possible only from inside the etcd3 package.
func TestStoreConformance(t *testing.T) {
	onStore := func(run func(context.Context, *testing.T, storage.Interface)) func(context.Context, *testing.T, *rawStore) {
		return func(ctx context.Context, t *testing.T, s *rawStore) { run(ctx, t, s) }
	}
	for name, run := range map[string]func(ctx context.Context, t *testing.T, s *rawStore){
		"Create": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestCreate(ctx, t, s, s.validateKey)
		},
		"CreateWithTTL":                      onStore(storagetesting.RunTestCreateWithTTL),
		"CreateWithKeyExist":                 onStore(storagetesting.RunTestCreateWithKeyExist),
		"Get":                                onStore(storagetesting.RunTestGet),
		"UnconditionalDelete":                onStore(storagetesting.RunTestUnconditionalDelete),
		"ConditionalDelete":                  onStore(storagetesting.RunTestConditionalDelete),
		"DeleteWithSuggestion":               onStore(storagetesting.RunTestDeleteWithSuggestion),
		"DeleteWithSuggestionAndConflict":    onStore(storagetesting.RunTestDeleteWithSuggestionAndConflict),
		"DeleteWithConflict":                 onStore(storagetesting.RunTestDeleteWithConflict),
		"DeleteWithSuggestionOfDeleted":      onStore(storagetesting.RunTestDeleteWithSuggestionOfDeletedObject),
		"ValidateDeletionWithSuggestion":     onStore(storagetesting.RunTestValidateDeletionWithSuggestion),
		"ValidateDeletionOnlySuggestion":     onStore(storagetesting.RunTestValidateDeletionWithOnlySuggestionValid),
		"PreconditionalDeleteWithSuggestion": onStore(storagetesting.RunTestPreconditionalDeleteWithSuggestion),
		"PreconditionalDeleteOnlySuggestion": onStore(storagetesting.RunTestPreconditionalDeleteWithOnlySuggestionPass),
		"DeleteCorruptWithoutSuggestion": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(ctx, t, s)
		},
		"DeleteWithConflictAndMissingExpectedError": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(ctx, t, s, s.failureSwitch())
		},
		"DeleteExpectedTransformError": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestDeleteExpectedTransformOrDecodeError(ctx, t, s, s.failureSwitch())
		},
		"List": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestList(ctx, t, s, compact(s.client.Client, s), false, s.lists)
		},
		"ListPaging":          onStore(storagetesting.RunTestListPaging),
		"NamespaceScopedList": onStore(storagetesting.RunTestNamespaceScopedList),
		"GetListNonRecursive": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestGetListNonRecursive(ctx, t, increaseRV(s.client.Client), s)
		},
		"GetListRecursivePrefix": onStore(storagetesting.RunTestGetListRecursivePrefix),
		"KeySchema":              onStore(storagetesting.RunTestKeySchema),
		"ConsistentList": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestConsistentList(ctx, t, s, increaseRV(s.client.Client), false, true, false)
		},
		"CompactRevision": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestCompactRevision(ctx, t, s, increaseRV(s.client.Client), compact(s.client.Client, s))
		},
		"ListContinuation": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestListContinuation(ctx, t, s, s.validateCalls)
		},
		"ListPaginationRareObject": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestListPaginationRareObject(ctx, t, s, s.validateCalls)
		},
		"ListContinuationWithFilter": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestListContinuationWithFilter(ctx, t, s, s.validateCalls)
		},
		"ListInconsistentContinuation": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestListInconsistentContinuation(ctx, t, s, compact(s.client.Client, s))
		},
		"ListResourceVersionMatch": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestListResourceVersionMatch(ctx, t, s)
		},
		"GuaranteedUpdate": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestGuaranteedUpdate(ctx, t, s, s.validateKey)
		},
		"GuaranteedUpdateWithTTL": onStore(storagetesting.RunTestGuaranteedUpdateWithTTL),
		"GuaranteedUpdateChecksData": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestGuaranteedUpdateChecksStoredData(ctx, t, s)
		},
		"GuaranteedUpdateConflict":   onStore(storagetesting.RunTestGuaranteedUpdateWithConflict),
		"GuaranteedUpdateSuggestion": onStore(storagetesting.RunTestGuaranteedUpdateWithSuggestionAndConflict),
		"Stats": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestStats(ctx, t, s, s.codec, s.transformer, false)
		},
		"Watch":                onStore(storagetesting.RunTestWatch),
		"ClusterScopedWatch":   onStore(storagetesting.RunTestClusterScopedWatch),
		"NamespaceScopedWatch": onStore(storagetesting.RunTestNamespaceScopedWatch),
		"DeleteTriggerWatch":   onStore(storagetesting.RunTestDeleteTriggerWatch),
		"WatchFromZero": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestWatchFromZero(ctx, t, s, compact(s.client.Client, s))
		},
		"WatchFromNonZero":            onStore(storagetesting.RunTestWatchFromNonZero),
		"DelayedWatchDelivery":        onStore(storagetesting.RunTestDelayedWatchDelivery),
		"WatchError":                  func(ctx context.Context, t *testing.T, s *rawStore) { storagetesting.RunTestWatchError(ctx, t, s) },
		"WatchContextCancel":          onStore(storagetesting.RunTestWatchContextCancel),
		"WatcherTimeout":              onStore(storagetesting.RunTestWatcherTimeout),
		"WatchDeleteEventHasLatestRV": onStore(storagetesting.RunTestWatchDeleteEventObjectHaveLatestRV),
		"WatchInitializationSignal":   onStore(storagetesting.RunTestWatchInitializationSignal),
		"WatchWithUnsafeDelete": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunTestWatchWithUnsafeDelete(ctx, t, s, errors.New("bits flipped"))
		},
		"SendInitialEventsCompatible":        onStore(storagetesting.RunSendInitialEventsBackwardCompatibility),
		"WatchSemantics":                     onStore(storagetesting.RunWatchSemantics),
		"WatchSemanticInitialEventsExtended": onStore(storagetesting.RunWatchSemanticInitialEventsExtended),
		"WatchListMatchSingle":               onStore(storagetesting.RunWatchListMatchSingle),
		"WatchErrorIsBlockingFurtherEvents": func(ctx context.Context, t *testing.T, s *rawStore) {
			storagetesting.RunWatchErrorIsBlockingFurtherEvents(ctx, t, s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if !sequential(name) {
				t.Parallel()
			}
			run(t.Context(), t, newRawStore(t))
		})
	}
}

func (s *rawStore) failureSwitch() func(bool) {
	working := s.transformer.get()
	return func(fail bool) {
		if fail {
			s.transformer.set(brokenTransformer{working})
		} else {
			s.transformer.set(working)
		}
	}
}

type brokenTransformer struct{ value.Transformer }

func (brokenTransformer) TransformFromStorage(context.Context, []byte, value.Context) ([]byte, bool, error) {
	return nil, false, errors.New("synthetic error")
}

func podAttrs(obj runtime.Object) (labels.Set, fields.Set, error) {
	pod, ok := obj.(*example.Pod)
	if !ok {
		return nil, nil, errors.New("not a pod")
	}
	return pod.Labels, fields.Set{
		"metadata.name":      pod.Name,
		"metadata.namespace": pod.Namespace,
		"spec.nodeName":      pod.Spec.NodeName,
		"spec.restartPolicy": string(pod.Spec.RestartPolicy),
		"status.phase":       string(pod.Status.Phase),
	}, nil
}

// decorated returns a ready watch cache for pods, registered under the given resource name and destroyed at test cleanup.
func decorated(t testing.TB, b Backend, resource string, namespaced bool) storage.Interface {
	t.Helper()
	s := pods(t, b.Decorator(), resource, namespaced)
	require.Eventually(t, s.ReadinessCheck)
	return s
}

func pods(t testing.TB, decorator generic.StorageDecorator, resource string, namespaced bool) storage.Interface {
	t.Helper()
	nodeName := func(obj runtime.Object) string { return obj.(*example.Pod).Spec.NodeName }
	indexers := cache.Indexers{
		storage.FieldIndex("spec.nodeName"): func(obj any) ([]string, error) { return []string{nodeName(obj.(runtime.Object))}, nil },
		storage.FieldIndex("metadata.namespace"): func(obj any) ([]string, error) {
			return []string{obj.(*example.Pod).Namespace}, nil
		},
	}
	config := podConfig(t, false)
	config.GroupResource.Resource = resource
	config.Transformer = identity.NewEncryptCheckTransformer()
	args := podArgs(config)
	if !namespaced {
		args.Key = func(obj runtime.Object) (string, error) { return storage.NoNamespaceKeyFunc(podsPrefix, obj) }
	}
	args.Triggers = storage.IndexerFuncs{"spec.nodeName": nodeName}
	args.Indexers = &indexers
	s, destroy, err := args.Open(decorator)
	require.NoError(t, err)
	t.Cleanup(destroy)
	return s
}

// cachedStore makes Create wait until the watch cache has the object, as upstream's watch tests expect.
type cachedStore struct{ storage.Interface }

func (s cachedStore) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	if err := s.Interface.Create(ctx, key, obj, out, ttl); err != nil {
		return err
	}
	for {
		cached := newPod()
		err := s.Get(ctx, key, storage.GetOptions{ResourceVersion: "0"}, cached)
		if err == nil && cached.(*example.Pod).ResourceVersion == out.(*example.Pod).ResourceVersion {
			return nil
		}
		if err != nil && !storage.IsNotFound(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s is not in the cache: %w", key, ctx.Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// TestDecoratorConformance runs upstream's storage tests against the server's storage: the watch cache on top of the store.
func TestDecoratorConformance(t *testing.T) {
	onStore := func(run func(context.Context, *testing.T, storage.Interface)) func(context.Context, *testing.T, storage.Interface, *clientv3.Client) {
		return func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) { run(ctx, t, s) }
	}
	noValidation := func(context.Context, *testing.T, string) {}
	noCalls := func(*testing.T, uint64, uint64) {}
	for name, run := range map[string]func(ctx context.Context, t *testing.T, s storage.Interface, client *clientv3.Client){
		"Create": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunTestCreate(ctx, t, s, noValidation)
		},
		"Get":               onStore(storagetesting.RunTestGet),
		"ConditionalDelete": onStore(storagetesting.RunTestConditionalDelete),
		"ConsistentList": func(ctx context.Context, t *testing.T, s storage.Interface, client *clientv3.Client) {
			storagetesting.RunTestConsistentList(ctx, t, s, increaseRV(client), true, true, true)
		},
		"GetListNonRecursive": func(ctx context.Context, t *testing.T, s storage.Interface, client *clientv3.Client) {
			storagetesting.RunTestGetListNonRecursive(ctx, t, increaseRV(client), s)
		},
		"GetListRecursivePrefix": onStore(storagetesting.RunTestGetListRecursivePrefix),
		"ListPaging":             onStore(storagetesting.RunTestListPaging),
		"ListContinuation": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunTestListContinuation(ctx, t, s, noCalls)
		},
		"ListContinuationWithFilter": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunTestListContinuationWithFilter(ctx, t, s, noCalls)
		},
		"NamespaceScopedList":          onStore(storagetesting.RunTestNamespaceScopedList),
		"GuaranteedUpdateWithConflict": onStore(storagetesting.RunTestGuaranteedUpdateWithConflict),
		"KeySchema":                    onStore(storagetesting.RunTestKeySchema),
		"Watch":                        onStore(storagetesting.RunTestWatch),
		"DeleteTriggerWatch":           onStore(storagetesting.RunTestDeleteTriggerWatch),
		"WatchFromNonZero":             onStore(storagetesting.RunTestWatchFromNonZero),
		"DelayedWatchDelivery":         onStore(storagetesting.RunTestDelayedWatchDelivery),
		"WatchDeleteEventHasLatestRV":  onStore(storagetesting.RunTestWatchDeleteEventObjectHaveLatestRV),
		"WatchInitializationSignal":    onStore(storagetesting.RunTestWatchInitializationSignal),
		"NamespaceScopedWatch":         onStore(storagetesting.RunTestNamespaceScopedWatch),
		"WatchDispatchBookmarkEvents": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunTestWatchDispatchBookmarkEvents(ctx, t, s, true)
		},
		"WatchBookmarksWithCorrectRV": onStore(storagetesting.RunTestOptionalWatchBookmarksWithCorrectResourceVersion),
		"SendInitialEventsCompatible": onStore(storagetesting.RunSendInitialEventsBackwardCompatibility),
		"WatchSemantics": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunWatchSemantics(ctx, t, cachedStore{s})
		},
		"WatchSemanticInitialEventsExtended": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunWatchSemanticInitialEventsExtended(ctx, t, cachedStore{s})
		},
		"WatchListMatchSingle": func(ctx context.Context, t *testing.T, s storage.Interface, _ *clientv3.Client) {
			storagetesting.RunWatchListMatchSingle(ctx, t, cachedStore{s})
		},
	} {
		t.Run(name, func(t *testing.T) {
			if !sequential(name) {
				t.Parallel()
			}
			e := start(t)
			run(t.Context(), t, decorated(t, e, "pods", true), e.client)
		})
	}
	t.Run("ClusterScopedWatch", func(t *testing.T) {
		t.Parallel()
		storagetesting.RunTestClusterScopedWatch(t.Context(), t, decorated(t, start(t), "pods", false))
	})
}

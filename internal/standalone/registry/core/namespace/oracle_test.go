// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	apistorage "k8s.io/apiserver/pkg/storage"
	etcd3testing "k8s.io/apiserver/pkg/storage/etcd3/testing"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	internalcore "k8s.io/kubernetes/pkg/apis/core"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	upstreamstorage "k8s.io/kubernetes/pkg/registry/core/namespace/storage"
	testingclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/core/namespace"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/core/namespace/storage"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func toInternal(t testing.TB, ns *corev1.Namespace) *internalcore.Namespace {
	t.Helper()
	out := &internalcore.Namespace{}
	require.NoError(t, upstreamv1.Convert_v1_Namespace_To_core_Namespace(ns.DeepCopy(), out, nil))
	return out
}

func toV1(t testing.TB, obj runtime.Object) *corev1.Namespace {
	t.Helper()
	if obj == nil {
		return nil
	}
	out := &corev1.Namespace{}
	require.NoError(t, upstreamv1.Convert_core_Namespace_To_v1_Namespace(obj.(*internalcore.Namespace).DeepCopy(), out, nil))
	return out
}

// backends holds Pinnace's and kube-apiserver's namespace endpoints and raw storage. They share one etcd under
// different prefixes.
type backends struct {
	ours             *storage.Storage
	ourRaw           apistorage.Interface
	upstream         *upstreamstorage.REST
	upstreamFinalize *upstreamstorage.FinalizeREST
	upstreamRaw      apistorage.Interface
}

func newBackends(t *testing.T) backends {
	t.Helper()
	server, config := etcd3testing.NewUnsecuredEtcd3TestClientServer(t)
	t.Cleanup(func() { server.Terminate(t) })

	scheme := runtime.NewScheme()
	require.NoError(t, core.Install(scheme, corev1.SchemeGroupVersion))
	codecs := serializer.NewCodecFactory(scheme)
	ourOptions := restOptions(config, "/ours", codecs.LegacyCodec(corev1.SchemeGroupVersion))
	upstreamOptions := restOptions(config, "/upstream", legacyscheme.Codecs.LegacyCodec(corev1.SchemeGroupVersion))

	clock, main := testingclock.NewFakePassiveClock(deletionTime()), namespace.NewStrategy()
	var b backends
	var err error
	b.ours, err = storage.NewStorage(ourOptions, storage.Config{
		Scheme: scheme, GroupVersion: corev1.SchemeGroupVersion, Clock: clock, Columns: namespace.NewColumns(clock),
		Strategy: main, Status: namespace.NewStatusStrategy(main), Finalize: namespace.NewFinalizeStrategy(main),
	})
	require.NoError(t, err)
	t.Cleanup(b.ours.Namespace.Destroy)
	b.upstream, _, b.upstreamFinalize, err = upstreamstorage.NewREST(upstreamOptions)
	require.NoError(t, err)
	t.Cleanup(b.upstream.Destroy)
	b.ourRaw = rawStorage(t, ourOptions, b.ours.Namespace)
	b.upstreamRaw = rawStorage(t, upstreamOptions, b.upstream)
	return b
}

func rawStorage(t *testing.T, options generic.RESTOptions, endpoint interface {
	New() runtime.Object
	NewList() runtime.Object
},
) apistorage.Interface {
	t.Helper()
	args := storageargs.Args{
		Config: options.StorageConfig, ResourcePrefix: "/namespaces", New: endpoint.New, NewList: endpoint.NewList,
	}
	raw, destroy, err := args.Open(generic.UndecoratedStorage)
	require.NoError(t, err)
	t.Cleanup(destroy)
	return raw
}

func restOptions(config *storagebackend.Config, prefix string, codec runtime.Codec) generic.RESTOptions {
	own := *config
	own.Prefix, own.Codec = prefix, codec
	return generic.RESTOptions{
		StorageConfig:           own.ForResource(schema.GroupResource{Resource: "namespaces"}),
		Decorator:               generic.UndecoratedStorage,
		DeleteCollectionWorkers: 1,
		ResourcePrefix:          "namespaces",
	}
}

// put writes a namespace directly to both backends, bypassing the strategies.
func (b backends) put(t *testing.T, ns *corev1.Namespace) {
	t.Helper()
	key := "/namespaces/" + ns.Name
	require.NoError(t, b.ourRaw.Create(t.Context(), key, ns.DeepCopy(), nil, 0))
	require.NoError(t, b.upstreamRaw.Create(t.Context(), key, toInternal(t, ns), nil, 0))
}

// requestContext returns the context of a request for the Namespace object named "x". As in the real server, the namespace of the
// request is also set to "x".
func requestContext(t *testing.T, finalize bool) context.Context {
	t.Helper()
	info := &request.RequestInfo{IsResourceRequest: true, APIVersion: "v1", Resource: "namespaces", Name: "x"}
	if finalize {
		info.Subresource = "finalize"
	}
	return request.WithNamespace(request.WithRequestInfo(t.Context(), info), "x")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emicklei/go-restful/v3"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/server/routine"
	apistorage "k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/util/compatibility"
	"k8s.io/client-go/applyconfigurations"
	clientrest "k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/apply"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// serverPair runs two apps/v1 servers on the same storage. One has the routes from Install, and the other has the plain
// k8s.io/apiserver routes. The decorators of the storage do not affect the plain routes, because they act on request context
// values that only the routes from Install set.
type serverPair struct {
	optimized, upstream *httptest.Server
	storageWatches      atomic.Int32
	admitted            admissionLog
	// plainWith starts another server with the plain routes. The function can change the group, and must then install it.
	plainWith func(func(group *genericapi.APIGroupVersion, install func() *restful.WebService)) *httptest.Server
	// converter is the optimized server's.
	converter managedfields.TypeConverter
}

type watchCounter struct {
	apistorage.Interface
	count *atomic.Int32
}

func (c watchCounter) Watch(ctx context.Context, key string, options apistorage.ListOptions) (watch.Interface, error) {
	c.count.Add(1)
	return c.Interface.Watch(ctx, key, options)
}

func newServerPair(t *testing.T) *serverPair {
	t.Helper()
	pair, served := &serverPair{}, native()
	s, err := scheme.New(served, scheme.Options{})
	require.NoError(t, err)
	backend, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, backend.Close(context.WithoutCancel(t.Context()))) })

	config := genericapiserver.NewConfig(s.Codecs)
	config.ExternalAddress, config.LoopbackClientConfig = "localhost:443", &clientrest.Config{}
	config.EffectiveVersion = compatibility.DefaultBuildEffectiveVersion()
	config.AdmissionControl, config.Authorization.Authorizer = &pair.admitted, authorizerfactory.NewAlwaysAllowAuthorizer()
	openapi.Apply(config, s, served, builtingroups.Definitions)
	options := genericoptions.NewEtcdOptions(storagebackend.NewDefaultConfig("/registry", nil))
	options.DefaultStorageMediaType = runtime.ContentTypeProtobuf
	counted := storage.Wrap(backend.Decorator(), func(inner apistorage.Interface) apistorage.Interface {
		return watchCounter{inner, &pair.storageWatches}
	})
	_, err = storage.Config{
		Etcd: *options, Scheme: s, Served: served, Backend: backend,
		Cached: apply.WithoutNeedlessPruning(storage.WithNameTrigger(storage.WithSharedWatches(patch.WithCostLimit(counted)))),
	}.ApplyTo(config)
	require.NoError(t, err)
	server, err := config.Complete(nil).New("test", genericapiserver.NewEmptyDelegate())
	require.NoError(t, err)

	apps := slices.IndexFunc(served, func(group scheme.Served) bool { return group.As == appsv1.SchemeGroupVersion })
	api := API{Served: served[apps], ServedAsStored: true}
	api.Storage, err = builtingroups.Standalone()[apps].Storage(registry.Deps{
		Scheme: s.Scheme, GroupVersion: api.As, Clock: clock.RealClock{}, RESTOptions: config.RESTOptionsGetter,
	})
	require.NoError(t, err)
	for _, resource := range api.Storage {
		t.Cleanup(resource.Destroy)
	}
	require.Eventually(t, api.Storage["daemonsets"].(rest.StorageWithReadiness).ReadinessCheck)
	serve := func(handler http.Handler) *httptest.Server {
		running := httptest.NewServer(filters.WithAuditInit(filters.WithRequestInfo(filters.WithWarningRecorder(handler), config.RequestInfoResolver)))
		running.Client().Timeout = time.Minute
		t.Cleanup(running.Close)
		return running
	}

	routes := NewWatchRoutes()
	require.NoError(t, Install(server, Config{Generic: config, Scheme: s, Watches: routes}, []API{api}))
	// The APIServingWithRoutine feature gate adds this filter, which must not end shared watches.
	pair.optimized = serve(routine.WithRoutine(WithWatchRoutes(server.Handler.Director, routes), config.LongRunningFunc))

	pair.converter, err = fieldmanager.NewTypeConverter(config.OpenAPIV3Config, s, []scheme.Served{api.Served}, patch.NewCostEstimator(nil))
	require.NoError(t, err)
	pair.plainWith = func(change func(*genericapi.APIGroupVersion, func() *restful.WebService)) *httptest.Server {
		group := installer{server: server, config: config, scheme: s}.groupVersion(api, api.As, applyconfigurations.NewTypeConverter(s.Scheme))
		group.Serializer, group.UnsafeConvertor = s.Requests, s.UnsafeConvertor
		container := restful.NewContainer()
		change(group, func() *restful.WebService {
			_, _, err := group.InstallREST(container)
			require.NoError(t, err)
			return container.RegisteredWebServices()[0]
		})
		return serve(container)
	}
	pair.upstream = pair.plainWith(func(_ *genericapi.APIGroupVersion, install func() *restful.WebService) { install() })
	return pair
}

// apply creates or updates a DaemonSet and returns its resource version.
func (s *serverPair) apply(t *testing.T, name, image string) string {
	t.Helper()
	response := testRequest{
		method: http.MethodPatch, path: daemonSets + "/" + name + "?fieldManager=first",
		contentType: string(types.ApplyYAMLPatchType), body: daemonSet(name, image),
	}.open(t, s.upstream)
	var object metav1.PartialObjectMetadata
	require.NoError(t, json.NewDecoder(response.body).Decode(&object))
	return object.ResourceVersion
}

type testRequest struct {
	method, path, accept, contentType, body string
	// code is the expected status. Zero accepts any success.
	code int
}

type testResponse struct {
	header string
	body   io.Reader
}

func (r testRequest) open(t *testing.T, server *httptest.Server) testResponse {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), r.method, server.URL+r.path, strings.NewReader(r.body))
	require.NoError(t, err)
	request.Header.Set("Accept", r.accept)
	request.Header.Set("Content-Type", r.contentType)
	response, err := server.Client().Do(request)
	require.NoError(t, err)
	t.Cleanup(func() { _ = response.Body.Close() })
	if response.StatusCode != r.code && (r.code != 0 || response.StatusCode >= http.StatusMultipleChoices) {
		body, _ := io.ReadAll(response.Body)
		t.Fatalf("%s %s: unexpected status %s: %.500s", r.method, r.path, response.Status, body)
	}
	response.Header.Del("Date")
	response.Header.Del("Audit-Id")
	return testResponse{fmt.Sprintln(response.Header), response.Body}
}

// send returns the headers and the body of the response.
func (r testRequest) send(t *testing.T, server *httptest.Server) string {
	t.Helper()
	response := r.open(t, server)
	body, err := io.ReadAll(response.body)
	require.NoError(t, err)
	return response.header + string(body)
}

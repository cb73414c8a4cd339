// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"reflect"
	goruntime "runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const modulePath = "github.com/pinnace-io/pinnace/"

// requestPath lists Pinnace's own parts in the order in which a request reaches them. The word upstream stands for adjacent parts
// of k8s.io/apiserver.
type requestPath struct {
	// Filters has file names, because the name of a closure depends on inlining. The others have type names.
	Filters, Admission, DaemonSetStorage, CSRStorage []string
}

func TestRequestPath(t *testing.T) {
	t.Parallel()
	guards := []string{"patch.limitedStorage", "storage.shardSelectorStorage", "capacity.guardedStorage", "upstream"}
	standalone := requestPath{
		Filters: []string{
			"filters/labelselector.go", "filters/drain.go", "grants/check.go", "grants/service.go",
			"upstream",
			"serving/filelimit.go", "flowcontrol/watch.go", "flowcontrol/stall.go", "privileged/privileged.go",
			"grants/holder.go", "revocation/enforce.go", "grantstate/inventory.go", "rollback/hold.go",
			"filters/streams.go", "capacity/filter.go", "filters/labelselector.go", "filters/partialmetadata.go",
			"endpoints/watch.go", "endpoints/discovery.go", "filters/streams.go", "filters/inflight.go",
		},
		Admission:        []string{"grants.lifetimePlugin", "upstream", "grantstate.Admission", "replacement.Guard"},
		DaemonSetStorage: append([]string{"apply.applyStorage", "sharedwatch.Storage"}, guards...),
		CSRStorage:       append([]string{"apply.applyStorage", "storage.nameTriggerStorage", "sharedwatch.Storage"}, guards...),
	}
	aggregated := requestPath{
		Filters: []string{
			"filters/labelselector.go", "filters/drain.go", "filters/cachecontrol.go",
			"upstream",
			"filters/cachecontrol.go", "serving/filelimit.go", "flowcontrol/watch.go",
			"filters/streams.go", "capacity/filter.go", "filters/labelselector.go", "filters/partialmetadata.go", "readiness/failover.go", "readiness/discovery.go",
			"endpoints/watch.go", "endpoints/discovery.go", "filters/streams.go", "filters/inflight.go", "projection/shutdown.go", "projection/projection.go",
		},
		Admission:        []string{"projection.permissionCheck", "policyparams.step", "upstream", "grantstate.Admission", "projection.clusterAdmission", "upstream"},
		DaemonSetStorage: append([]string{"apply.applyStorage", "projection.signingStorage", "sharedwatch.Storage", "storage.failFastStorage"}, guards...),
		CSRStorage:       append([]string{"apply.applyStorage", "storage.nameTriggerStorage", "sharedwatch.Storage", "storage.failFastStorage"}, guards...),
	}
	external := requestPath{
		Filters:          slices.Insert(slices.Clone(standalone.Filters), slices.Index(standalone.Filters, "privileged/privileged.go"), "rollback/monitor.go"),
		Admission:        standalone.Admission,
		DaemonSetStorage: slices.Delete(slices.Clone(aggregated.DaemonSetStorage), 1, 2),
		CSRStorage:       aggregated.CSRStorage,
	}
	etcdURL := url.URL{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", freePort(t))}
	startEmptyEtcd(t, etcdURL)
	useExternalEtcd := func(o *options.Options) {
		o.AllowPrivileged = true
		o.Etcd.StorageConfig.Transport.ServerList = []string{etcdURL.String()}
	}
	project := func(o *options.Options) { o.DaemonSetNamespaces = []string{"agents"} }
	for name, test := range map[string]struct {
		options options.CompletedOptions
		want    requestPath
	}{
		"standalone":                  {newOptions(t, t.TempDir(), func(o *options.Options) { o.AllowPrivileged = true }), standalone},
		"standalone, external etcd":   {newOptions(t, t.TempDir(), useExternalEtcd), external},
		"aggregated":                  {newAggregatedOptions(t, func(*options.Options) {}), aggregated},
		"aggregated, with projection": {newAggregatedOptions(t, project), aggregated},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, observeRequestPath(t, test.options)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// newAggregatedOptions returns the options of a server whose host has no objects, and accepts every write.
func newAggregatedOptions(t *testing.T, change func(*options.Options)) options.CompletedOptions {
	t.Helper()
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			http.NotFound(w, r)
			return
		}
		body, _ := io.ReadAll(r.Body) // the client reports a truncated response
		w.Header().Set("Content-Type", strings.Replace(r.Header.Get("Content-Type"), "apply-patch+yaml", "json", 1))
		_, _ = w.Write(body)
	}))
	t.Cleanup(host.Close)
	o, err := options.NewAggregated()
	require.NoError(t, err)
	o.DataDir = t.TempDir()
	o.SecureServing.BindAddress = net.IPv4(127, 0, 0, 1)
	o.SecureServing.BindPort = 0
	o.Cluster.GroupSuffix = "pinnace.dev"
	o.Cluster.Authentication.TolerateInClusterLookupFailure = true
	o.Cluster.Kubeconfig = writeTempFile(t, fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: host,
		clusters: [{name: host, cluster: {server: %q}}], contexts: [{name: host, context: {cluster: host}}]}`, host.URL))
	change(o)
	completed, err := o.Complete()
	require.NoError(t, err)
	return completed
}

func observeRequestPath(t *testing.T, o options.CompletedOptions) requestPath {
	t.Helper()
	c := newConfig(t, o)
	opened := openedStorage{c.Generic.RESTOptionsGetter, map[string]storage.Interface{}}
	c.Generic.RESTOptionsGetter = opened
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close(t.Context())) }()
	return requestPath{
		Filters:          observeFilters(t, c),
		Admission:        slices.Compact(admissionSteps(reflect.ValueOf(c.Generic.AdmissionControl))),
		DaemonSetStorage: storageLayers(reflect.ValueOf(opened.byResource["daemonsets"])),
		CSRStorage:       storageLayers(reflect.ValueOf(opened.byResource["certificatesigningrequests"])),
	}
}

// observeFilters reads the call stack of a watch, which unlike other requests stays on one goroutine.
func observeFilters(t *testing.T, c *Config) (files []string) {
	t.Helper()
	callers := make([]uintptr, 256)
	last := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { callers = callers[:goruntime.Callers(0, callers)] })
	watch := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/apis/example.com/v1/things?watch=true", nil)
	watch.Header.Set("Authorization", "Bearer "+c.Generic.LoopbackClientConfig.BearerToken)
	response := httptest.NewRecorder()
	c.Generic.BuildHandlerChainFunc(last, c.Generic).ServeHTTP(response, watch)
	if response.Code != http.StatusOK {
		t.Fatalf("a filter returned %d: %s", response.Code, response.Body)
	}
	frames := goruntime.CallersFrames(callers)
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		switch {
		case strings.Contains(frame.File, "k8s.io/apiserver"):
			files = append(files, "upstream")
		case strings.HasPrefix(frame.Function, modulePath) && !strings.HasSuffix(frame.File, "_test.go"):
			files = append(files, path.Base(path.Dir(frame.File))+"/"+path.Base(frame.File))
		}
	}
	slices.Reverse(files)
	return slices.Compact(files)
}

// admissionSteps flattens chains. It leaves out the wrappers, which decide nothing.
func admissionSteps(step reflect.Value) (names []string) {
	switch {
	case step.Kind() == reflect.Interface, step.Kind() == reflect.Pointer:
		return admissionSteps(step.Elem())
	case step.Kind() == reflect.Slice:
		for _, element := range step.Seq2() {
			names = append(names, admissionSteps(element)...)
		}
		return names
	case !isOurs(step):
		return []string{"upstream"}
	}
	if inner := step.FieldByName("Interface"); inner.IsValid() && inner.Type() == reflect.TypeFor[admission.Interface]() {
		return admissionSteps(inner)
	}
	return []string{step.Type().String()}
}

// storageLayers ends at the watch cache.
func storageLayers(layer reflect.Value) (names []string) {
	for layer = reflect.Indirect(layer); isOurs(layer); layer = reflect.Indirect(layer.FieldByName("Interface").Elem()) {
		names = append(names, layer.Type().String())
	}
	return append(names, "upstream")
}

func isOurs(v reflect.Value) bool { return strings.HasPrefix(v.Type().PkgPath(), modulePath) }

// openedStorage keeps the storage that each registry gets.
type openedStorage struct {
	generic.RESTOptionsGetter
	byResource map[string]storage.Interface
}

func (s openedStorage) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	o, err := s.RESTOptionsGetter.GetRESTOptions(resource, example)
	decorate := o.Decorator
	o.Decorator = storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		opened, destroy, err := args.Open(decorate)
		s.byResource[resource.Resource] = opened
		return opened, destroy, err
	})
	return o, err
}

// A program can turn the admission plugins off, but not the steps that limit tokens and grants.
func TestGuardsOutliveTheAdmissionPlugins(t *testing.T) {
	t.Parallel()
	c := newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) { o.Admission = nil }))
	defer func() { require.NoError(t, c.Close(t.Context())) }()
	var got []string
	if chain := c.Generic.AdmissionControl; chain != nil {
		got = admissionSteps(reflect.ValueOf(chain))
	}
	if diff := cmp.Diff([]string{"grants.lifetimePlugin", "grantstate.Admission", "replacement.Guard"}, got); diff != "" {
		t.Errorf("admission steps (-want +got):\n%s", diff)
	}
}

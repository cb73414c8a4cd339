// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// A watch with initial events marks their end in the same way as kube-apiserver.
func TestInitialEvents(t *testing.T) {
	config, in := admin(t), namespace(t)
	const query = "?watch=true&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
	sets := "/apis/apps/v1/namespaces/" + in + "/daemonsets"
	initial := func(t *testing.T, path string) reply {
		t.Helper()
		response := open(t, config, call{path: path + query})
		defer func() { _ = response.Body.Close() }()
		var events []any
		for decoder := json.NewDecoder(response.Body); ; {
			var event map[string]any
			if err := decoder.Decode(&event); err != nil {
				t.Fatalf("%v after %v", err, events)
			}
			events = append(events, event)
			if event["type"] == "BOOKMARK" {
				return encoded(t, map[string]any{"events": events})
			}
		}
	}
	same := func(t *testing.T) { wantSame(t, initial(t, sets), initial(t, renamed(sets))) }
	t.Run("no object", same)
	for _, path := range []string{sets, renamed(sets)} {
		mustSend(t, config, call{method: http.MethodPost, path: path, body: "{metadata: {name: a}, spec: {selector: {matchLabels: {app: x}}, " +
			"template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: 'img:1'}]}}}}"})
	}
	t.Run("one object", same)
}

// client-go informers request a watch with initial events, and fall back to a list if the end of those events is not marked.
func TestInformers(t *testing.T) {
	config, in := admin(t), namespace(t)
	empty, err := startAggregated(t.Context(), shared.cluster, "--api-group-suffix=empty.example", "--service=empty/pinnace")
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := empty.Stop(cleanupContext(t)); err != nil {
			t.Error(err)
		}
	})
	mustSend(t, config, call{method: http.MethodPost, path: "/apis/" + renamedApps + "/v1/namespaces/" + in + "/daemonsets", body: "{metadata: {name: a}, spec: " +
		"{selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: 'img:1'}]}}}}"})

	sets := schema.GroupVersionResource{Group: renamedApps, Version: "v1", Resource: "daemonsets"}
	requests := schema.GroupVersionResource{Group: renamedCertificates, Version: "v1", Resource: "certificatesigningrequests"}
	for name, test := range map[string]struct {
		resource         schema.GroupVersionResource
		namespace, field string
		want             int
	}{
		"all namespaces":     {resource: sets, want: -1},
		"one namespace":      {resource: sets, namespace: in, want: 1},
		"an empty namespace": {resource: sets, namespace: "kube-system"},
		"one object":         {resource: sets, namespace: in, field: "metadata.name=a", want: 1},
		"CSRs of one signer": {resource: requests, field: "spec.signerName=example.com/nobody"},
		"nothing stored":     {resource: schema.GroupVersionResource{Group: "apps.empty.example", Version: "v1", Resource: "daemonsets"}},
		"no matching CSRs":   {resource: schema.GroupVersionResource{Group: "certificates.empty.example", Version: "v1", Resource: "certificatesigningrequests"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var reviewed recorder
			recorded := rest.CopyConfig(config)
			recorded.Wrap(reviewed.record)
			client, err := dynamic.NewForConfig(recorded)
			require.NoError(t, err)
			informers := dynamicinformer.NewFilteredDynamicSharedInformerFactory(client, 0, test.namespace, func(o *metav1.ListOptions) { o.FieldSelector = test.field })
			informer := informers.ForResource(test.resource).Informer()
			ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
			defer informers.Shutdown()
			defer cancel()
			informers.Start(ctx.Done())
			if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
				t.Fatalf("not synced after %s", require.Timeout)
			}
			if got := len(informer.GetStore().List()); got != test.want && test.want >= 0 {
				t.Errorf("%d objects, want %d", got, test.want)
			}
			if diff := cmp.Diff([]string{"watch"}, reviewed.kinds()); diff != "" {
				t.Errorf("requests (-want +got):\n%s", diff)
			}
		})
	}
}

type recorder struct {
	lock    sync.Mutex
	queries []url.Values
}

func (r *recorder) record(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		r.lock.Lock()
		r.queries = append(r.queries, request.URL.Query())
		r.lock.Unlock()
		return next.RoundTrip(request)
	})
}

func (r *recorder) kinds() []string {
	r.lock.Lock()
	defer r.lock.Unlock()
	var out []string
	for _, query := range r.queries {
		kind := "list"
		if query.Get("sendInitialEvents") == "true" {
			kind = "watch"
		} else if query.Get("watch") == "true" {
			kind = "watch of changes"
		}
		out = append(out, kind)
	}
	return slices.Compact(out)
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

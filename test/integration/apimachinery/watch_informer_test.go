// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/features"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

type requestLog struct {
	next http.RoundTripper
	mu   sync.Mutex
	urls []string
}

func (l *requestLog) RoundTrip(r *http.Request) (*http.Response, error) {
	l.mu.Lock()
	l.urls = append(l.urls, r.URL.String())
	l.mu.Unlock()
	return l.next.RoundTrip(r)
}

// lists returns the recorded requests other than watches.
func (l *requestLog) lists() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []string
	for _, url := range l.urls {
		if !strings.Contains(url, "watch=true") || !strings.Contains(url, "sendInitialEvents=true") {
			out = append(out, url)
		}
	}
	return out
}

// TestWatchInformer checks that client-go informers sync quickly from a streaming list and never fall back to a regular list.
func TestWatchInformer(t *testing.T) {
	t.Parallel()
	if !features.FeatureGates().Enabled(features.WatchListClient) {
		t.Fatal("client-go does not use streaming lists")
	}
	daemonSets, requests := daemonSetFixture(t), csrFixture(t)
	requests.spec = maps.Clone(requests.spec)
	signer := "example.com/" + ts.UniqueName("signer")
	requests.spec["signerName"] = signer
	names := daemonSets.createSeveral(t, 3)
	fixed := requests.createSeveral(t, 2)
	empty := ts.NewNamespace(t)

	daemonSet := func(f informers.SharedInformerFactory) cache.SharedIndexInformer {
		return f.Apps().V1().DaemonSets().Informer()
	}
	request := func(f informers.SharedInformerFactory) cache.SharedIndexInformer {
		return f.Certificates().V1().CertificateSigningRequests().Informer()
	}
	// Cases that create objects use their own fixtures, so that they do not change the results of other cases.
	cases := map[string]informerCase{
		"in all namespaces":             {informer: daemonSet, subject: daemonSetFixture(t), want: names, contains: true},
		"in a namespace":                {informer: daemonSet, subject: daemonSets, namespace: daemonSets.namespace, want: names},
		"in an empty namespace":         {informer: daemonSet, namespace: empty, want: []string{}},
		"of one name":                   {informer: daemonSet, namespace: daemonSets.namespace, field: "metadata.name=" + names[1], want: names[1:2]},
		"of a name that does not exist": {informer: daemonSet, namespace: daemonSets.namespace, field: "metadata.name=missing", want: []string{}},
		"cluster-scoped":                {informer: request, subject: csrFixture(t), want: fixed, contains: true},
		"by a field of the spec":        {informer: request, subject: requests, field: "spec.signerName=" + signer, want: fixed},
	}
	for caseName, tc := range cases {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			informer, log := tc.start(t)
			if diff := cmp.Diff(tc.want, cachedNames(informer, tc.want, tc.contains)); diff != "" {
				t.Errorf("objects (-want +got):\n%s", diff)
			}
			if got := log.lists(); len(got) != 0 {
				t.Errorf("requests other than streaming lists: %q", got)
			}
			if tc.subject.kind != "" {
				tc.checkChanges(t, informer)
			}
		})
	}
}

type informerCase struct {
	informer         func(informers.SharedInformerFactory) cache.SharedIndexInformer
	namespace, field string
	// subject, if set, is used to create and delete an object after the informer has synced.
	subject fixture
	want    []string
	// The contains field is true if the informer may also hold other tests' objects.
	contains bool
}

// start runs the informer until the test ends, and waits for it to sync.
func (c informerCase) start(t *testing.T) (cache.SharedIndexInformer, *requestLog) {
	t.Helper()
	log := &requestLog{}
	config := rest.CopyConfig(ts.Config())
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		log.next = next
		return log
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithNamespace(c.namespace),
		informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.FieldSelector = c.field }))
	informer := c.informer(factory)
	// Shutdown waits for the informer to stop. This cannot hang, because t.Context() is canceled before cleanups run.
	t.Cleanup(factory.Shutdown)
	factory.Start(t.Context().Done())
	// The sync depends on the initial-events-end bookmark. Without it, client-go would wait until an object changes.
	timeout, done := context.WithTimeout(t.Context(), 45*time.Second) // less than the minute between periodic bookmarks
	defer done()
	if !cache.WaitForCacheSync(timeout.Done(), informer.HasSynced) {
		t.Fatalf("the informer did not sync; lists: %q", log.lists())
	}
	return informer, log
}

// checkChanges checks that the informer sees an object being created and deleted.
func (c informerCase) checkChanges(t *testing.T, informer cache.SharedIndexInformer) {
	t.Helper()
	created := c.subject.new(t).Text("metadata.name")
	has := func(count int) func() error {
		return func() error {
			if got := cachedNames(informer, []string{created}, true); len(got) != count {
				return fmt.Errorf("the informer has %v, want %d of %s", got, count, created)
			}
			return nil
		}
	}
	require.Eventually(t, has(1))
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: c.subject.path(created)}, http.StatusOK)
	require.Eventually(t, has(0))
}

// cachedNames returns the object names in the informer's cache, in the order of wantOrder. Other names come last, unless
// omitOthers is true.
func cachedNames(informer cache.SharedIndexInformer, wantOrder []string, omitOthers bool) []string {
	var all []string
	for _, key := range informer.GetStore().ListKeys() {
		_, name, err := cache.SplitMetaNamespaceKey(key)
		if err != nil {
			name = key
		}
		all = append(all, name)
	}
	out := sortedLike(wantOrder, all)
	if !omitOthers {
		out = append(out, without(all, wantOrder...)...)
	}
	return out
}

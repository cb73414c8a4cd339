// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection_test

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	appsv1client "k8s.io/client-go/kubernetes/typed/apps/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers/garbagecollection"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// The tests in test/integration/controllers check which objects are garbage collected. These tests inject faults between the
// collector and the API server.

// server is a test server without built-in controllers, with a collector running against it.
type server struct {
	*testing.T
	apps appsv1client.AppsV1Interface
}

// startCollector starts a server and a collector. The wrap function intercepts the collector's requests.
func startCollector(t *testing.T, wrap func(next http.RoundTripper) http.RoundTripper) server {
	t.Helper()
	environment := &envtest.Environment{Args: []string{"--controllers="}, StartTimeout: require.Timeout}
	config, err := environment.Start(t.Context())
	require.NoError(t, err)
	own := rest.CopyConfig(config)
	own.Wrap(wrap)
	collector := garbagecollection.New(discovery.ToServerResourcesInterfaceWithContext(kubernetes.NewForConfigOrDie(own).Discovery()), metadata.NewForConfigOrDie(own),
		kubernetes.NewForConfigOrDie(own).CoreV1())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		collector.Run(t.Context())
	}()
	t.Cleanup(func() {
		<-ended
		if err := environment.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return server{T: t, apps: kubernetes.NewForConfigOrDie(config).AppsV1()}
}

func (s server) create(name string, owners ...metav1.OwnerReference) *appsv1.ControllerRevision {
	s.Helper()
	revision := &appsv1.ControllerRevision{Name: name, OwnerReferences: owners, Revision: 1}
	revision.Data.Raw = []byte(`{}`)
	made, err := s.apps.ControllerRevisions("default").Create(s.Context(), revision, metav1.CreateOptions{})
	if err != nil {
		s.Fatal(err)
	}
	return made
}

// createGarbage creates a ControllerRevision whose owner does not exist.
func (s server) createGarbage(name string) {
	s.Helper()
	s.create(name, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "DaemonSet", Name: "nobody", UID: "nobody"})
}

func (s server) gone(name string) {
	s.Helper()
	s.awaitNotFound(name, func() error {
		_, err := s.apps.ControllerRevisions("default").Get(s.Context(), name, metav1.GetOptions{})
		return err
	})
}

func (s server) awaitNotFound(name string, get func() error) {
	s.Helper()
	require.Until(s.T, "the deletion of "+name, func() bool {
		err := get()
		if !apierrors.IsNotFound(err) {
			require.NoError(s.T, err)
		}
		return err != nil
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func refuse(r *http.Request) *http.Response {
	return &http.Response{StatusCode: http.StatusInternalServerError, Header: http.Header{"Content-Type": {"text/plain"}}, Body: io.NopCloser(strings.NewReader("unavailable")), Request: r}
}

func TestNothingIsCollectedBeforeAllKindsAreListed(t *testing.T) {
	t.Parallel()
	const enough = 3
	var refused, written atomic.Int64
	tried := make(chan struct{})
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			switch {
			case strings.HasSuffix(r.URL.Path, "/daemonsets") && refused.Load() < enough:
				if refused.Add(1) == enough {
					if n := written.Load(); n > 0 {
						t.Errorf("%d writes before DaemonSets were listed", n)
					}
					close(tried)
				}
				return refuse(r), nil
			case r.Method != http.MethodGet:
				written.Add(1)
			}
			return next.RoundTrip(r)
		})
	})
	s.createGarbage("garbage")
	<-tried
	s.gone("garbage")
}

func TestFailuresAreRetried(t *testing.T) {
	t.Parallel()
	var refused atomic.Int64
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodGet && refused.Add(1) <= 3 {
				return refuse(r), nil
			}
			return next.RoundTrip(r)
		})
	})
	s.createGarbage("garbage")
	s.gone("garbage")
	if refused.Load() <= 3 {
		t.Errorf("got %d write requests, want more than 3", refused.Load())
	}
}

func TestOwnerNameIsNeverAPath(t *testing.T) {
	t.Parallel()
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if path := r.URL.Path; strings.Contains(path, "elsewhere") || strings.HasSuffix(path, "/default") || strings.HasSuffix(path, "/default/daemonsets") {
				t.Errorf("the collector sent %s %s", r.Method, path)
			}
			return next.RoundTrip(r)
		})
	})
	names := []string{"../../elsewhere/daemonsets/owner", "elsewhere/status", "%2e%2e%2felsewhere", "..", "."}
	for i, name := range names {
		s.create("dependent-"+strconv.Itoa(i), metav1.OwnerReference{APIVersion: "apps/v1", Kind: "DaemonSet", Name: name, UID: "nobody"})
	}
	// The dependents are ahead of these in the queue. RBAC allows a name such as the second.
	s.createGarbage("garbage")
	s.gone("garbage")
	s.create("odd", metav1.OwnerReference{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "Role", Name: "a:b..c?d #e", UID: "nobody"})
	s.gone("odd")
	for i, name := range names {
		if _, err := s.apps.ControllerRevisions("default").Get(t.Context(), "dependent-"+strconv.Itoa(i), metav1.GetOptions{}); err != nil {
			t.Errorf("the dependent of %q: %v", name, err)
		}
	}
}

// If an object is updated constantly, every delete with a resourceVersion precondition fails. It must still be collected.
func TestGarbageIsCollectedWhileItIsWritten(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodDelete {
				return next.RoundTrip(r)
			}
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return nil, err
			}
			if bytes.Contains(body, []byte("resourceVersion")) {
				conflict := `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Conflict","code":409}`
				return &http.Response{
					StatusCode: http.StatusConflict, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(conflict)), Request: r,
				}, nil
			}
			r.Body = io.NopCloser(bytes.NewReader(body))
			return next.RoundTrip(r)
		})
	})
	s.createGarbage("garbage")
	s.gone("garbage")
}

type pausedBody struct {
	io.ReadCloser
	lock *sync.Mutex
}

func (l pausedBody) Read(buffer []byte) (int, error) {
	n, err := l.ReadCloser.Read(buffer)
	l.lock.Lock()
	defer l.lock.Unlock()
	return n, err
}

// Removing thousands of owner references from one object must succeed, although the server rejects expensive patches.
func TestThousandsOfOwnersAreGone(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper { return next })
	const kind = "ControllerRevision"
	owner := s.create("owner")
	left := []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: owner.Name, UID: owner.UID}}
	all := slices.Clone(left)
	for i := range 5000 {
		all = append(all, metav1.OwnerReference{APIVersion: "apps/v1", Kind: kind, Name: "nobody", UID: types.UID("nobody-" + strconv.Itoa(i))})
	}
	s.create("dependent", all...)
	require.Until(t, "the removal of the missing owners", func() bool {
		found, err := s.apps.ControllerRevisions("default").Get(t.Context(), "dependent", metav1.GetOptions{})
		require.NoError(t, err)
		return cmp.Equal(left, found.OwnerReferences)
	})
}

// Foreground deletion also deletes non-blocking dependents, even while another finalizer delays the owner's deletion.
func TestForegroundDeletesNonBlockingDependents(t *testing.T) {
	t.Parallel()
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper { return next })
	owner := &appsv1.ControllerRevision{Name: "owner", Finalizers: []string{"example.com/held"}, Revision: 1}
	owner.Data.Raw = []byte(`{}`)
	owner, err := s.apps.ControllerRevisions("default").Create(t.Context(), owner, metav1.CreateOptions{})
	require.NoError(t, err)
	var dependents []string
	for i := range 20 {
		name := "dependent-" + strconv.Itoa(i)
		s.create(name, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "ControllerRevision", Name: owner.Name, UID: owner.UID})
		dependents = append(dependents, name)
	}
	require.NoError(t, s.apps.ControllerRevisions("default").Delete(t.Context(), owner.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}))
	for _, name := range dependents {
		s.gone(name)
	}
}

func TestUnobservedDependentIsOrphaned(t *testing.T) {
	t.Parallel()
	var watchPause sync.Mutex
	s := startCollector(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			response, err := next.RoundTrip(r)
			if err == nil && r.URL.Query().Get("watch") != "" && strings.HasSuffix(r.URL.Path, "/controllerrevisions") {
				response.Body = pausedBody{response.Body, &watchPause}
			}
			return response, err
		})
	})
	s.createGarbage("before")
	s.gone("before")

	watchPause.Lock()
	resume := sync.OnceFunc(watchPause.Unlock)
	defer resume()
	labels := map[string]string{"a": "b"}
	owner, err := s.apps.DaemonSets("default").Create(t.Context(), &appsv1.DaemonSet{Name: "owner", Spec: appsv1.DaemonSetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}}},
	}}, metav1.CreateOptions{})
	require.NoError(t, err)
	s.create("dependent", metav1.OwnerReference{APIVersion: "apps/v1", Kind: "DaemonSet", Name: owner.Name, UID: owner.UID})
	require.NoError(t, s.apps.DaemonSets("default").Delete(t.Context(), owner.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationOrphan)}))
	s.awaitNotFound(owner.Name, func() error {
		_, err := s.apps.DaemonSets("default").Get(t.Context(), owner.Name, metav1.GetOptions{})
		return err
	})
	resume()

	s.createGarbage("after")
	s.gone("after")
	dependent, err := s.apps.ControllerRevisions("default").Get(t.Context(), "dependent", metav1.GetOptions{})
	if err != nil || len(dependent.OwnerReferences) > 0 {
		t.Errorf("dependent = %v, %v; want it to exist without owners", dependent, err)
	}
}

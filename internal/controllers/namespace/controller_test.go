// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/controller/namespace/deletion"

	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type discoveryFault func([]*metav1.APIResourceList) ([]*metav1.APIResourceList, error)

// responseFault replaces the response to a request, unless it returns nil.
type responseFault func(*http.Request) *http.Response

// faults injects failures into a controller's discovery and requests. Setting the cleared field stops the failures.
type faults struct {
	discoveryFault discoveryFault
	responseFault  responseFault
	cleared        atomic.Bool
	settle         func(context.Context) // Config.Settle; may be nil
	discovery.DiscoveryInterface
	next http.RoundTripper
}

func (t *faults) ServerPreferredNamespacedResources() ([]*metav1.APIResourceList, error) {
	lists, err := t.DiscoveryInterface.ServerPreferredNamespacedResources()
	if err != nil || t.discoveryFault == nil || t.cleared.Load() {
		return lists, err
	}
	return t.discoveryFault(lists)
}

func (t *faults) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.responseFault != nil && !t.cleared.Load() {
		if response := t.responseFault(r); response != nil {
			return response, nil
		}
	}
	return t.next.RoundTrip(r)
}

func daemonSetDeleteFault(code int, body string) responseFault {
	return func(r *http.Request) *http.Response {
		if r.Method != http.MethodDelete || !strings.Contains(r.URL.Path, "/daemonsets") {
			return nil
		}
		header := http.Header{"Content-Type": {"application/json"}}
		return &http.Response{StatusCode: code, Header: header, Body: io.NopCloser(strings.NewReader(body)), Request: r}
	}
}

// Under each fault, the namespace gets the same conditions as with upstream's controller, and is deleted once the
// fault clears.
func TestFaultsMatchUpstream(t *testing.T) {
	t.Parallel()
	require.Long(t)
	config := start(t)
	for name, test := range map[string]struct {
		discoveryFault discoveryFault
		responseFault  responseFault
		// problem is the condition that is expected to be True, if any.
		problem corev1.NamespaceConditionType
	}{
		"none": {},
		"some groups can't be discovered": {problem: corev1.NamespaceDeletionDiscoveryFailure, discoveryFault: func(lists []*metav1.APIResourceList) ([]*metav1.APIResourceList, error) {
			return lists, &discovery.ErrGroupDiscoveryFailed{Groups: map[schema.GroupVersion]error{{Group: "metrics.k8s.io", Version: "v1"}: errors.New("unavailable")}}
		}},
		"nothing can be discovered": {problem: corev1.NamespaceDeletionDiscoveryFailure, discoveryFault: func([]*metav1.APIResourceList) ([]*metav1.APIResourceList, error) {
			return nil, errors.New("unavailable")
		}},
		"invalid group version": {problem: corev1.NamespaceDeletionGVParsingFailure, discoveryFault: func(lists []*metav1.APIResourceList) ([]*metav1.APIResourceList, error) {
			return append(lists, &metav1.APIResourceList{GroupVersion: "a/b/c", APIResources: []metav1.APIResource{{Name: "odd", Verbs: metav1.Verbs{"delete"}}}}), nil
		}},
		"objects can't be deleted": {problem: corev1.NamespaceDeletionContentFailure, responseFault: daemonSetDeleteFault(http.StatusInternalServerError,
			`{"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": "the disk is full", "code": 500}`)},
		"deletes succeed but objects remain": {problem: corev1.NamespaceDeletionContentFailure, responseFault: daemonSetDeleteFault(http.StatusOK, `{"kind": "Status", "apiVersion": "v1", "status": "Success"}`)},
		"deletecollection is not supported": {discoveryFault: func(lists []*metav1.APIResourceList) ([]*metav1.APIResourceList, error) {
			for _, list := range lists {
				for i := range list.APIResources {
					verbs := &list.APIResources[i].Verbs
					*verbs = slices.DeleteFunc(slices.Clone(*verbs), func(verb string) bool { return verb == "deletecollection" })
				}
			}
			return lists, nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var reports [2]string
			for i, run := range []func(*testing.T, *rest.Config, *faults, string) func(){runOurs, runUpstream} {
				injected := &faults{discoveryFault: test.discoveryFault, responseFault: test.responseFault}
				faulty := rest.CopyConfig(config)
				faulty.Wrap(func(next http.RoundTripper) http.RoundTripper { injected.next = next; return injected })
				client := kubernetes.NewForConfigOrDie(faulty)
				injected.DiscoveryInterface = client.Discovery()
				in := createAndDeleteNamespace(t, config)
				again := run(t, faulty, injected, in)
				if test.problem != "" {
					reports[i] = strings.ReplaceAll(awaitConditions(t, config, in, test.problem, again), in, "NAMESPACE")
				}
				injected.cleared.Store(true)
				gone(t, config, in, again)
			}
			if diff := cmp.Diff(reports[1], reports[0]); diff != "" {
				t.Errorf("conditions (-upstream's +ours):\n%s", diff)
			}
		})
	}
}

// Writes that were admitted before the namespace's deletion must be stored before the controller empties it.
func TestWaitsForWritesInFlight(t *testing.T) {
	t.Parallel()
	config := start(t)
	client := kubernetes.NewForConfigOrDie(config)
	asked, settled := make(chan struct{}), make(chan struct{})
	ask := sync.OnceFunc(func() { close(asked) })
	injected := &faults{DiscoveryInterface: client.Discovery(), settle: func(context.Context) {
		ask()
		<-settled
	}}
	in := createAndDeleteNamespace(t, config)
	again := runOurs(t, config, injected, in)
	<-asked
	if _, err := client.AppsV1().DaemonSets(in).Get(t.Context(), "a", metav1.GetOptions{}); err != nil {
		t.Errorf("the controller did not wait for Settle: %v", err)
	}
	close(settled)
	gone(t, config, in, again)
}

func start(t *testing.T) *rest.Config {
	t.Helper()
	server := &envtest.Environment{Args: []string{"--controllers="}, StartTimeout: require.Timeout}
	config, err := server.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := server.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config
}

// createAndDeleteNamespace creates a namespace with two DaemonSets and a ControllerRevision, deletes it, and returns its name.
func createAndDeleteNamespace(t *testing.T, config *rest.Config) string {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config)
	made, err := client.CoreV1().Namespaces().Create(t.Context(), &corev1.Namespace{GenerateName: "trouble-"}, metav1.CreateOptions{})
	require.NoError(t, err)
	labels := map[string]string{"a": "b"}
	for _, name := range []string{"a", "b"} {
		_, err = client.AppsV1().DaemonSets(made.Name).Create(t.Context(), &appsv1.DaemonSet{Name: name, Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}}},
		}}, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	revision := &appsv1.ControllerRevision{Name: "a", Revision: 1}
	revision.Data.Raw = []byte(`{}`)
	if _, err := client.AppsV1().ControllerRevisions(made.Name).Create(t.Context(), revision, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	require.NoError(t, client.CoreV1().Namespaces().Delete(t.Context(), made.Name, metav1.DeleteOptions{}))
	return made.Name
}

// runOurs runs Pinnace's controller for one namespace. The returned retry function does nothing, because the controller retries
// automatically.
func runOurs(t *testing.T, config *rest.Config, injected *faults, name string) func() {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config)
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.FieldSelector = "metadata.name=" + name }))
	controller := namespace.New(namespace.Config{
		Namespaces: client.CoreV1().Namespaces(),
		Informer:   factory.Core().V1().Namespaces().Informer(),
		Discovery:  discovery.ToServerResourcesInterfaceWithContext(injected),
		Metadata:   metadata.NewForConfigOrDie(config),
		Settle:     injected.settle,
	})
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		controller.Run(t.Context())
	}()
	factory.StartWithContext(t.Context())
	t.Cleanup(func() {
		factory.Shutdown()
		<-ended
	})
	return func() {}
}

func runUpstream(t *testing.T, config *rest.Config, injected *faults, name string) func() {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config)
	injected.cleared.Store(true) // suspend the faults, because the constructor exits the process if discovery finds nothing
	deleter := deletion.NewNamespacedResourcesDeleter(t.Context(), client.CoreV1().Namespaces(), metadata.NewForConfigOrDie(config), client.CoreV1(),
		injected.ServerPreferredNamespacedResources, corev1.FinalizerKubernetes)
	injected.cleared.Store(false)
	return func() {
		if err := deleter.Delete(t.Context(), name); err != nil {
			t.Logf("upstream's: %v", err)
		}
	}
}

// awaitConditions waits until the given condition type is True on the namespace, and returns all of the namespace's conditions.
func awaitConditions(t *testing.T, config *rest.Config, name string, problem corev1.NamespaceConditionType, again func()) string {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config).CoreV1().Namespaces()
	var conditions []corev1.NamespaceCondition
	require.Until(t, "the condition "+string(problem), func() bool {
		again()
		got, err := client.Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		conditions = got.Status.Conditions
		return slices.ContainsFunc(conditions, func(c corev1.NamespaceCondition) bool { return c.Type == problem && c.Status == corev1.ConditionTrue })
	})
	var text strings.Builder
	for _, c := range conditions {
		fmt.Fprintf(&text, "%s %s %s: %s\n", c.Type, c.Status, c.Reason, c.Message)
	}
	return text.String()
}

func gone(t *testing.T, config *rest.Config, name string, again func()) {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config).CoreV1().Namespaces()
	require.Until(t, "the deletion of namespace "+name, func() bool {
		again()
		_, err := client.Get(t.Context(), name, metav1.GetOptions{})
		if !apierrors.IsNotFound(err) {
			require.NoError(t, err)
		}
		return err != nil
	})
}

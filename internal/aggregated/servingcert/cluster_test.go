// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"context"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	day = 24 * time.Hour

	// testTimeout is generous, because the test machine may be overloaded.
	testTimeout = 3 * time.Minute
)

// TestOnKubeAPIServer runs the tests that need a real kube-apiserver, each in its own namespace.
func TestOnKubeAPIServer(t *testing.T) {
	t.Parallel()
	require.Long(t)
	assets, err := kube.Assets()
	if err != nil {
		t.Skipf("not tested with a real kube-apiserver: %v", err)
	}
	cluster := &kube.Cluster{Assets: assets}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) })
	for name, test := range map[string]func(*testing.T, *installation){
		"aggregator":  testThroughAggregator,
		"unreachable": testUnreachable,
		"edited":      testEdited,
		"elsewhere":   testOtherService,
		"later":       testAPIServiceLater,
		"conflicts":   testWriteConflicts,
		"permissions": testPermissions,
		"concurrent":  testConcurrentStartup,
		"two secrets": testTwoSecrets,
		"wrong clock": testWrongClock,
		"watched":     testWatch,
		"years":       testYears,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, install(t, cluster, strings.ReplaceAll(name, " ", "-")))
		})
	}
}

type installation struct {
	admin       *kubernetes.Clientset
	adminConfig *rest.Config
	apiServices dynamic.ResourceInterface // a client with administrator permissions
	user        string
	clock       *testclock.FakeClock
	// skewedClock is a clock that starts months ahead and is corrected by kube-apiserver's responses.
	skewedClock *ClusterClock
	// config authenticates as the test's user. Its requests fail while the unreachable field is true.
	config      Config
	unreachable atomic.Bool
}

func install(t *testing.T, cluster *kube.Cluster, name string) *installation {
	t.Helper()
	i := &installation{user: "pinnace-" + name, clock: testclock.NewFakeClock(time.Now()), skewedClock: NewClusterClock(testclock.NewFakeClock(time.Now().AddDate(0, 5, 0)))}
	var err error
	i.adminConfig, err = cluster.User("admin", "system:masters")
	require.NoError(t, err)
	i.admin, err = kubernetes.NewForConfig(i.adminConfig)
	require.NoError(t, err)
	_, err = i.admin.CoreV1().Namespaces().Create(t.Context(), &corev1.Namespace{Name: name}, metav1.CreateOptions{})
	require.NoError(t, err)
	everything, err := dynamic.NewForConfig(i.adminConfig)
	require.NoError(t, err)

	user, err := cluster.User(i.user)
	require.NoError(t, err)
	user.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return switchableTransport{next: next, closed: &i.unreachable}
	})
	user.Wrap(i.skewedClock.Wrap)
	typed, err := kubernetes.NewForConfig(user)
	require.NoError(t, err)
	untyped, err := dynamic.NewForConfig(user)
	require.NoError(t, err)
	i.config = Config{
		Secrets: typed.CoreV1(), Dynamic: untyped, Namespace: name, Name: "pinnace-serving", ServingNames: []string{"pinnace." + name + ".svc"},
		Service: "pinnace", APIServices: []string{"v1." + name + ".pinnace.example"}, Clock: i.clock,
	}
	i.apiServices = (&Controller{config: Config{Dynamic: everything}}).apiServices()
	return i
}

type switchableTransport struct {
	next   http.RoundTripper
	closed *atomic.Bool
}

func (r switchableTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if r.closed.Load() {
		return nil, errors.New("simulated outage")
	}
	return r.next.RoundTrip(request)
}

// allowSecret and allowAPIServices grant exactly the permissions that the package comment lists.
func (i *installation) allowSecret(t *testing.T) {
	t.Helper()
	role := &rbacv1.Role{Name: "pinnace", Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{i.config.Name}, Verbs: []string{"get", "create", "update", "patch", "watch"},
	}}}
	_, err := i.admin.RbacV1().Roles(i.config.Namespace).Create(t.Context(), role, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = i.admin.RbacV1().RoleBindings(i.config.Namespace).Create(t.Context(), &rbacv1.RoleBinding{
		Name: "pinnace", RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "pinnace"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: i.user}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Until(t, "permission to get the Secret", func() bool {
		_, err := i.config.Secrets.Secrets(i.config.Namespace).Get(t.Context(), i.config.Name, metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
}

func (i *installation) allowAPIServices(t *testing.T) {
	t.Helper()
	role := &rbacv1.ClusterRole{Name: i.user, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"apiregistration.k8s.io"}, Resources: []string{"apiservices"}, ResourceNames: i.config.APIServices, Verbs: []string{"get", "patch", "watch"},
	}}}
	_, err := i.admin.RbacV1().ClusterRoles().Create(t.Context(), role, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = i.admin.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name: i.user, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: i.user},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: i.user}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Until(t, "permission to get the APIService", func() bool {
		_, err := (&Controller{config: i.config}).apiServices().Get(t.Context(), i.config.APIServices[0], metav1.GetOptions{})
		return err == nil || apierrors.IsNotFound(err)
	})
}

func (i *installation) register(t *testing.T, port int) {
	t.Helper()
	_, err := i.apiServices.Create(t.Context(), &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": map[string]any{"name": i.config.APIServices[0]},
		"spec": map[string]any{
			"group": i.config.Namespace + ".pinnace.example", "version": "v1", "groupPriorityMinimum": int64(1000), "versionPriority": int64(15),
			"service": map[string]any{"namespace": i.config.Namespace, "name": "pinnace", "port": int64(port)},
		},
	}}, metav1.CreateOptions{})
	require.NoError(t, err)
}

func testWrongClock(t *testing.T, i *installation) {
	i.allowSecret(t)
	i.allowAPIServices(t)
	i.start(t)
	before := i.secret(t).ResourceVersion
	i.config.Clock = i.skewedClock
	i.start(t)
	if after := i.secret(t).ResourceVersion; after != before {
		t.Error("the replica with the wrong clock changed the Secret")
	}
	if differs := time.Until(i.skewedClock.Now()); differs.Abs() > 2*time.Minute {
		t.Errorf("the corrected clock differs by %s from kube-apiserver's", differs)
	}
}

func (i *installation) caBundle(t *testing.T) string {
	t.Helper()
	object, err := i.apiServices.Get(t.Context(), i.config.APIServices[0], metav1.GetOptions{})
	require.NoError(t, err)
	encoded, _, err := unstructured.NestedString(object.Object, "spec", "caBundle")
	require.NoError(t, err)
	bundle, err := base64.StdEncoding.DecodeString(encoded)
	require.NoError(t, err)
	return string(bundle)
}

func (i *installation) secret(t *testing.T) *corev1.Secret {
	t.Helper()
	secret, err := i.admin.CoreV1().Secrets(i.config.Namespace).Get(t.Context(), i.config.Name, metav1.GetOptions{})
	require.NoError(t, err)
	return secret
}

func (i *installation) stored(t *testing.T) State {
	t.Helper()
	state, err := Load(i.secret(t).Data)
	require.NoError(t, err)
	return state
}

func (i *installation) deleteSecret(t *testing.T) {
	t.Helper()
	require.NoError(t, i.admin.CoreV1().Secrets(i.config.Namespace).Delete(t.Context(), i.config.Name, metav1.DeleteOptions{}))
}

// start is like New, but does not use the globally registered certificate expiry metric.
func (i *installation) start(t *testing.T) *Controller {
	t.Helper()
	c, err := newController(i.config, servercerts.NewExpiryGauge())
	require.NoError(t, err)
	require.NoError(t, c.start(t.Context()))
	return c
}

func serve(t *testing.T, c *Controller, listener net.Listener, handler http.Handler) {
	t.Helper()
	info := &genericapiserver.SecureServingInfo{Listener: listener, Cert: c, DisableHTTP2: true}
	stopped, _, err := info.Serve(handler, testTimeout, t.Context().Done())
	require.NoError(t, err)
	t.Cleanup(func() { <-stopped })
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return listener
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostquota_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/kube/hostquota"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const remedy = "update on resourcequotas/status"

var errForbidden = apierrors.NewForbidden(corev1.Resource("resourcequotas"), "", errors.New("no role"))

// request is for a Ship.
type request struct {
	operation                    admission.Operation
	namespace, subresource, user string
}

// start returns a function that admits a request as the server's chain does.
func start(t *testing.T, host *fake.Clientset, config string) func(request) error {
	t.Helper()
	initializer := hostquota.NewInitializer(hostquota.Config{
		Host: host, Stop: t.Context().Done(), IsExempt: func(u user.Info) bool { return u.GetName() == "server" },
	})
	plugins := admission.NewPlugins()
	hostquota.Register(plugins)
	_, err := plugins.InitPlugin(hostquota.PluginName, strings.NewReader(config), initializer)
	require.NoError(t, err)
	chain := admission.NewChainHandler(initializer.Step())
	version := schema.GroupVersion{Group: "fleet.example.com", Version: "v1"}
	return func(r request) error {
		return chain.Validate(t.Context(), admission.NewAttributesRecord(&metav1.PartialObjectMetadata{}, nil, version.WithKind("Ship"),
			r.namespace, "vega", version.WithResource("ships"), r.subresource, r.operation, nil, false, &user.DefaultInfo{Name: r.user}), nil)
	}
}

const noLimits = `{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "ResourceQuotaConfiguration"}`

func expectRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want Forbidden with %q", err, text)
	}
}

func TestOnlyCreationsByClientsInNamespacesNeedTheHost(t *testing.T) {
	t.Parallel()
	host := fake.NewClientset()
	host.PrependReactor("*", "*", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, errForbidden })
	admit := start(t, host, noLimits)
	for _, r := range []request{
		{operation: admission.Create},
		{operation: admission.Create, namespace: "port", subresource: "launch"},
		{operation: admission.Create, namespace: "port", user: "server"},
		{operation: admission.Update, namespace: "port"},
		{operation: admission.Delete, namespace: "port"},
	} {
		if err := admit(r); err != nil {
			t.Errorf("%+v: %v", r, err)
		}
	}
	if actions := host.Actions(); len(actions) > 0 {
		t.Errorf("the host got the requests %v", actions)
	}
	expectRefusal(t, admit(request{operation: admission.Create, namespace: "port"}), remedy)
}

func TestLimitedResources(t *testing.T) {
	t.Parallel()
	admit := start(t, fake.NewClientset(), `{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "ResourceQuotaConfiguration",
		"limitedResources": [{"apiGroup": "fleet.example.com", "resource": "ships", "matchContains": ["count/"]}]}`)
	expectRefusal(t, admit(request{operation: admission.Create, namespace: "port"}), "insufficient quota to consume")
}

func TestRevokedPermissionIsNoBypass(t *testing.T) {
	t.Parallel()
	host := fake.NewClientset()
	var revoked atomic.Bool
	firstWatch := watch.NewFake()
	host.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) { return revoked.Load(), nil, errForbidden })
	host.PrependWatchReactor("*", func(clienttesting.Action) (bool, watch.Interface, error) {
		if revoked.Load() {
			return true, nil, errForbidden
		}
		return !firstWatch.IsStopped(), firstWatch, nil
	})
	admit := start(t, host, noLimits)
	creation := request{operation: admission.Create, namespace: "port"}
	awaitRefusal := func(text string) {
		require.Until(t, text, func() bool {
			err := admit(creation)
			return apierrors.IsForbidden(err) && strings.Contains(err.Error(), text)
		})
	}
	require.NoError(t, admit(creation))
	firstWatch.Action(watch.Bookmark, &corev1.ResourceQuota{}) // returns once the cache has listed, and is watching

	revoked.Store(true)
	firstWatch.Stop()
	none := corev1.ResourceList{"count/ships.fleet.example.com": resource.MustParse("0")}
	require.NoError(t, host.Tracker().Add(&corev1.ResourceQuota{
		Namespace: "port", Name: "ships", Status: corev1.ResourceQuotaStatus{Hard: none, Used: none},
	}))
	awaitRefusal(remedy)

	revoked.Store(false)
	awaitRefusal("exceeded quota")
	require.NoError(t, admit(request{operation: admission.Create, namespace: "sea"}))
}

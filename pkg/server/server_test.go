// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	restclient "k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func toyGroup(build func() (map[string]rest.Storage, error), resources ...resource.Resource) registry.Group {
	return registry.Group{
		Name: "toys.example.com", Version: "v1", Resources: resources,
		Storage: func(registry.Deps) (map[string]rest.Storage, error) { return build() },
	}
}

func addGroup(c *Config, group registry.Group) {
	c.Groups = append(c.Groups, group)
	c.Served = append(c.Served, scheme.Served{Group: group.Group, As: group.GroupVersion()})
}

func TestNewCleansUpOnError(t *testing.T) {
	require.Long(t)
	broken := errors.New("broken")
	none := func() (map[string]rest.Storage, error) { return nil, nil }
	tests := map[string]struct {
		change func(*testing.T, *Config)
		want   string
	}{
		"a group whose storage can't be built": {
			change: func(_ *testing.T, c *Config) {
				addGroup(c, toyGroup(func() (map[string]rest.Storage, error) { return nil, broken }))
			},
			want: "creating storage for toys.example.com/v1: broken",
		},
		"a resource without a type": {
			change: func(_ *testing.T, c *Config) {
				addGroup(c, toyGroup(none, resource.Resource{Kind: "Toy", Plural: "toys", New: func() runtime.Object { return &apidiscoveryv2.APIGroupDiscovery{} }}))
			},
			want: "could not build the OpenAPI models: no kind ",
		},
		"a resource without an OpenAPI definition": {
			change: func(_ *testing.T, c *Config) {
				group := toyGroup(none, resource.Resource{Kind: "APIGroupDiscovery", Plural: "toys", New: func() runtime.Object { return &apidiscoveryv2.APIGroupDiscovery{} }})
				c.Scheme.AddKnownTypes(group.GroupVersion(), group.Resources[0].New())
				addGroup(c, group)
			},
			want: "could not build the OpenAPI models: cannot find model definition for ",
		},
		"an invalid resource path": {
			change: func(_ *testing.T, c *Config) {
				addGroup(c, toyGroup(func() (map[string]rest.Storage, error) { return map[string]rest.Storage{"a/b/c": &noopStorage{}}, nil }))
			},
			want: "could not install toys.example.com/v1: ",
		},
		"a hook of the same name": {
			change: func(t *testing.T, c *Config) {
				require.NoError(t, c.Generic.AddPostStartHook("storage-readiness", func(genericapiserver.PostStartHookContext) error { return nil }))
			},
			want: `unable to add "storage-readiness" because it was already registered by: `,
		},
		"an invalid generic config": {
			change: func(_ *testing.T, c *Config) { c.Generic.LoopbackClientConfig = nil },
			want:   "creating the generic API server: ",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			dir := t.TempDir()
			c := newConfig(t, newOptions(t, dir, nil))
			port := portOf(t, c.Generic.SecureServing.Listener)
			j := &journal{}
			c.core.Backend = &spyBackend{Backend: c.core.Backend, journal: j, address: c.Generic.SecureServing.Listener.Addr().String()}
			c.Generic.RESTOptionsGetter = backendOptions{c.Generic.RESTOptionsGetter, c.core.Backend}
			test.change(t, c)
			s, err := New(t.Context(), c.Complete())
			if err == nil || !strings.HasPrefix(err.Error(), test.want) {
				t.Errorf("error is %v, want one that begins with %s", err, test.want)
			}
			if s != nil {
				t.Error("got both a server and an error")
			}
			if events := j.all(); len(events) == 0 || events[len(events)-1] != "close etcd" || slices.Contains(events, "still listening") {
				t.Errorf("got events %q, want the listener to be closed and etcd to close last", events)
			}
			checkReleased(t, dir, port)
		})
	}
}

type noopStorage struct{}

func (*noopStorage) New() runtime.Object { return &metav1.Status{} }

func (*noopStorage) Destroy() {}

// If creating the storage of the last group fails, the storage of the earlier groups must be destroyed.
func TestNewDestroysStorageOnError(t *testing.T) {
	t.Parallel()
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	j := &journal{}
	c.core.Backend = &spyBackend{Backend: c.core.Backend, journal: j, address: c.Generic.SecureServing.Listener.Addr().String()}
	c.Generic.RESTOptionsGetter = backendOptions{c.Generic.RESTOptionsGetter, c.core.Backend}
	addGroup(c, toyGroup(func() (map[string]rest.Storage, error) { return nil, errors.New("broken") }))
	if _, err := New(t.Context(), c.Complete()); err == nil {
		t.Fatal("New succeeded, want an error")
	}
	for _, want := range []string{"destroy daemonsets.apps", "destroy namespaces", "destroy certificatesigningrequests.certificates.k8s.io"} {
		if !slices.Contains(j.all(), want) {
			t.Errorf("event %q is missing from %q", want, j.all())
		}
	}
}

// A canceled startup still waits for etcd to stop.
func TestNewCleansUpWithCanceledContext(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := t.TempDir()
	c := newConfig(t, newOptions(t, dir, nil))
	port := portOf(t, c.Generic.SecureServing.Listener)
	addGroup(c, toyGroup(func() (map[string]rest.Storage, error) { return nil, errors.New("broken") }))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := New(ctx, c.Complete()); err == nil || strings.Contains(err.Error(), "context canceled") {
		t.Errorf("error is %v, want only the group's error", err)
	}
	checkReleased(t, dir, port)
}

func TestServerIsClosedWithoutRun(t *testing.T) {
	checkLeaks(t)
	dir := t.TempDir()
	c := newConfig(t, newOptions(t, dir, nil))
	port := portOf(t, c.Generic.SecureServing.Listener)
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	for range 2 {
		if err := s.Close(t.Context()); err != nil {
			t.Errorf("Close: %v", err)
		}
	}
	checkReleased(t, dir, port)
}

func TestURL(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		address net.Addr
		want    string
	}{
		"loopback":                  {address: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 7443}, want: "https://127.0.0.1:7443"},
		"an address of the machine": {address: &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 443}, want: "https://192.0.2.7:443"},
		"IPv6":                      {address: &net.TCPAddr{IP: net.ParseIP("2001:db8::7"), Port: 7443}, want: "https://[2001:db8::7]:7443"},
		"every IPv4 address":        {address: &net.TCPAddr{IP: net.IPv4zero, Port: 7443}, want: "https://127.0.0.1:7443"},
		"every address":             {address: &net.TCPAddr{IP: net.IPv6unspecified, Port: 7443}, want: "https://127.0.0.1:7443"},
		"not a TCP address":         {address: &net.UnixAddr{Net: "unix", Name: "/run/pinnace"}, want: "https:///run/pinnace"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := urlOf(test.address.String()); got != test.want {
				t.Errorf("URL is %s, want %s", got, test.want)
			}
		})
	}
}

// Without API Priority and Fairness, the in-flight limit applies to anonymous users, but not to system:masters.
func TestMaxInFlight(t *testing.T) {
	t.Parallel()
	s, _ := newServerOf(t, newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) {
		o.Features.EnablePriorityAndFairness, o.ServerRun.MaxRequestsInFlight = false, 1
	})), nil)
	var armed atomic.Bool
	entered, leave := make(chan struct{}), make(chan struct{})
	if err := s.Generic.AddReadyzChecks(healthz.NamedCheck("custom", func(*http.Request) error {
		if armed.CompareAndSwap(true, false) {
			close(entered)
			<-leave
		}
		return nil
	})); err != nil {
		t.Fatal(err)
	}
	run(t, s)
	ready(t, s)
	anonymous := clientOf(restclient.AnonymousClientConfig(s.Generic.LoopbackClientConfig))
	armed.Store(true)
	var requests sync.WaitGroup
	requests.Go(func() {
		for armed.Load() { // retry, because a loopback client may briefly use the only in-flight request slot
			get(t, anonymous, "/readyz")
		}
	})
	defer requests.Wait()
	defer close(leave)
	defer armed.Store(false)
	select {
	case <-entered:
	case <-time.After(time.Minute):
		t.Fatal("no request reached the blocking readiness check")
	}
	for user, test := range map[string]struct {
		*Server
		code int
	}{"an anonymous user": {anonymous, http.StatusTooManyRequests}, "an administrator": {s, http.StatusOK}} {
		if code, body := get(t, test.Server, "/version"); code != test.code {
			t.Errorf("%s got %d, want %d: %s", user, code, test.code, body)
		}
	}
}

func TestWriteKubeconfig(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, err := New(t.Context(), newConfig(t, newOptions(t, dir, nil)).Complete())
	require.NoError(t, err)
	defer func() { _ = s.Close(t.Context()) }()

	path := filepath.Join(dir, "admin.kubeconfig")
	got, err := s.WriteKubeconfig(path)
	require.NoError(t, err)
	if got != path {
		t.Errorf("path is %s, want %s", got, path)
	}
	info, err := os.Stat(path)
	require.NoError(t, err)
	if mode := info.Mode().Perm(); mode != 0o600 {
		t.Errorf("mode is %o, want 600", mode)
	}
	config, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	if config.Host != s.URL() {
		t.Errorf("server is %s, want %s", config.Host, s.URL())
	}

	path = filepath.Join(writeTempFile(t, ""), "admin.kubeconfig")
	if _, err := s.WriteKubeconfig(path); err == nil || !strings.HasPrefix(err.Error(), "writing the admin kubeconfig: ") {
		t.Errorf("error is %v, want one about writing the kubeconfig", err)
	}
}

func TestStorageName(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := newConfig(t, newOptions(t, dir, nil))
	defer func() { _ = c.Close(t.Context()) }()
	s := &Server{config: c}
	if got, want := s.StorageName(), fmt.Sprintf("etcd in %s/etcd", dir); got != want {
		t.Errorf("name is %s, want %s", got, want)
	}
}

// Kubernetes resources use the same etcd keys as in kube-apiserver. The keys of all other resources include the API group, so
// that resources with the same name do not collide.
func TestKeysOfResources(t *testing.T) {
	t.Parallel()
	navy := fleet() // a second group with the same Go types
	navy.Name = "navy.example.com"
	c, err := NewConfig(t.Context(), optionsWithGroups(t, fleet(), navy))
	require.NoError(t, err)
	defer func() { _ = c.Close(t.Context()) }()
	for _, group := range c.Groups {
		for _, r := range group.Resources {
			options, err := c.Generic.RESTOptionsGetter.GetRESTOptions(schema.GroupResource{Group: group.Name, Resource: r.Plural}, r.New())
			require.NoError(t, err)
			want := r.Plural
			if r.Plural == "ships" || group.Name == "pki.pinnace.dev" {
				want = group.Name + "/" + r.Plural
			}
			if options.ResourcePrefix != want {
				t.Errorf("%s of %q are stored under %s, want %s", r.Plural, group.Name, options.ResourcePrefix, want)
			}
		}
	}
}

// An unknown resource is an error, and does not fall back to the default storage.
func TestRESTOptionsOfTheBackend(t *testing.T) {
	t.Parallel()
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	defer func() { _ = c.Close(t.Context()) }()
	options, err := c.Generic.RESTOptionsGetter.GetRESTOptions(schema.GroupResource{Group: "apps", Resource: "daemonsets"}, c.Groups[0].Resources[0].New())
	require.NoError(t, err)
	if options.Decorator == nil || options.ResourcePrefix != "daemonsets" || options.StorageConfig.Prefix != "/registry" {
		t.Errorf("options are %+v, want a decorator and the key prefix /registry/daemonsets", options)
	}
	if got := options.StorageConfig.Transport.TracerProvider; got == nil || got != c.Generic.TracerProvider {
		t.Errorf("the storage's TracerProvider is %v, want the server's %v", got, c.Generic.TracerProvider)
	}
	if _, err := c.Generic.RESTOptionsGetter.GetRESTOptions(schema.GroupResource{Group: "unknown", Resource: "toys"}, &metav1.Status{}); err == nil {
		t.Error("GetRESTOptions succeeded for an unknown resource, want an error")
	}
}

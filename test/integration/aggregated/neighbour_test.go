// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestNeighbour checks that the host's controllers treat renamed groups like native ones, and that replicas come and go
// without errors. The steps run in order, because some stop shared components.
func TestNeighbour(t *testing.T) {
	h := needHost(t)
	t.Run("controllers", func(t *testing.T) {
		t.Run("namespace", func(t *testing.T) { h.testNamespaceDeletion(t) })
		t.Run("quota", func(t *testing.T) { h.testQuota(t) })
		for _, policy := range []string{"Background", "Foreground", "Orphan"} {
			for name, pair := range map[string][2]string{"renamed dependent of a native owner": {configMapsIn, daemonSetsIn}, "native dependent of a renamed owner": {daemonSetsIn, configMapsIn}} {
				t.Run(policy+" "+name, func(t *testing.T) { h.testGarbageCollection(t, policy, pair[0], pair[1]) })
			}
		}
	})
	t.Run("replicas share", h.testSharedStorage)
	t.Run("replicas leave", h.testRollingRestart)
	t.Run("etcd is unavailable", h.testEtcdOutage)
}

const (
	configMapsIn = "/api/v1/namespaces/%s/configmaps"
	daemonSetsIn = "/apis/apps.pinnace.dev/v1/namespaces/%s/daemonsets"
	revisionsIn  = "/apis/apps.pinnace.dev/v1/namespaces/%s/controllerrevisions"
	namespaces   = "/api/v1/namespaces"
)

// daemonSetSpecSuffix is the part of a DaemonSet manifest that follows the metadata.
const daemonSetSpecSuffix = ", spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}"

func (h *host) create(t *testing.T, collection, metadata string) reply {
	t.Helper()
	body := "{metadata: {" + metadata + "}"
	if strings.HasSuffix(collection, "/daemonsets") {
		body += daemonSetSpecSuffix
	} else {
		body += "}"
	}
	return mustSend(t, h.config, call{method: http.MethodPost, path: collection, body: body})
}

func (h *host) newNamespace(t *testing.T) string {
	t.Helper()
	return h.create(t, namespaces, "generateName: neighbour-").text("metadata.name")
}

func (h *host) testNamespaceDeletion(t *testing.T) {
	t.Parallel()
	in := h.newNamespace(t)
	h.create(t, fmt.Sprintf(daemonSetsIn, in), "name: a")
	h.create(t, fmt.Sprintf(daemonSetsIn, in), "name: b")
	mustSend(t, h.config, call{method: http.MethodPost, path: fmt.Sprintf(revisionsIn, in), body: "{metadata: {name: a}, revision: 1, data: {a: b}}"})
	mustSend(t, h.config, call{method: http.MethodDelete, path: namespaces + "/" + in})
	h.awaitCode(t, http.StatusNotFound, call{path: namespaces + "/" + in})
	for _, collection := range []string{daemonSetsIn, revisionsIn} {
		if list := mustSend(t, h.config, call{path: fmt.Sprintf(collection, in)}); list.field("items.0") != nil {
			t.Errorf("the object outlived its namespace: %s", list.raw)
		}
	}
}

// testQuota checks the quota usage. kube-controller-manager recalculates it when the quota changes or a counted object is
// deleted.
func (h *host) testQuota(t *testing.T) {
	t.Parallel()
	in := h.newNamespace(t)
	h.create(t, fmt.Sprintf(daemonSetsIn, in), "name: a")
	h.create(t, fmt.Sprintf(daemonSetsIn, in), "name: b")
	const counted = "count/daemonsets.apps.pinnace.dev"
	quota := "/api/v1/namespaces/" + in + "/resourcequotas"
	mustSend(t, h.config, call{method: http.MethodPost, path: quota, body: "{metadata: {name: q}, spec: {hard: {" + counted + ": 2}}}"})
	quota += "/q"
	used := func(want string) error {
		a := mustSend(t, h.config, call{path: quota})
		if used, _ := a.field("status.used").(map[string]any); used[counted] != want {
			return fmt.Errorf("want %s used: %s", want, a.raw)
		}
		return nil
	}
	hard := 2
	require.Eventually(t, func() error {
		err := used("2")
		if err != nil {
			// Change the quota to force a recount, because the controller may have counted before its cache had both objects.
			hard++
			mustSend(t, h.config, call{method: http.MethodPatch, path: quota, contentType: mergePatch, body: fmt.Sprintf("{spec: {hard: {%s: %d}}}", counted, hard)})
		}
		return err
	})
	mustSend(t, h.config, call{method: http.MethodDelete, path: fmt.Sprintf(daemonSetsIn, in) + "/a"})
	require.Eventually(t, func() error { return used("1") })
}

func (h *host) testGarbageCollection(t *testing.T, policy, owners, dependents string) {
	t.Parallel()
	in := h.newNamespace(t)
	owners, dependents = fmt.Sprintf(owners, in), fmt.Sprintf(dependents, in)
	owner := h.create(t, owners, "name: owner")
	owned := func(name, uid string) string {
		return fmt.Sprintf("name: %s, ownerReferences: [{apiVersion: %s, kind: %s, name: owner, uid: %s, blockOwnerDeletion: true}]",
			name, owner.text("apiVersion"), owner.text("kind"), uid)
	}
	h.create(t, dependents, "finalizers: [example.com/hold], "+owned("dependent", owner.text("metadata.uid")))
	// Create a second dependent whose owner does not exist. Once the garbage collector has deleted it, the collector must also
	// have seen the first dependent.
	h.create(t, dependents, owned("garbage", "nobody"))
	h.awaitCode(t, http.StatusNotFound, call{path: dependents + "/garbage"})
	owners, dependents = owners+"/owner", dependents+"/dependent"
	mustSend(t, h.config, call{method: http.MethodDelete, path: owners, body: "{propagationPolicy: " + policy + "}"})
	if policy == "Orphan" {
		h.awaitCode(t, http.StatusNotFound, call{path: owners})
		dependent := mustSend(t, h.config, call{path: dependents})
		if dependent.field("metadata.ownerReferences") != nil || dependent.field("metadata.deletionTimestamp") != nil {
			t.Errorf("the dependent still has its owner, or was deleted with it: %s", dependent.raw)
		}
		return
	}
	require.Eventually(t, func() error {
		if mustSend(t, h.config, call{path: dependents}).field("metadata.deletionTimestamp") == nil {
			return errors.New("the dependent is not terminating")
		}
		return nil
	})
	waits := map[string]int{"Background": http.StatusNotFound, "Foreground": http.StatusOK}[policy]
	if a := send(t, h.config, call{path: owners}); a.code != waits {
		t.Errorf("while its dependent exists, getting the owner returned %d, want %d: %s", a.code, waits, a.raw)
	}
	mustSend(t, h.config, call{method: http.MethodPatch, path: dependents, contentType: mergePatch, body: "{metadata: {finalizers: null}}"})
	h.awaitCode(t, http.StatusNotFound, call{path: dependents})
	h.awaitCode(t, http.StatusNotFound, call{path: owners})
}

func (h *host) directTo(t *testing.T, r *replica) *rest.Config {
	t.Helper()
	client, err := dynamic.NewForConfig(h.config)
	require.NoError(t, err)
	service, err := client.Resource(apiServices()).Get(t.Context(), "v1."+renamedApps, metav1.GetOptions{})
	require.NoError(t, err)
	config := rest.CopyConfig(h.config)
	config.Host, config.ServerName = "https://"+r.address, hostService+"."+hostNamespace+".svc"
	bundle, _ := service.Object["spec"].(map[string]any)["caBundle"].(string)
	config.CAData = decodeBase64(t, bundle)
	return config
}

func (h *host) testSharedStorage(t *testing.T) {
	in := h.newNamespace(t)
	one, other := h.directTo(t, h.replicas[0]), h.directTo(t, h.replicas[1])
	watch := open(t, other, call{path: fmt.Sprintf(daemonSetsIn, in) + "?watch=true"})
	defer func() { _ = watch.Body.Close() }()
	events := bufio.NewScanner(watch.Body)
	for _, step := range []struct {
		call
		event string
	}{
		{call{method: http.MethodPost, path: fmt.Sprintf(daemonSetsIn, in), body: "{metadata: {name: a}" + daemonSetSpecSuffix}, "ADDED"},
		{call{method: http.MethodPatch, path: fmt.Sprintf(daemonSetsIn, in) + "/a", contentType: mergePatch, body: "{metadata: {labels: {a: b}}}"}, "MODIFIED"},
		{call{method: http.MethodDelete, path: fmt.Sprintf(daemonSetsIn, in) + "/a"}, "DELETED"},
	} {
		mustSend(t, one, step.call)
		if !events.Scan() {
			t.Fatalf("the watch of the other replica has ended: %v", events.Err())
		}
		var event struct{ Type string }
		if err := json.Unmarshal(events.Bytes(), &event); err != nil || event.Type != step.event {
			t.Errorf("the watch on the other replica sent %s, want %s", events.Bytes(), step.event)
		}
	}
}

// testRollingRestart replaces the replicas one at a time while clients read and write. No request may fail.
func (h *host) testRollingRestart(t *testing.T) {
	in := h.newNamespace(t)
	client, err := rest.HTTPClientFor(h.config)
	require.NoError(t, err)
	var clients sync.WaitGroup
	var written atomic.Int64
	ctx, stop := context.WithCancel(t.Context())
	defer clients.Wait()
	defer stop()
	request := func(method, body string) (string, error) {
		r, err := http.NewRequestWithContext(t.Context(), method, h.config.Host+fmt.Sprintf(daemonSetsIn, in)+"?limit=1", strings.NewReader(body))
		if err != nil {
			return "", err
		}
		r.Header.Set("Content-Type", jsonType)
		response, err := client.Do(r)
		if err != nil {
			return "", err
		}
		defer func() { _ = response.Body.Close() }()
		reply, err := io.ReadAll(response.Body)
		if err == nil && response.StatusCode > http.StatusCreated {
			err = errors.New(response.Status)
		}
		return string(reply), err
	}
	send := func(method, body string) {
		reply, err := request(method, body)
		if strings.Contains(reply, "cannot rewind body after connection loss") {
			// Retry, because the connection was lost before the request was sent (https://github.com/golang/go/issues/62450).
			reply, err = request(method, body)
		}
		if err != nil {
			t.Errorf("%s: %v: %s", method, err, reply)
		}
	}
	for worker := range 2 {
		clients.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				body, err := yaml.YAMLToJSON(fmt.Appendf(nil, "{metadata: {name: a-%d-%d}%s", worker, i, daemonSetSpecSuffix))
				if err != nil {
					t.Error(err)
					return
				}
				send(http.MethodPost, string(body))
				written.Add(1)
			}
		})
		clients.Go(func() {
			for ctx.Err() == nil {
				send(http.MethodGet, "")
			}
		})
	}
	for range h.replicas {
		require.NoError(t, h.addReplica(t.Context()))
		leaving := h.replicas[0]
		h.replicas = h.replicas[1:]
		if err := leaving.stop(); err != nil {
			t.Error(err)
		}
	}
	stop()
	clients.Wait()
	list := mustSend(t, h.config, call{path: fmt.Sprintf(daemonSetsIn, in)})
	if items, _ := list.field("items").([]any); int64(len(items)) != written.Load() {
		t.Errorf("wrote %d objects, but found %d", written.Load(), len(items))
	}
}

// testEtcdOutage stops the replicas' etcd. Until the host notices, it still sends them requests, which must not hang. The busy cluster
// shows the effects on the host.
func (h *host) testEtcdOutage(t *testing.T) {
	in := h.newNamespace(t)
	h.create(t, fmt.Sprintf(daemonSetsIn, in), "name: a")
	server := h.directTo(t, h.replicas[0])
	require.NoError(t, h.etcd.StopEtcd(t.Context()))
	t.Run("meanwhile", func(t *testing.T) {
		for name, c := range map[string]call{
			"read": {path: fmt.Sprintf(daemonSetsIn, in) + "/a"}, "list": {path: fmt.Sprintf(daemonSetsIn, in)},
			"write":  {method: http.MethodPost, path: fmt.Sprintf(daemonSetsIn, in), body: "{metadata: {name: b}" + daemonSetSpecSuffix},
			"delete": {method: http.MethodDelete, path: fmt.Sprintf(daemonSetsIn, in) + "/a"},
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				if a := send(t, server, c); a.code != http.StatusServiceUnavailable || !strings.HasPrefix(a.text("message"), "etcd can't be reached") {
					t.Errorf("got %d, want 503 with the expected message: %s", a.code, a.raw)
				}
			})
		}
	})
	require.NoError(t, h.etcd.StartEtcd(t.Context()))
	require.NoError(t, h.service.await(func(ready []*replica) bool { return len(ready) == len(h.replicas) }))
	require.NoError(t, h.awaitDiscovery(t.Context()))
	h.awaitCode(t, http.StatusOK, call{path: fmt.Sprintf(daemonSetsIn, in) + "/a"})
}

// awaitNamespaceDeleted waits until a deleted namespace is gone. It first modifies the namespace, which makes the namespace
// controller retry immediately instead of backing off.
func (h *host) awaitNamespaceDeleted(t *testing.T, namespace string) {
	t.Helper()
	path := namespaces + "/" + namespace
	// Ignore the response, because the namespace may already be gone.
	send(t, h.config, call{method: http.MethodPatch, path: path, contentType: mergePatch, body: "{metadata: {annotations: {example.com/look: again}}}"})
	h.awaitCode(t, http.StatusNotFound, call{path: path})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	// oldSecret is in every object of the earlier namespaces.
	oldSecret        = "old-secret"
	keepAnnotation   = "pinnace.dev/keep-in-namespace"
	keepPatch        = `{metadata: {annotations: {` + keepAnnotation + `: "true"}}}`
	clusterRecordKey = "/leftovers/apps.pinnace.dev/host_cluster"
)

// leftoverCluster has a user, the tenant, who is an administrator of some namespaces. Pinnace has the chart's permissions.
type leftoverCluster struct {
	*projectionCluster
	tenant *rest.Config
	notes  memstore.Memory[Note, *Note]
	// stop stops Pinnace, and deletes its APIServices.
	stop func()
}

// TestLeftovers gives the names of deleted namespaces to another team. Each phase depends on the earlier ones.
func TestLeftovers(t *testing.T) {
	t.Parallel()
	c := startLeftoverCluster(t)
	reused := []string{"projected", "stored", "discarded"}
	for _, name := range append([]string{"lasting"}, reused...) {
		c.createNamespace(t, name)
	}
	c.start(t)
	c.startControllerManager(t, "namespace-controller")
	for _, name := range append([]string{"lasting"}, reused...) {
		for _, collection := range []string{daemonSetsIn, revisionsIn} {
			mustSend(t, c.tenant, creation(fmt.Sprintf(collection, name), leftoverManifest(collection, "old", oldSecret)))
		}
	}
	for _, collection := range noteCollections {
		mustSend(t, c.tenant, creation(collection, "{metadata: {name: old}}"))
	}
	c.source(t, "old").in("projected").native().await("the copy", func(*appsv1.DaemonSet) bool { return true })

	c.stop()
	for _, name := range reused {
		mustSend(t, c.admin, call{method: http.MethodDelete, path: namespaces + "/" + name})
	}
	for _, name := range reused {
		c.awaitGone(t, namespaces+"/"+name)
		c.createNamespace(t, name)
	}
	// The database of an earlier release has the same objects, but no record of its cluster.
	_, err := c.Etcd().Delete(t.Context(), clusterRecordKey)
	require.NoError(t, err)
	c.start(t)
	// A running garbage collector would learn of the kinds only after 30 seconds.
	require.NoError(t, c.StopControllerManager(t.Context()))
	c.startControllerManager(t, "namespace-controller,garbage-collector-controller")
	mustSend(t, c.admin, call{method: http.MethodDelete, path: namespaces + "/discarded"})

	for _, name := range []string{"projected", "stored"} {
		for _, collection := range []string{daemonSetsIn, revisionsIn} {
			t.Run("hidden in "+fmt.Sprintf(collection, name), func(t *testing.T) { c.testHidden(t, collection, name) })
		}
	}
	t.Run("a namespace that was not deleted", func(t *testing.T) { c.wantNames(t, c.tenant, fmt.Sprintf(daemonSetsIn, "lasting"), "old") })
	t.Run("cluster-wide access", c.testClusterWideAccess)
	t.Run("watches, and keeping", c.testWatches)
	t.Run("keeping a source", c.testKeepSource)
	t.Run("recreation by a backup tool", c.testRecreation)
	t.Run("a custom server's kinds", c.testCustomKinds)
	t.Run("the garbage collector removes its finalizer", func(t *testing.T) {
		source := c.source(t, "old").in("stored")
		source.delete("Foreground")
		c.awaitGone(t, source.path())
	})
	t.Run("deleted with the namespace", func(t *testing.T) {
		c.awaitGone(t, namespaces+"/discarded")
		c.wantNames(t, c.admin, fmt.Sprintf(daemonSetsIn, "discarded"))
		c.wantNames(t, c.admin, fmt.Sprintf(revisionsIn, "discarded"))
	})

	c.stop()
	c.backUpAndRestore(t)
	c.start(t)
	t.Run("restored into the same namespaces", func(t *testing.T) {
		c.wantNames(t, c.tenant, fmt.Sprintf(revisionsIn, "stored"), "last", "old")
		c.wantNames(t, c.tenant, fmt.Sprintf(revisionsIn, "projected"))
		c.wantNames(t, c.tenant, fmt.Sprintf(daemonSetsIn, "lasting"), "old")
	})

	// The backup now seems to be from another cluster, and the namespace here is older than its objects.
	c.stop()
	_, err = c.Etcd().Put(t.Context(), clusterRecordKey, `{"cluster": "another"}`)
	require.NoError(t, err)
	c.backUpAndRestore(t)
	c.start(t)
	t.Run("restored into another cluster", func(t *testing.T) {
		c.testHidden(t, daemonSetsIn, "lasting")
		c.source(t, "old").in("lasting").patch(keepPatch)
		c.wantNames(t, c.tenant, fmt.Sprintf(daemonSetsIn, "lasting"), "old")
	})
}

func startLeftoverCluster(t *testing.T) *leftoverCluster {
	t.Helper()
	needCluster(t)
	cluster := &kube.Cluster{Args: kube.KubeadmArgs("--shutdown-send-retry-after=true")}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(cleanupContext(t))) })
	config, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	tenant, err := cluster.User("tenant")
	require.NoError(t, err)
	c := &leftoverCluster{projectionCluster: &projectionCluster{Cluster: cluster, admin: config}, tenant: tenant}
	// A custom server also writes its CA to the APIServices of its own groups.
	c.kubectl(t, "", "create", "clusterrole", "notes", "--verb=get,list,watch,patch,update", "--resource=apiservices",
		"--resource-name=v1.etcd.test", "--resource-name=v1.own.test")
	c.kubectl(t, "", "create", "clusterrolebinding", "notes", "--clusterrole=notes", "--serviceaccount=pinnace-system:pinnace")
	return c
}

func (c *leftoverCluster) start(t *testing.T) {
	t.Helper()
	server := &envtest.Environment{
		Cluster: c.admin, StartTimeout: require.Timeout, StopTimeout: require.Timeout,
		Args:      installed(t, c.Cluster, "--etcd-servers="+c.EtcdEndpoint(), "--etcd-prefix=/leftovers", "--daemonset-namespaces=projected"),
		Extension: options.Extension{Groups: []registry.Group{noteGroup("etcd.test", nil), noteGroup("own.test", &c.notes)}},
	}
	_, err := server.Start(t.Context())
	require.NoError(t, err)
	c.stop = sync.OnceFunc(func() { require.NoError(t, server.Stop(cleanupContext(t))) })
	t.Cleanup(c.stop)
}

func (c *leftoverCluster) startControllerManager(t *testing.T, controllers string) {
	t.Helper()
	require.NoError(t, c.StartControllerManager(t.Context(), "--use-service-account-credentials=true", "--controllers="+controllers))
}

// backUpAndRestore moves the data to an empty database.
func (c *leftoverCluster) backUpAndRestore(t *testing.T) {
	t.Helper()
	ctx, archive := t.Context(), &bytes.Buffer{}
	database := backup.Database{KV: c.Etcd(), Prefix: "/leftovers", GroupSuffix: "pinnace.dev", Groups: options.Extension{}.AllGroups()}
	noSecrets := func(context.Context) (map[string][]byte, error) { return nil, nil }
	require.NoError(t, backup.ClusterSource{Database: database, Service: "pinnace-system/pinnace", ReadSecrets: noSecrets}.Write(ctx, archive))
	_, err := c.Etcd().Delete(ctx, "/leftovers/", clientv3.WithPrefix())
	require.NoError(t, err)
	require.NoError(t, database.BeginRestore(ctx, "test"))
	_, err = database.Restore(ctx, archive, backup.ClusterRestore{ID: "test"}, nil)
	require.NoError(t, err)
	require.NoError(t, database.FinishRestore(ctx, "test"))
}

func (c *leftoverCluster) createNamespace(t *testing.T, name string) {
	t.Helper()
	mustSend(t, c.admin, creation(namespaces, "{metadata: {name: "+name+"}}"))
	mustSend(t, c.admin, creation("/apis/rbac.authorization.k8s.io/v1/namespaces/"+name+"/rolebindings",
		"{metadata: {name: tenant}, roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: tenant}]}"))
	c.awaitPermission(t, c.tenant, "{resource: pods, verb: get, namespace: "+name+"}")
}

// leftoverManifest returns an object for daemonSetsIn or revisionsIn that has value in its metadata and its content.
func leftoverManifest(collection, name, value string) string {
	metadata := fmt.Sprintf("apiVersion: apps.pinnace.dev/v1, metadata: {name: %s, labels: {value: %s}}", name, value)
	if collection == revisionsIn {
		return fmt.Sprintf("{kind: ControllerRevision, %s, revision: 1, data: {value: %s}}", metadata, value)
	}
	return fmt.Sprintf(`{kind: DaemonSet, %s, spec: {selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %[2]s}},
		spec: {containers: [{name: agent, image: agent, env: [{name: VALUE, value: %s}]}]}}}}`, metadata, name, value)
}

func (c *leftoverCluster) wantNames(t *testing.T, config *rest.Config, path string, want ...string) {
	t.Helper()
	var list metav1.PartialObjectMetadataList
	require.NoError(t, json.Unmarshal(mustSend(t, config, call{path: path}).raw, &list))
	var got []string
	for _, item := range list.Items {
		got = append(got, item.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// testHidden tries every kind of request on the object "old" as the tenant. It leaves the namespace as it was.
func (c *leftoverCluster) testHidden(t *testing.T, kind, namespace string) {
	const (
		table    = "application/json;as=Table;g=meta.k8s.io;v=v1"
		metadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
	)
	collection := fmt.Sprintf(kind, namespace)
	object, manifest := collection+"/old", leftoverManifest(kind, "old", "new")
	before := mustSend(t, c.admin, call{path: object})
	// This also fills the list cache.
	c.wantNames(t, c.admin, collection, "old")
	mustSend(t, c.tenant, creation(collection, leftoverManifest(kind, "own", "new")))

	for _, query := range []string{"", "?resourceVersion=0", "?limit=1", "?labelSelector=value"} {
		c.wantNames(t, c.tenant, collection+query, "own")
	}
	c.wantNames(t, c.tenant, collection+"?fieldSelector=metadata.name=old")
	c.wantNames(t, c.tenant, collection+"?resourceVersionMatch=Exact&resourceVersion="+before.text("metadata.resourceVersion"))
	for _, accept := range []string{table, strings.Replace(metadata, "Metadata", "MetadataList", 1), "application/vnd.kubernetes.protobuf"} {
		if list := string(mustSend(t, c.tenant, call{path: collection, accept: accept}).raw); strings.Contains(list, oldSecret) || !strings.Contains(list, "own") {
			t.Errorf("a list as %s is wrong: %.300q", accept, list)
		}
	}

	refused := []call{{path: object}, {path: object + "?resourceVersion=0"}, {path: object, accept: table}, {path: object, accept: metadata}}
	for _, query := range []string{"?dryRun=All&", "?"} {
		refused = append(refused,
			call{method: http.MethodPut, path: object + query, body: manifest},
			call{method: http.MethodPut, path: object + query, body: strings.Replace(manifest, "name: old", "name: old, uid: guessed", 1)},
			call{method: http.MethodPatch, path: object + query, contentType: mergePatch, body: "{}"},
			call{method: http.MethodPatch, path: object + query, contentType: mergePatch, body: keepPatch},
			call{method: http.MethodPatch, path: object + query, contentType: mergePatch, body: `{metadata: {annotations: {projection.pinnace.dev/adopt: "true"}}}`},
			call{method: http.MethodPatch, path: object + query + "fieldManager=tenant&force=true", contentType: applyPatch, body: manifest},
		)
		if kind == daemonSetsIn {
			refused = append(refused, call{path: object + "/status"}, call{method: http.MethodPatch, path: object + "/status" + query, contentType: mergePatch, body: "{}"})
		}
		if a := send(t, c.tenant, creation(collection+query, manifest)); a.code != http.StatusConflict || (query == "?" && !strings.Contains(a.text("message"), keepAnnotation)) {
			t.Errorf("creating the same name with %q: %d %.300s", query, a.code, a.raw)
		}
	}
	refused = append(refused, call{method: http.MethodDelete, path: object + "?dryRun=All"}, call{method: http.MethodDelete, path: object})
	for _, request := range refused {
		if a := send(t, c.tenant, request); a.code != http.StatusForbidden || !strings.Contains(a.text("message"), keepAnnotation) {
			t.Errorf("%s %s %.80s: got %d %.200s, want 403 with the command", request.method, request.path, request.body, a.code, a.raw)
		}
	}

	if deleted := mustSend(t, c.tenant, call{method: http.MethodDelete, path: collection}); strings.Contains(string(deleted.raw), oldSecret) {
		t.Errorf("deleting the collection returned %.300s", deleted.raw)
	}
	c.awaitGone(t, collection+"/own")
	after := mustSend(t, c.admin, call{path: object})
	for _, field := range []string{"metadata.uid", "metadata.labels", "metadata.creationTimestamp", "metadata.deletionTimestamp", "spec", "data"} {
		if diff := cmp.Diff(before.field(field), after.field(field)); diff != "" {
			t.Errorf("%s has changed (-before +after):\n%s", field, diff)
		}
	}
}

func (c *leftoverCluster) testClusterWideAccess(t *testing.T) {
	c.kubectl(t, "", "create", "clusterrole", "auditor", "--verb=get,list,watch", "--resource=controllerrevisions.apps.pinnace.dev")
	c.kubectl(t, "", "create", "clusterrolebinding", "auditor", "--clusterrole=auditor", "--user=auditor")
	c.kubectl(t, "", "create", "rolebinding", "auditor", "-n=stored", "--clusterrole=cluster-admin", "--user=auditor")
	auditor, err := c.User("auditor")
	require.NoError(t, err)
	c.awaitPermission(t, auditor, "{resource: pods, verb: get, namespace: stored}")
	c.awaitPermission(t, auditor, "{group: apps.pinnace.dev, resource: controllerrevisions, verb: get}")

	collection := fmt.Sprintf(revisionsIn, "stored")
	c.wantNames(t, auditor, collection, "old")
	c.wantNames(t, auditor, "/apis/apps.pinnace.dev/v1/controllerrevisions?fieldSelector=metadata.namespace=stored", "old")
	mustSend(t, auditor, call{path: collection + "/old"})
	keep := call{method: http.MethodPatch, path: collection + "/old", contentType: mergePatch, body: keepPatch}
	if a := send(t, auditor, keep); a.code != http.StatusForbidden {
		t.Errorf("a user who can only read in all namespaces has kept the object: %d", a.code)
	}
	// An ordinary write, as by a controller, keeps nothing.
	keep.body = "{metadata: {annotations: {note: seen}}}"
	mustSend(t, c.admin, keep)
	c.wantNames(t, c.tenant, collection)
}

// testWatches opens equal watches, of which all but the first are shared.
func (c *leftoverCluster) testWatches(t *testing.T) {
	collection := fmt.Sprintf(revisionsIn, "stored")
	fromNow := collection + "?watch=true&resourceVersion=" + mustSend(t, c.admin, call{path: collection}).text("metadata.resourceVersion")
	watches := []struct {
		config *rest.Config
		call   call
	}{
		{c.tenant, call{path: fromNow}}, {c.admin, call{path: fromNow}}, {c.tenant, call{path: fromNow}},
		{c.tenant, call{path: collection + "?watch=true"}},
		{c.tenant, call{path: collection + "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"}},
		{c.tenant, call{path: fromNow, accept: "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}},
		{c.tenant, call{path: strings.Replace(fromNow, "/namespaces/", "/watch/namespaces/", 1)}},
	}
	var streams []*json.Decoder
	for _, w := range watches {
		response := open(t, w.config, w.call)
		t.Cleanup(func() { _ = response.Body.Close() })
		streams = append(streams, json.NewDecoder(response.Body))
	}
	mustSend(t, c.admin, call{method: http.MethodPatch, path: collection + "/old", contentType: mergePatch, body: "{metadata: {annotations: {note: again}}}"})
	mustSend(t, c.tenant, creation(collection, leftoverManifest(revisionsIn, "last", "new")))
	command := manualSection(t, "aggregated.md", "Objects that outlive their namespace")
	_, command, _ = strings.Cut(command, "kubectl annotate ")
	command, _, _ = strings.Cut(command, "\n")
	command = strings.NewReplacer("NAMESPACE", "stored", "RESOURCE", "controllerrevisions.apps.pinnace.dev", "NAME", "old").Replace(command)
	c.kubectl(t, "", append([]string{"annotate"}, strings.Fields(command)...)...)

	for i, w := range watches {
		want := []string{"last", "old"}
		if w.config == c.admin {
			want = slices.Insert(want, 0, "old")
		}
		var got []string
		for range want {
			var event struct{ Object metav1.PartialObjectMetadata }
			require.NoError(t, streams[i].Decode(&event))
			got = append(got, event.Object.Name)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("watch %d, %s (-want +got):\n%s", i, w.call.path, diff)
		}
	}
	kept := mustSend(t, c.tenant, call{method: http.MethodPatch, path: collection + "/old", contentType: mergePatch, body: "{metadata: {annotations: {note: null}}}"})
	if kept.text("data.value") != oldSecret || kept.field("metadata.annotations") != nil {
		t.Errorf("the kept object is %s", kept.raw)
	}
}

func (c *leftoverCluster) testKeepSource(t *testing.T) {
	source := c.source(t, "old").in("projected")
	outlived := source.await("the reason", func(ds *appsv1.DaemonSet) bool { return projectedCondition(ds).Reason == "OutlivedNamespace" })
	source.native().expectAbsent()
	_, command, _ := strings.Cut(projectedCondition(outlived).Message, "kubectl ")
	c.kubectl(t, "", strings.Fields(command)...)
	source.native().await("the copy", func(*appsv1.DaemonSet) bool { return true })
	mustSend(t, c.tenant, source.patchCall("", "{metadata: {labels: {team: new}}}"))
	source.native().await("the label", func(ds *appsv1.DaemonSet) bool { return ds.Labels["team"] == "new" })
}

// testRecreation sends an exported object, with its old time, to a namespace that has just been created.
func (c *leftoverCluster) testRecreation(t *testing.T) {
	exported := c.source(t, "old").in("stored").get()
	exported.Namespace, exported.ResourceVersion = "", ""
	body, err := json.Marshal(exported)
	require.NoError(t, err)
	c.createNamespace(t, "fresh")
	mustSend(t, c.admin, creation(fmt.Sprintf(daemonSetsIn, "fresh"), string(body)))
	c.wantNames(t, c.tenant, fmt.Sprintf(daemonSetsIn, "fresh"), "old")
}

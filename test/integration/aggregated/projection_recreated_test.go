// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/json"
	"net/http"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// export returns a request that creates d again, with the fields that Velero keeps.
func (d daemonSetRef) export() call {
	d.t.Helper()
	ds := d.get()
	ds.Labels = labels.Merge(ds.Labels, map[string]string{"velero.io/restore-name": "test"})
	ds.ObjectMeta = metav1.ObjectMeta{Name: ds.Name, Labels: ds.Labels, Annotations: ds.Annotations, Finalizers: ds.Finalizers}
	ds.Status = appsv1.DaemonSetStatus{}
	body, err := json.Marshal(ds)
	require.NoError(d.t, err)
	return call{method: http.MethodPost, path: d.collection(), body: string(body)}
}

func testRecreatedNamespace(t *testing.T, source daemonSetRef) {
	c := source.cluster
	names := []string{"copy-first", "source-first", "source-only", "outdated", "detached", "unprivileged"}
	in := func(name string) daemonSetRef { return c.source(t, name).in("recreated") }
	for _, name := range names {
		in(name).create("")
	}
	sources, copies := map[string]call{}, map[string]call{}
	for _, name := range names {
		in(name).awaitRollout()
		sources[name] = in(name).export()
		if name == "outdated" {
			in(name).setImage("agent:newer")
			in(name).awaitRollout()
		}
		if name == "detached" {
			in(name).native().patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
			in(name).native().setImage("agent:newer")
		}
		copies[name] = in(name).native().export()
	}
	// Deleting the sources first spares the namespace controller a second pass.
	for _, name := range names {
		in(name).remove()
	}
	in("detached").native().remove()
	c.deleteNamespace(t, "recreated")

	source.do(call{method: http.MethodPost, path: "/api/v1/namespaces", body: "{metadata: {name: recreated}}"})
	c.kubectl(t, "", "create", "role", "author", "-n=recreated", "--verb=create", "--resource=daemonsets.apps,daemonsets.apps.pinnace.dev")
	c.kubectl(t, "", "create", "rolebinding", "author", "-n=recreated", "--role=author", "--user=author")
	author, err := c.User("author")
	require.NoError(t, err)
	c.awaitPermission(t, author, "{group: apps, resource: daemonsets, verb: create, namespace: recreated}")
	for _, request := range []call{
		copies["copy-first"], sources["copy-first"],
		sources["source-first"], copies["source-first"],
		sources["source-only"],
		copies["outdated"], sources["outdated"],
		copies["detached"], sources["detached"],
		copies["unprivileged"],
	} {
		source.do(request)
	}
	mustSend(t, author, sources["unprivileged"])
	// Pinnace's permissions may come last.
	c.kubectl(t, "", "create", "rolebinding", "pinnace", "-n=recreated", "--clusterrole=pinnace:daemonsets",
		"--serviceaccount=pinnace-system:pinnace")
	for _, name := range names {
		in(name).resync() // spares the wait for the next retry
	}

	// If Pinnace has been faster, a tool may write the saved metadata over the new copy.
	late := in("source-only")
	uid := late.awaitRollout().UID
	late.native().patch(copies[late.name].body)
	late.native().await("the adoption", func(ds *appsv1.DaemonSet) bool { return ds.Labels[projectionPrefix+"source-uid"] == string(uid) })

	for _, name := range []string{"copy-first", "source-first", "source-only"} {
		in(name).awaitRollout()
		in(name).native().expect("agent:1", 1)
		in(name).setImage("agent:2")
		in(name).awaitRollout()
		in(name).expectRunning("agent:2")
	}
	for _, name := range []string{"outdated", "detached"} {
		in(name).awaitProblem("NameConflict", "")
		in(name).native().expect("agent:newer", 1)
	}
	in("unprivileged").awaitProblem("NameConflict", "")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestVolumesStayInTheirZone(t *testing.T) {
	t.Parallel()
	c := start(t, newCluster(3))
	setZone := func(node, zone string) {
		c.must("PATCH", "/api/v1/nodes/"+node, "metadata: {labels: {topology.kubernetes.io/zone: "+zone+"}}")
	}
	setZone("node-1", "a")
	setZone("node-2", "b")
	for name, fields := range map[string]string{
		"late":    "volumeBindingMode: WaitForFirstConsumer",
		"limited": "allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [unused, b]}]}]",
	} {
		c.must("POST", storage+"storageclasses", "{metadata: {name: "+name+"}, provisioner: simulation.pinnace.dev, "+fields+"}")
	}
	claim := func(c client, name, class, mode string) (volume string) {
		return "/api/v1/persistentvolumes/pvc-" + c.must("POST", core+"persistentvolumeclaims", fmt.Sprintf(
			"{metadata: {name: %s}, spec: {storageClassName: %s, accessModes: [%s], resources: {requests: {storage: 1Gi}}}}",
			name, class, mode)).Text("metadata.uid")
	}
	mount := func(c client, claim, node, want string) {
		c.createPod(claim, fmt.Sprintf("%s, nodeSelector: {kubernetes.io/hostname: %s}, "+
			"volumes: [{name: v, persistentVolumeClaim: {claimName: %s}}]", container, node, claim))
		c.await("GET", core+"pods/"+claim, "", want)
	}
	remove := func(c client, pod string) {
		c.must("DELETE", core+"pods/"+pod, "")
		c.awaitGone(core + "pods/" + pod)
	}
	const refused = "didn't match PersistentVolume's node affinity"
	moves := func(class string) func(client) {
		return func(c client) {
			volume := claim(c, class, class, "ReadWriteOnce")
			mount(c, class, "node-2", running)
			c.await("GET", volume, "", `"values":["b"]`)
			remove(c, class)
			mount(c, class, "node-1", refused)
			remove(c, class)
			mount(c, class, "node-2", running)
		}
	}
	c.each(map[string]func(client){
		"immediate": moves("standard"), "first consumer": moves("late"), "allowed topologies": moves("limited"),
		"outside the allowed topologies": func(c client) {
			claim(c, "outside", "limited", "ReadWriteMany")
			mount(c, "outside", "node-1", refused)
		},
		"shared": func(c client) {
			volume := claim(c, "shared", "standard", "ReadWriteMany")
			mount(c, "shared", "node-2", running)
			remove(c, "shared")
			mount(c, "shared", "node-1", running)
			if got := string(c.must("GET", volume, "").Raw); strings.Contains(got, "nodeAffinity") {
				c.Errorf("a shared volume has a zone: %s", got)
			}
		},
		"zone added later": func(c client) {
			volume := claim(c, "unzoned", "standard", "ReadWriteOnce")
			mount(c, "unzoned", "node-3", running)
			setZone("node-3", "c")
			c.await("GET", volume, "", `"values":["c"]`)
		},
	})
}

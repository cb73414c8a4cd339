// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

func (d daemonSetRef) createPrivileged() call {
	return call{method: http.MethodPost, path: d.collection(),
		body: strings.Replace(d.manifest(""), "name: agent,", "name: agent, securityContext: {privileged: true},", 1)}
}

func (d daemonSetRef) expectPrivilegedRefused(c call) {
	d.t.Helper()
	d.expectError(d.cluster.admin, c, http.StatusUnprocessableEntity, "disallowed by cluster policy")
}

func testPrivilegedSource(_ *testing.T, source daemonSetRef) {
	allowed := source.in("demo")
	allowed.do(allowed.createPrivileged())
	allowed.awaitRollout()
	allowed.patch("{spec: {template: {metadata: {labels: {version: v2}}}}}")
	allowed.awaitRollout()

	// The namespace agents enforces the baseline level of Pod Security.
	source.do(source.createPrivileged())
	source.native().await("the copy", func(*appsv1.DaemonSet) bool { return true })
	source.native().awaitEvent("FailedCreate", "violates PodSecurity")
	source.expectVerdict(source.get(), inProgress)
	source.remove()

	unlisted := source.in("unlisted")
	unlisted.expectPrivilegedRefused(unlisted.createPrivileged())
}

// testPrivilegedWithoutProjection finds the source that testPrivilegedSource left.
func (c *projectionCluster) testPrivilegedWithoutProjection(t *testing.T) {
	other := c.source(t, "privileged-stored").in("demo")
	other.expectPrivilegedRefused(other.createPrivileged())

	former := c.source(t, "privileged").in("demo")
	former.expectPrivilegedRefused(former.patchCall("", "{spec: {minReadySeconds: 1}}"))
	// Others must still be able to remove their finalizers.
	former.patch("{metadata: {finalizers: [example.com/hold]}}")
	former.delete("Orphan")
	former.patch("{metadata: {finalizers: null}}")
	former.expectAbsent()
}

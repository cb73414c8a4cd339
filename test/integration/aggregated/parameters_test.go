// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"testing"
)

// testDeletedParameterKind uses the CRD and the policy of testdata/projection-policies.yaml.
func testDeletedParameterKind(t *testing.T, source daemonSetRef) {
	c := source.cluster
	c.kubectl(t, "", "create", "clusterrole", "limits", "--verb=get,list,watch", "--resource=limits.example.com")
	c.kubectl(t, "", "create", "clusterrolebinding", "limits", "--clusterrole=limits", "--serviceaccount=pinnace-system:pinnace")
	source.do(call{method: http.MethodPost, path: "/apis/example.com/v1/namespaces/agents/limits",
		body: "{apiVersion: example.com/v1, kind: Limit, metadata: {name: first}}"})
	source.awaitPolicy("a limit exists")
	source.native().awaitPolicy("a limit exists")

	c.kubectl(t, "", "delete", "customresourcedefinition/limits.example.com")
	c.awaitGone(t, "/apis/example.com/v1/limits")
	// Pinnace has no watch yet for the parameters in the second namespace.
	for _, d := range []daemonSetRef{source.native(), source, source.in("demo")} {
		d.awaitPolicy("creationTimestamp")
	}
}

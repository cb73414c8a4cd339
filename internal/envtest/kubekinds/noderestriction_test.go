// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// as returns a client that impersonates a user.
func (c client) as(name string, groups ...string) client {
	c.config = rest.CopyConfig(c.config)
	c.config.Impersonate = rest.ImpersonationConfig{UserName: name, Groups: groups}
	return c
}

func TestNodeRestriction(t *testing.T) {
	t.Parallel()
	const (
		leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
		label  = "metadata: {labels: {a: b}}"
	)
	c := start(t, &envtest.Environment{Args: []string{"--enable-admission-plugins=NodeRestriction"}})
	c.must("POST", "/api/v1/nodes", "metadata: {name: b}")
	node := c.as("system:node:a", "system:nodes", "system:masters")
	node.must("POST", "/api/v1/nodes", "metadata: {name: a}")
	node.must("PATCH", "/api/v1/nodes/a", label)
	node.must("POST", leases, "metadata: {name: a}")
	node.want("PATCH", "/api/v1/nodes/b", label, `is not allowed to modify node \"b\"`)
	node.want("PATCH", "/api/v1/nodes/a", "metadata: {labels: {node-restriction.kubernetes.io/a: b}}", "is not allowed to modify labels")
	node.want("POST", core+"pods", "{metadata: {name: a}, spec: {"+container+"}}", "can only create mirror pods")
	node.want("POST", leases, "metadata: {name: b}", "the same name as the requesting node")
	c.must("PATCH", "/api/v1/nodes/b", label)
}

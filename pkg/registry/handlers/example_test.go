// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// inventory is the Handlers type of a resource that computes Nodes.
type inventory struct{ machines []string }

// List uses the query only to do less work. The server filters, sorts and pages the result.
func (i inventory) List(_ context.Context, query handlers.Query) (nodes []corev1.Node, _ error) {
	for _, name := range i.machines {
		if query.Name == "" || query.Name == name {
			nodes = append(nodes, corev1.Node{Name: name})
		}
	}
	return nodes, nil
}

// The List method of a computed resource can be tested without a server.
func ExampleQuery() {
	nodes, err := inventory{machines: []string{"db", "web"}}.List(context.Background(), handlers.Query{Name: "web"})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, node := range nodes {
		fmt.Println(node.Name)
	}
	// Output: web
}

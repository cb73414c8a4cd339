// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view_test

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

// The View method of a resource can be tested without a server. This one shows everything to the owner, hides a field
// from the auditor, and hides the object from all other users.
func Example() {
	method := func(_ context.Context, viewer user.Info, config *corev1.ConfigMap) *corev1.ConfigMap {
		switch viewer.GetName() {
		case config.Labels["owner"]:
			return config
		case "auditor":
			delete(config.Data, "token")
			return config
		}
		return nil
	}
	stored := &corev1.ConfigMap{
		Name: "web", Labels: map[string]string{"owner": "alice"},
		Data: map[string]string{"host": "web.example", "token": "1234"},
	}

	for _, name := range []string{"alice", "auditor", "bob"} {
		ctx := request.WithUser(context.Background(), &user.DefaultInfo{Name: name})
		switch seen, visible, err := view.New(scheme.Scheme, method).Apply(ctx, stored); {
		case err != nil:
			fmt.Println(err)
		case visible:
			fmt.Println(name, "sees", seen.Data)
		default:
			fmt.Println(name, "sees nothing")
		}
	}
	// Output:
	// alice sees map[host:web.example token:1234]
	// auditor sees map[host:web.example]
	// bob sees nothing
}

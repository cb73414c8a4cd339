// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package allkinds_test

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// This example reads a Service, a kind that a server without Kinds does not serve.
func Example() {
	ctx := context.Background()
	environment := &envtest.Environment{Kinds: allkinds.Kinds{}}
	config, err := environment.Start(ctx)
	check(err)
	defer func() { check(environment.Stop(ctx)) }()

	client, err := kubernetes.NewForConfig(config)
	check(err)
	service, err := client.CoreV1().Services("default").Get(ctx, "kubernetes", metav1.GetOptions{})
	check(err)
	fmt.Println(service.Name, service.Spec.Type, service.Spec.Ports[0].Port)
	// Output: kubernetes ClusterIP 443
}

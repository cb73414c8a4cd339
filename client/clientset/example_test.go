// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clientset_test

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	appsv1apply "k8s.io/client-go/applyconfigurations/apps/v1"

	pinnaceapply "github.com/pinnace-io/pinnace/client/applyconfiguration/apps/v1"
	"github.com/pinnace-io/pinnace/client/clientset/fake"
	"github.com/pinnace-io/pinnace/client/informers"
)

// This example applies a DaemonSet, and reads it from an informer. For a cluster, get the clients from NewForConfig.
func Example() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	clients := fake.NewClientset()

	agent := pinnaceapply.DaemonSet("agent", "demo").WithSpec(appsv1apply.DaemonSetSpec().WithMinReadySeconds(30))
	_, err := clients.AppsV1().DaemonSets("demo").Apply(ctx, agent, metav1.ApplyOptions{FieldManager: "example"})
	utilruntime.Must(err)

	factory := informers.NewSharedInformerFactory(clients, 0)
	daemonSets := factory.Apps().V1().DaemonSets().Lister()
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	cached, err := daemonSets.DaemonSets("demo").Get("agent")
	utilruntime.Must(err)
	fmt.Println(cached.Name, cached.Spec.MinReadySeconds)
	// Output: agent 30
}

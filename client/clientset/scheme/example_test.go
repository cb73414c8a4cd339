// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacescheme "github.com/pinnace-io/pinnace/client/clientset/scheme"
)

func ExampleAddToScheme() {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(pinnacescheme.AddToScheme(scheme))

	for _, object := range []runtime.Object{&appsv1.DaemonSet{}, &pinnaceappsv1.DaemonSet{}} {
		kinds, _, err := scheme.ObjectKinds(object)
		utilruntime.Must(err)
		fmt.Println(kinds)
	}
	// Output:
	// [apps/v1, Kind=DaemonSet]
	// [apps.pinnace.dev/v1, Kind=DaemonSet]
}

func ExampleAddToSchemeWithSuffix() {
	scheme := runtime.NewScheme()
	utilruntime.Must(pinnacescheme.AddToSchemeWithSuffix(scheme, "example.com"))

	kinds, _, err := scheme.ObjectKinds(&pinnaceappsv1.DaemonSet{})
	utilruntime.Must(err)
	fmt.Println(kinds)
	// Output: [apps.example.com/v1, Kind=DaemonSet]
}

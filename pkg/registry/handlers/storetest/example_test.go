// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest_test

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers/storetest"
)

func ExampleCheck() {
	h := &memstore.Memory[corev1.ConfigMap, *corev1.ConfigMap]{} // your Handlers, on a test database
	store := handlers.Store[corev1.ConfigMap]{
		List: h.List, Create: h.Create, Update: h.Update, Delete: h.Delete, Revision: h.Revision, Watch: h.Watch,
	}
	sample := &corev1.ConfigMap{Namespace: "default"}
	fmt.Println(storetest.Check(context.Background(), store, sample))
	// Output: <nil>
}

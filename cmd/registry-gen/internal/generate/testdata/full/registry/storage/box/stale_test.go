// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/full/registry/storage/rest"
)

func TestUnwiredViewIsRefused(t *testing.T) {
	provider := rest.Provider{
		Scheme:       runtime.NewScheme(),
		GroupVersion: schema.GroupVersion{Group: "storage.example.com", Version: "v1"},
	}
	_, err := provider.Storage(generic.RESTOptions{
		StorageConfig:  &storagebackend.ConfigForResource{},
		ResourcePrefix: "boxes",
		Decorator:      withoutBackend,
	})
	const want = `Handlers of Box (strategy.Handlers) has the method View, which the generated code does not call`
	if !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func withoutBackend(
	*storagebackend.ConfigForResource, string, func(runtime.Object) (string, error),
	func() runtime.Object, func() runtime.Object, storage.AttrFunc, storage.IndexerFuncs, *cache.Indexers,
) (storage.Interface, factory.DestroyFunc, error) {
	return nil, func() {}, nil
}

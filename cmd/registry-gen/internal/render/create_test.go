// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render_test

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	etcd3testing "k8s.io/apiserver/pkg/storage/etcd3/testing"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/full/registry"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// endpoints returns the endpoints of the golden files, backed by a real etcd.
func endpoints(t *testing.T) map[string]rest.Storage {
	t.Helper()
	server, config := etcd3testing.NewUnsecuredEtcd3TestClientServer(t)
	t.Cleanup(func() { server.Terminate(t) })
	all := map[string]rest.Storage{}
	for _, group := range registry.Groups() {
		scheme, gv := runtime.NewScheme(), group.GroupVersion()
		require.NoError(t, group.Install(scheme, gv))
		storage := config.ForResource(schema.GroupResource{Group: gv.Group})
		storage.Codec = serializer.NewCodecFactory(scheme).LegacyCodec(gv)
		added, err := group.Storage(registry.Deps{
			Scheme: scheme, GroupVersion: gv,
			RESTOptions: generic.RESTOptions{StorageConfig: storage, Decorator: generic.UndecoratedStorage, ResourcePrefix: "toys"},
		})
		require.NoError(t, err)
		for name, endpoint := range added {
			t.Cleanup(endpoint.Destroy)
			all[gv.String()+"/"+name] = endpoint
		}
	}
	return all
}

// An update must not create an object if it goes through a subresource, or if the resource lacks the create verb. This applies
// even to server-side apply, and to strategies that allow create on update.
func TestUpdateDoesNotCreate(t *testing.T) {
	t.Parallel()
	endpoints := endpoints(t)
	for name, endpoint := range map[string]string{
		"a resource without the verb create": "v1/boxes",
		"a subresource":                      "toys.example.com/v1alpha1/gadgets/finalize",
	} {
		for how, forced := range map[string]bool{"put": false, "applied": true} {
			t.Run(name+" is "+how, func(t *testing.T) {
				t.Parallel()
				endpoint := endpoints[endpoint].(rest.Updater)
				obj := endpoint.New()
				obj.(metav1.Object).SetName("new")
				_, _, err := endpoint.Update(request.WithNamespace(t.Context(), "ns"), "new", rest.DefaultUpdatedObjectInfo(obj),
					rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, forced, &metav1.UpdateOptions{})
				if !apierrors.IsNotFound(err) {
					t.Errorf("got %v, want a 404", err)
				}
			})
		}
	}
}

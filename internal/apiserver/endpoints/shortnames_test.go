// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type storeWithShortNames struct{ *genericregistry.Store }

func (storeWithShortNames) ShortNames() []string { return []string{"s"} }

// A wrapper hides each method that it does not forward, and upstream silently skips an optional interface that is missing.
func TestStorageWrappersHideOnlyKnownMethods(t *testing.T) {
	t.Parallel()
	store := storeWithShortNames{&genericregistry.Store{}}
	renamed := map[string]rest.Storage{"things": store}
	PrefixShortNames(renamed)
	guarded := map[string]rest.Storage{
		"roles": store, "clusterroles": store, "rolebindings": store, "clusterrolebindings": store,
	}
	require.NoError(t, rbac.Guard(guarded, nil))

	for name, test := range map[string]struct {
		wrapper rest.Storage
		want    []string
	}{
		"resourceStorage in shortnames.go": {renamed["things"], []string{
			"CompleteWithOptions", "GetCreateStrategy", "GetDeleteStrategy", "GetUpdateStrategy", "ListPredicate",
			"WatchPredicate",
		}},
		// kube-apiserver's RBAC storage also hides DeleteReturnsDeletedObject and GetResetFields.
		"endpoint in internal/authz/rbac/guard.go": {guarded["roles"], []string{
			"CompleteWithOptions", "DeleteReturnsDeletedObject", "GetCreateStrategy", "GetDeleteStrategy",
			"GetResetFields", "GetUpdateStrategy", "ListPredicate", "ShortNames", "WatchPredicate",
		}},
	} {
		var hidden []string
		for method := range reflect.TypeOf(store).Methods() {
			if _, forwarded := reflect.TypeOf(test.wrapper).MethodByName(method.Name); !forwarded {
				hidden = append(hidden, method.Name)
			}
		}
		if diff := cmp.Diff(test.want, hidden); diff != "" {
			t.Errorf("add the interface of each new method to %s, or list the method here (-want +hidden):\n%s", name, diff)
		}
	}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cleaner

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type frozenInformer struct {
	cache.SharedIndexInformer
	synced bool
}

func (i frozenInformer) HasSynced() bool { return i.synced }

// The informer cache exceeds the limit by one CSR and is stale, so every delete fails with a conflict.
func TestLimitWithStaleCache(t *testing.T) {
	for name, test := range map[string]struct {
		synced bool
		want   []*metav1.Preconditions
	}{
		"no deletes before the cache has synced":        {},
		"no retry after a conflict until it catches up": {true, []*metav1.Preconditions{{UID: new(types.UID("older")), ResourceVersion: new("7")}}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				client := fake.NewClientset()
				var got []*metav1.Preconditions
				client.PrependReactor("delete", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
					if got = append(got, action.(clienttesting.DeleteAction).GetDeleteOptions().Preconditions); len(got) > len(test.want) {
						cancel()
					}
					return true, nil, apierrors.NewConflict(action.GetResource().GroupResource(), "older", errors.New("modified"))
				})
				informer := informers.NewSharedInformerFactory(client, 0).Certificates().V1().CertificateSigningRequests().Informer()
				for i, name := range []string{"older", "newer"} {
					request := gen.CSR(name, createdBy(time.Now().Add(time.Duration(i)*time.Second), "ann"))
					request.UID, request.ResourceVersion = types.UID(name), "7"
					require.NoError(t, informer.GetStore().Add(request))
				}
				New(Config{Limit: 1,
					Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: frozenInformer{informer, test.synced}}).enforceLimit(ctx)
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("preconditions of the deletes (-want +got):\n%s", diff)
				}
			})
		})
	}
}

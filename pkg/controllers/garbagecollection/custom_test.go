// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/customkinds"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The collector's view of a custom kind can be out of date. A 404 for an owner must then not count as its deletion.
func TestOnlyAMissingCustomOwnerIsDeleted(t *testing.T) {
	resource := resourceOf("Owner").GroupResource()
	missing, current := apierrors.NewNotFound(resource, "owner"), metav1.ObjectMeta{UID: "crd", Generation: 1}
	for name, test := range map[string]struct {
		response error
		crd      metav1.ObjectMeta
		want     error
	}{
		"the object is missing": {missing, current, nil},
		"the path is unknown":   {apierrors.NewGenericServerResponse(http.StatusNotFound, "get", resource, "owner", "404 page not found", 0, true), current, errKindUnavailable},
		"no details":            {&apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound}}, current, errKindUnavailable},
		"the CRD was recreated": {missing, metav1.ObjectMeta{UID: "other", Generation: 1}, errKindUnavailable},
		"the CRD has changed":   {missing, metav1.ObjectMeta{UID: "crd", Generation: 2}, errKindUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newRaceFixture(t)
				f.sources[0].kind.definition = &customkinds.Definition{UID: current.UID, Generation: current.Generation}
				f.client.PrependReactor("get", "owners", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, test.response })
				f.client.PrependReactor("get", "customresourcedefinitions", func(clienttesting.Action) (bool, runtime.Object, error) {
					return true, &metav1.PartialObjectMetadata{ObjectMeta: test.crd}, nil
				})
				f.observe(f.store("Dependent", "dependent", "", "owner"))
				accepted := f.beforeDelete(func(int) {})
				err := f.process(t.Context(), f.graph.get("dependent"))
				if deleted := accepted.Preconditions != nil; !errors.Is(err, test.want) || deleted != (test.want == nil) {
					t.Errorf("deleted: %t, error: %v; want error %v", deleted, err, test.want)
				}
			})
		})
	}
}

func TestSlowKindFailsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, instant := customClient{kind: &kind{}}, func() error { return nil }
		slow := make(chan error)
		go func() {
			slow <- client.send("a", func() error {
				time.Sleep(3 * slowAfter)
				return nil
			})
		}()
		time.Sleep(2 * slowAfter)
		if err := client.send("b", instant); !errors.Is(err, errKindUnavailable) {
			t.Errorf("got %v during a slow request, want %v", err, errKindUnavailable)
		}
		require.NoError(t, <-slow)
		require.NoError(t, client.send("b", instant))
	})
}

func TestFormerObjectsAreKeptForTheirDependents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRaceFixture(t)
		owners := f.sources[0].kind
		owners.definition = &customkinds.Definition{}
		f.observe(f.store("Owner", "owner", ""))
		f.observe(f.store("Owner", "single", ""))
		f.observe(f.store("Dependent", "dependent", "", "owner"))
		f.graph.retire(owners)
		f.observe(f.store("Owner", "late", ""))
		f.graph.pruneFormer(time.Now())
		if f.graph.count(owners) != 0 || f.graph.lastSeen("single") == nil {
			t.Error("the objects of a retired kind must leave the graph, and be remembered")
		}
		f.graph.pruneFormer(time.Now().Add(formerRetention))
		if f.graph.lastSeen("owner") == nil || f.graph.lastSeen("single") != nil {
			t.Errorf("remembered %v, want only the owner with a dependent", f.graph.former)
		}
	})
}

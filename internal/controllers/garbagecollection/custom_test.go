// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apiserver/pkg/storage/value"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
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

// An orphan that kept its reference would be deleted, so only an outage may keep a kind from being listed.
func TestOrphaningSkipsOnlyUnavailableExtensionServers(t *testing.T) {
	for name, test := range map[string]struct {
		response error
		waits    bool
	}{
		"unavailable":  {apierrors.NewServiceUnavailable("down"), false},
		"frozen":       {context.DeadlineExceeded, false},
		"kind is gone": {apierrors.NewNotFound(resourceOf("Proxied").GroupResource(), ""), false},
		"busy":         {apierrors.NewTooManyRequests("busy", 0), true},
		"failing":      {apierrors.NewInternalError(errors.New("failed")), true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newRaceFixture(t)
				proxied := &kind{resource: resourceOf("Proxied"), namespaced: true, definition: &customkinds.Definition{Proxied: true}}
				f.custom.sources = map[schema.GroupResource]*source{proxied.resource.GroupResource(): {kind: proxied}}
				f.client.PrependReactor("list", proxied.resource.Resource, func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, test.response })
				owner := newObject(f.sources[0].kind, f.store("Owner", "owner", metav1.FinalizerOrphanDependents))
				if err := f.process(t.Context(), owner); (err != nil) != test.waits {
					t.Errorf("got the error %v, want a wait: %t", err, test.waits)
				}
			})
		})
	}
}

// singleKV holds one object, and answers only reads of a range.
type singleKV struct {
	clientv3.KV
	key, value string
}

func (s singleKV) Get(_ context.Context, prefix string, _ ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	if !strings.HasPrefix(s.key, prefix) {
		return &clientv3.GetResponse{}, nil
	}
	return &clientv3.GetResponse{Kvs: []*mvccpb.KeyValue{{Key: []byte(s.key), Value: []byte(s.value)}}}, nil
}

// A dependent that kept its reference would be deleted once --enable-custom-resources is set again.
func TestOrphaningWaitsForKindsThatAreTurnedOff(t *testing.T) {
	hooks := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: "kept", OwnerReferences: []metav1.OwnerReference{{UID: "owner"}},
		Webhooks: []admissionregistrationv1.MutatingWebhook{{Name: "hook"}},
	}
	var binary strings.Builder
	require.NoError(t, protobuf.NewSerializer(nil, nil).Encode(hooks, &binary))
	const crd = `{"metadata": {"name": "kept", "ownerReferences": [{"uid": "owner"}]}}`
	for key, test := range map[string]struct {
		value string
		waits bool
	}{
		"/mutatingwebhookconfigurations/kept":                  {binary.String(), true},
		"/validatingwebhookconfigurations/kept":                {binary.String(), true},
		"/apiextensions.k8s.io/customresourcedefinitions/kept": {crd, true},
		"/mutatingwebhookconfigurations/unrelated":             {"{}", false},
	} {
		t.Run(key, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newRaceFixture(t)
				f.catalog = &customkinds.Catalog{
					KV: singleKV{key: key, value: test.value}, Compiled: func(string) bool { return false },
					Transformers: func() value.ResourceTransformers { return nil },
				}
				owner := f.store("Owner", "owner", metav1.FinalizerOrphanDependents)
				require.NoError(t, f.client.Tracker().Delete(resourceOf("Owner"), owner.Namespace, owner.Name))
				owner.Namespace = "" // only a cluster-scoped object can own all of these kinds
				require.NoError(t, f.client.Tracker().Create(resourceOf("Owner"), owner, ""))
				err := f.process(t.Context(), newObject(f.sources[0].kind, owner))
				if (test.waits && !strings.Contains(fmt.Sprint(err), `waiting for the dependent "kept"`)) || (!test.waits && err != nil) {
					t.Errorf("got error %v, want a wait: %t", err, test.waits)
				}
				patched := slices.ContainsFunc(f.client.Actions(), func(a clienttesting.Action) bool { return a.GetVerb() == "patch" })
				if patched == test.waits {
					t.Errorf("removed the finalizer: %t, want %t", patched, !test.waits)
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

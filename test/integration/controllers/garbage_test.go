// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"fmt"
	"strconv"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	background = metav1.DeletePropagationBackground
	foreground = metav1.DeletePropagationForeground
	orphan     = metav1.DeletePropagationOrphan
)

// step is an action on a graph and the expected states afterwards.
type step struct {
	do   action
	want map[string]string
}

func blockingFinalizer() []string { return []string{"example.com/held"} }

func TestOwnersAreDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		members []member
		steps   []step
	}{
		"background: dependents are deleted transitively": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a"}}}, {name: "c", kind: daemonSet, owners: []owner{{name: "b", blocks: true}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "gone"}}},
		},
		"background: a dependent with another owner only loses the reference": {
			[]member{{name: "a"}, {name: "b", kind: daemonSet}, {name: "c", owners: []owner{{name: "a"}, {name: "b"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "present", "c": "present, owned by b"}}},
		},
		"a cluster-scoped owner has namespaced and cluster-scoped dependents": {
			[]member{{name: "a", kind: request}, {name: "b", owners: []owner{{name: "a"}}}, {name: "c", owners: []owner{{name: "a"}}, inOtherNamespace: true},
				{name: "d", kind: request, owners: []owner{{name: "a"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "gone", "d": "gone"}}},
		},
		"a dependent with the orphan finalizer orphans its own dependents": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a"}}, finalizers: []string{metav1.FinalizerOrphanDependents}}, {name: "c", owners: []owner{{name: "b"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "present"}}},
		},
		"foreground: an owner waits for blocking dependents": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: blockingFinalizer()}, {name: "c", owners: []owner{{name: "a", blocks: true}}}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "terminating", "b": "terminating", "c": "gone"}},
				{removeFinalizers("b"), map[string]string{"a": "gone", "b": "gone", "c": "gone"}},
			},
		},
		"foreground: an owner does not wait for non-blocking dependents": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a"}}, finalizers: blockingFinalizer()}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone", "b": "terminating"}}},
		},
		"foreground: an owner without dependents is deleted": {
			[]member{{name: "a", kind: request}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone"}}},
		},
		"foreground: each object in a chain waits for its dependent": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", owners: []owner{{name: "b", blocks: true}}, finalizers: blockingFinalizer()}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "terminating", "b": "terminating", "c": "terminating"}},
				{removeFinalizers("c"), map[string]string{"a": "gone", "b": "gone", "c": "gone"}},
			},
		},
		"foreground: the owner is deleted when its dependent stops blocking": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: blockingFinalizer()}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "terminating", "b": "terminating"}},
				{setOwners("b", owner{name: "a"}), map[string]string{"a": "gone", "b": "terminating"}},
			},
		},
		"foreground: a dependent with another owner remains": {
			[]member{{name: "a"}, {name: "b"}, {name: "c", owners: []owner{{name: "a", blocks: true}, {name: "b", blocks: true}}}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone", "b": "present", "c": "present, owned by b"}}},
		},
		"foreground: two objects that own each other are deleted": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}}},
			[]step{
				{setOwners("a", owner{name: "b", blocks: true}), map[string]string{"a": "present, owned by b", "b": "present, owned by a"}},
				{remove("a", foreground), map[string]string{"a": "gone", "b": "gone"}},
			},
		},
		"orphans stay, and lose their owner": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", kind: daemonSet, owners: []owner{{name: "a"}}, finalizers: blockingFinalizer()}},
			[]step{{remove("a", orphan), map[string]string{"a": "gone", "b": "present", "c": "present"}}},
		},
		"an orphan keeps its other owner, and its dependents": {
			[]member{{name: "a", kind: request}, {name: "b"}, {name: "c", owners: []owner{{name: "a"}, {name: "b"}}}, {name: "d", owners: []owner{{name: "c"}}}},
			[]step{{remove("a", orphan), map[string]string{"a": "gone", "b": "present", "c": "present, owned by b", "d": "present, owned by c"}}},
		},
		"an Event can be an owner through either API group": {
			[]member{{name: "a", kind: event}, {name: "b", owners: []owner{{name: "a", modify: func(r *metav1.OwnerReference) { r.APIVersion = "events.k8s.io/v1" }}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone"}}},
		},
		"a cluster-scoped dependent of a namespaced owner remains": {
			[]member{{name: "a"}, {name: "b", kind: request, owners: []owner{{name: "a"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "present, owned by a"}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newGraph(t, config, test.members...)
				f.settle()
				for _, s := range test.steps {
					s.do(f)
					f.want(s.want)
				}
			})
		})
	}
}

// TestOwnershipCycles deletes objects in an ownership cycle in the foreground. kube-controller-manager usually leaves them in place.
func TestOwnershipCycles(t *testing.T) {
	t.Parallel()
	for name, config := range servers {
		if name == upstream {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newGraph(t, config, member{name: "a"}, member{name: "b"}, member{name: "c", owners: []owner{{name: "b", blocks: true}}},
				member{name: "d", owners: []owner{{name: "c", blocks: true}}})
			setOwners("a", owner{name: "a", blocks: true})(f)
			setOwners("b", owner{name: "d", blocks: true})(f)
			f.settle()
			for _, name := range []string{"a", "b", "c", "d"} {
				remove(name, foreground)(f)
			}
			f.want(map[string]string{"a": "gone", "b": "gone", "c": "gone", "d": "gone"})
		})
	}
}

func TestMissingOwners(t *testing.T) {
	modify := func(change func(*metav1.OwnerReference)) owner { return owner{name: "a", modify: change} }
	missingOwner := modify(func(r *metav1.OwnerReference) { r.UID, r.Name = "nobody", "nobody" })
	many := make([]owner, 0, 31)
	for i := range 30 {
		many = append(many, modify(func(r *metav1.OwnerReference) { r.Name = "nobody"; r.UID = types.UID("nobody-" + strconv.Itoa(i)) }))
	}
	unserved := modify(func(r *metav1.OwnerReference) {
		r.APIVersion, r.Kind, r.Name, r.UID = "example.com/v1", "Widget", "widget", "1"
	})
	for name, test := range map[string]struct {
		dependent member
		want      string
	}{
		"an owner that never existed":                 {member{owners: []owner{missingOwner}}, "gone"},
		"an owner with the same name and another UID": {member{owners: []owner{modify(func(r *metav1.OwnerReference) { r.UID = "before" })}}, "gone"},
		"an owner's UID with another name":            {member{owners: []owner{modify(func(r *metav1.OwnerReference) { r.Name = "b" })}}, "gone"},
		"an owner's UID with another kind":            {member{owners: []owner{modify(func(r *metav1.OwnerReference) { r.Kind = "DaemonSet" })}}, "gone"},
		"an object in another namespace":              {member{owners: []owner{{name: "a"}}, inOtherNamespace: true}, "gone"},
		"a kind that isn't served":                    {member{owners: []owner{unserved}}, "present, owned by widget"},
		"a version that isn't served":                 {member{owners: []owner{modify(func(r *metav1.OwnerReference) { r.APIVersion = "apps/v1beta1" })}}, "present, owned by a"},
		"many missing owners":                         {member{owners: many}, "gone"},
		"one existing owner and many missing ones":    {member{owners: append(many, owner{name: "a"})}, "present, owned by a"},
		"one existing and one missing owner":          {member{owners: []owner{{name: "a"}, missingOwner}}, "present, owned by a"},
		"an existing owner, and its UID with another name": {
			member{owners: []owner{{name: "a"}, modify(func(r *metav1.OwnerReference) { r.Name = "b" })}}, "present",
		},
		"a missing owner and an unserved kind": {
			member{owners: []owner{missingOwner, unserved}}, "present, owned by nobody and widget",
		},
		"a missing owner of a cluster-scoped dependent": {member{kind: request, owners: []owner{modify(func(r *metav1.OwnerReference) {
			r.APIVersion, r.Kind = "certificates.k8s.io/v1", "CertificateSigningRequest"
		})}}, "gone"},
	} {
		test.dependent.name = "dependent"
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newGraph(t, config, member{name: "a"}, test.dependent)
				f.want(map[string]string{"a": "present", "dependent": test.want})
			})
		})
	}
}

// An Event explains why an object whose owner is in another namespace was deleted.
func TestCrossNamespaceOwnerEvent(t *testing.T) {
	onEach(t, func(t *testing.T, config *rest.Config) {
		f := newGraph(t, config, member{name: "a"}, member{name: "dependent", owners: []owner{{name: "a"}}, inOtherNamespace: true})
		f.want(map[string]string{"a": "present", "dependent": "gone"})
		events := f.client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "events"}).Namespace(f.inOtherNamespace)
		var got string
		require.Until(t, "an Event", func() bool {
			list, err := events.List(t.Context(), metav1.ListOptions{FieldSelector: "involvedObject.name=dependent,type=Warning,source=garbage-collector-controller"})
			require.NoError(t, err)
			if len(list.Items) == 0 {
				return false
			}
			got = fmt.Sprint(list.Items[0].Object["reason"], ": ", list.Items[0].Object["message"])
			return true
		})
		want := fmt.Sprintf("OwnerRefInvalidNamespace: ownerRef [apps/v1/ControllerRevision, namespace: %s, name: a, uid: %s] does not exist in namespace %q",
			f.inOtherNamespace, f.created["a"].GetUID(), f.inOtherNamespace)
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

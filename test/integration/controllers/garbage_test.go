// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
)

const (
	background = metav1.DeletePropagationBackground
	foreground = metav1.DeletePropagationForeground
	orphan     = metav1.DeletePropagationOrphan
)

// step is an action on a graph and the expected states afterwards.
type step struct {
	do   act
	want map[string]string
}

// held is a third-party finalizer.
func held() []string { return []string{"example.com/held"} }

func TestOwnersAreDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		members []member
		steps   []step
	}{
		"in the background, dependents go later, and theirs": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a"}}}, {name: "c", kind: daemonSet, owners: []owner{{name: "b", blocks: true}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "gone"}}},
		},
		"in the background, a dependent with another owner loses the one": {
			[]member{{name: "a"}, {name: "b", kind: daemonSet}, {name: "c", owners: []owner{{name: "a"}, {name: "b"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "there", "c": "there, of b"}}},
		},
		"an owner without a namespace has dependents in any, and such as have none": {
			[]member{{name: "a", kind: request}, {name: "b", owners: []owner{{name: "a"}}}, {name: "c", owners: []owner{{name: "a"}}, elsewhere: true},
				{name: "d", kind: request, owners: []owner{{name: "a"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "gone", "d": "gone"}}},
		},
		"a dependent that says so leaves its own dependents alone": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a"}}, finalizers: []string{metav1.FinalizerOrphanDependents}}, {name: "c", owners: []owner{{name: "b"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone", "c": "there"}}},
		},
		"in the foreground, an owner waits for dependents that block": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: held()}, {name: "c", owners: []owner{{name: "a", blocks: true}}}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "deleted", "b": "deleted", "c": "gone"}},
				{free("b"), map[string]string{"a": "gone", "b": "gone", "c": "gone"}},
			},
		},
		"in the foreground, an owner doesn't wait for others": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a"}}, finalizers: held()}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone", "b": "deleted"}}},
		},
		"in the foreground, an owner without dependents goes": {
			[]member{{name: "a", kind: request}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone"}}},
		},
		"in the foreground, each waits for the next": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", owners: []owner{{name: "b", blocks: true}}, finalizers: held()}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "deleted", "b": "deleted", "c": "deleted"}},
				{free("c"), map[string]string{"a": "gone", "b": "gone", "c": "gone"}},
			},
		},
		"in the foreground, a dependent that stops to block lets its owner go": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: held()}},
			[]step{
				{remove("a", foreground), map[string]string{"a": "deleted", "b": "deleted"}},
				{own("b", owner{name: "a"}), map[string]string{"a": "gone", "b": "deleted"}},
			},
		},
		"in the foreground, a dependent with another owner stays": {
			[]member{{name: "a"}, {name: "b"}, {name: "c", owners: []owner{{name: "a", blocks: true}, {name: "b", blocks: true}}}},
			[]step{{remove("a", foreground), map[string]string{"a": "gone", "b": "there", "c": "there, of b"}}},
		},
		"in the foreground, two that own each other both go": {
			[]member{{name: "a"}, {name: "b", owners: []owner{{name: "a", blocks: true}}}},
			[]step{
				{own("a", owner{name: "b", blocks: true}), map[string]string{"a": "there, of b", "b": "there, of a"}},
				{remove("a", foreground), map[string]string{"a": "gone", "b": "gone"}},
			},
		},
		"orphans stay, and lose their owner": {
			[]member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", kind: daemonSet, owners: []owner{{name: "a"}}, finalizers: held()}},
			[]step{{remove("a", orphan), map[string]string{"a": "gone", "b": "there", "c": "there"}}},
		},
		"an orphan keeps its other owner, and its dependents": {
			[]member{{name: "a", kind: request}, {name: "b"}, {name: "c", owners: []owner{{name: "a"}, {name: "b"}}}, {name: "d", owners: []owner{{name: "c"}}}},
			[]step{{remove("a", orphan), map[string]string{"a": "gone", "b": "there", "c": "there, of b", "d": "there, of c"}}},
		},
		"an Event can be an owner by one of its two groups": {
			[]member{{name: "a", kind: event}, {name: "b", owners: []owner{{name: "a", but: func(r *metav1.OwnerReference) { r.APIVersion = "events.k8s.io/v1" }}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "gone"}}},
		},
		"a dependent without a namespace can't be owned by what has one, and stays": {
			[]member{{name: "a"}, {name: "b", kind: request, owners: []owner{{name: "a"}}}},
			[]step{{remove("a", background), map[string]string{"a": "gone", "b": "there, of a"}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newFamily(t, config, test.members...)
				f.settle()
				for _, s := range test.steps {
					s.do(f)
					f.want(s.want)
				}
			})
		})
	}
}

// TestCircles deletes objects in an ownership cycle in the foreground. kube-controller-manager usually leaves them in place.
func TestCircles(t *testing.T) {
	t.Parallel()
	for name, config := range servers {
		if name == upstream {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFamily(t, config, member{name: "a"}, member{name: "b"}, member{name: "c", owners: []owner{{name: "b", blocks: true}}},
				member{name: "d", owners: []owner{{name: "c", blocks: true}}})
			own("a", owner{name: "a", blocks: true})(f)
			own("b", owner{name: "d", blocks: true})(f)
			f.settle()
			for _, name := range []string{"a", "b", "c", "d"} {
				remove(name, foreground)(f)
			}
			f.want(map[string]string{"a": "gone", "b": "gone", "c": "gone", "d": "gone"})
		})
	}
}

// TestOwnersAreAbsent covers references to missing or impossible owners.
func TestOwnersAreAbsent(t *testing.T) {
	but := func(change func(*metav1.OwnerReference)) owner { return owner{name: "a", but: change} }
	nobody := but(func(r *metav1.OwnerReference) { r.UID, r.Name = "nobody", "nobody" })
	many := make([]owner, 0, 31)
	for i := range 30 {
		many = append(many, but(func(r *metav1.OwnerReference) { r.Name = "nobody"; r.UID = types.UID("nobody-" + strconv.Itoa(i)) }))
	}
	unserved := but(func(r *metav1.OwnerReference) {
		r.APIVersion, r.Kind, r.Name, r.UID = "example.com/v1", "Widget", "widget", "1"
	})
	for name, test := range map[string]struct {
		dependent member
		want      string
	}{
		"somebody who never was":                  {member{owners: []owner{nobody}}, "gone"},
		"a namesake of another time":              {member{owners: []owner{but(func(r *metav1.OwnerReference) { r.UID = "before" })}}, "gone"},
		"an object by another name":               {member{owners: []owner{but(func(r *metav1.OwnerReference) { r.Name = "b" })}}, "gone"},
		"an object as if it were of another kind": {member{owners: []owner{but(func(r *metav1.OwnerReference) { r.Kind = "DaemonSet" })}}, "gone"},
		"an object in another namespace":          {member{owners: []owner{{name: "a"}}, elsewhere: true}, "gone"},
		"a kind that isn't served":                {member{owners: []owner{unserved}}, "there, of widget"},
		"a version that isn't served":             {member{owners: []owner{but(func(r *metav1.OwnerReference) { r.APIVersion = "apps/v1beta1" })}}, "there, of a"},
		"many who never were":                     {member{owners: many}, "gone"},
		"one who is there, and many who aren't":   {member{owners: append(many, owner{name: "a"})}, "there, of a"},
		"one who is there, and one who isn't":     {member{owners: []owner{{name: "a"}, nobody}}, "there, of a"},
		"one who is there, and another name for it": {
			member{owners: []owner{{name: "a"}, but(func(r *metav1.OwnerReference) { r.Name = "b" })}}, "there",
		},
		"one who isn't there, and a kind that isn't served": {
			member{owners: []owner{nobody, unserved}}, "there, of nobody and widget",
		},
		"nobody, and it has no namespace": {member{kind: request, owners: []owner{but(func(r *metav1.OwnerReference) {
			r.APIVersion, r.Kind = "certificates.k8s.io/v1", "CertificateSigningRequest"
		})}}, "gone"},
	} {
		test.dependent.name = "dependent"
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newFamily(t, config, member{name: "a"}, test.dependent)
				f.want(map[string]string{"a": "there", "dependent": test.want})
			})
		})
	}
}

// An Event explains why an object whose owner is in another namespace was deleted.
func TestOwnersElsewhereAreToldOf(t *testing.T) {
	onEach(t, func(t *testing.T, config *rest.Config) {
		f := newFamily(t, config, member{name: "a"}, member{name: "dependent", owners: []owner{{name: "a"}}, elsewhere: true})
		f.want(map[string]string{"a": "there", "dependent": "gone"})
		events := f.client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "events"}).Namespace(f.elsewhere)
		var got string
		err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
			list, err := events.List(ctx, metav1.ListOptions{FieldSelector: "involvedObject.name=dependent,type=Warning,source=garbage-collector-controller"})
			if err != nil || len(list.Items) == 0 {
				return false, err
			}
			got = fmt.Sprint(list.Items[0].Object["reason"], ": ", list.Items[0].Object["message"])
			return true, nil
		})
		if err != nil {
			t.Fatalf("there is no Event: %v", err)
		}
		want := fmt.Sprintf("OwnerRefInvalidNamespace: ownerRef [apps/v1/ControllerRevision, namespace: %s, name: a, uid: %s] does not exist in namespace %q",
			f.elsewhere, f.made["a"].GetUID(), f.elsewhere)
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Values of member.kind. An empty kind means a ControllerRevision. The name of a CRD from defineWidgets is also a kind.
const (
	daemonSet = "daemonsets"
	request   = "certificatesigningrequests" // cluster-scoped
	revision  = "controllerrevisions"
	account   = "serviceaccounts"
	event     = "events" // not watched by the garbage collector
)

// member is an object in an ownership graph. Its owners must be listed before it.
type member struct {
	name, kind string
	owners     []owner
	finalizers []string
	// If inOtherNamespace is true, the object is created in a second namespace.
	inOtherNamespace bool
}

type owner struct {
	name string
	// blocks sets blockOwnerDeletion.
	blocks bool
	modify func(*metav1.OwnerReference)
}

// graph is one test's set of owners and dependents, in dedicated namespaces.
type graph struct {
	*testing.T
	client                 dynamic.Interface
	here, inOtherNamespace string
	members                map[string]member
	created                map[string]*unstructured.Unstructured
}

func newGraph(t *testing.T, config *rest.Config, members ...member) *graph {
	t.Helper()
	f := &graph{T: t, members: map[string]member{}, created: map[string]*unstructured.Unstructured{}}
	f.connect(config)
	f.here, f.inOtherNamespace = newNamespace(t, f.client), newNamespace(t, f.client)
	for _, m := range members {
		f.add(m)
	}
	return f
}

func (g *graph) connect(config *rest.Config) {
	g.Helper()
	client, err := dynamic.NewForConfig(config)
	require.NoError(g, err)
	g.client = client
}

func namespaces(client dynamic.Interface) dynamic.ResourceInterface {
	return client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
}

func newNamespace(t *testing.T, client dynamic.Interface) string {
	t.Helper()
	created, err := namespaces(client).Create(t.Context(), parse(t, "{apiVersion: v1, kind: Namespace, metadata: {generateName: family-}}"), metav1.CreateOptions{})
	require.NoError(t, err)
	return created.GetName()
}

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	out := &unstructured.Unstructured{}
	require.NoError(t, yaml.Unmarshal([]byte(text), &out.Object))
	return out
}

func body(t *testing.T, kind string) *unstructured.Unstructured {
	t.Helper()
	if group, custom := strings.CutPrefix(kind, widgets); custom {
		return parse(t, "{apiVersion: "+group+"/v1, kind: Widget}")
	}
	switch kind {
	case account:
		return parse(t, "{apiVersion: v1, kind: ServiceAccount}")
	case daemonSet:
		return parse(t, `{apiVersion: apps/v1, kind: DaemonSet,
			spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}`)
	case request:
		out := parse(t, `{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, spec: {signerName: example.com/robot, usages: [client auth]}}`)
		encoded, err := json.Marshal(gen.RobotRequest())
		if err == nil {
			err = unstructured.SetNestedField(out.Object, strings.Trim(string(encoded), `"`), "spec", "request")
		}
		require.NoError(t, err)
		return out
	case event:
		return parse(t, `{apiVersion: v1, kind: Event, involvedObject: {kind: Node, name: node}}`)
	}
	return parse(t, `{apiVersion: apps/v1, kind: ControllerRevision, revision: 1, data: {a: b}}`)
}

func (g *graph) resource(m member) dynamic.ResourceInterface {
	switch m.kind {
	case request:
		return g.client.Resource(schema.GroupVersionResource{Group: "certificates.k8s.io", Version: "v1", Resource: request})
	case "":
		m.kind = revision
	}
	group := "apps"
	if m.kind == event || m.kind == account {
		group = ""
	}
	if custom, found := strings.CutPrefix(m.kind, widgets); found {
		group, m.kind = custom, "widgets"
	}
	resource := g.client.Resource(schema.GroupVersionResource{Group: group, Version: "v1", Resource: m.kind})
	if m.inOtherNamespace {
		return resource.Namespace(g.inOtherNamespace)
	}
	return resource.Namespace(g.here)
}

// serverName returns an object's name on the server. Cluster-scoped names must be unique across tests.
func (g *graph) serverName(m member) string {
	if m.kind == request {
		return g.here + "-" + m.name
	}
	return m.name
}

func (g *graph) reference(o owner) metav1.OwnerReference {
	to := g.created[o.name]
	out := metav1.OwnerReference{APIVersion: to.GetAPIVersion(), Kind: to.GetKind(), Name: to.GetName(), UID: to.GetUID()}
	if o.blocks {
		out.BlockOwnerDeletion = &o.blocks
	}
	if o.modify != nil {
		o.modify(&out)
	}
	return out
}

func (g *graph) add(m member) {
	g.Helper()
	object := body(g.T, m.kind)
	object.SetName(g.serverName(m))
	if m.kind == event {
		require.NoError(g, unstructured.SetNestedField(object.Object, g.here, "involvedObject", "namespace"))
	}
	object.SetFinalizers(m.finalizers)
	var references []metav1.OwnerReference
	for _, o := range m.owners {
		references = append(references, g.reference(o))
	}
	object.SetOwnerReferences(references)
	created, err := g.resource(m).Create(g.Context(), object, metav1.CreateOptions{})
	require.NoError(g, err)
	g.members[m.name], g.created[m.name] = m, created
}

// settle waits until the garbage collector has seen all earlier writes. It creates one more object, and waits for the garbage
// collector to delete it.
func (g *graph) settle() {
	g.Helper()
	for _, kind := range []string{daemonSet, request, revision} {
		missingOwner := owner{modify: func(r *metav1.OwnerReference) { r.UID = "nobody" }}
		g.created[""] = body(g.T, kind)
		g.created[""].SetName("nobody")
		garbage := member{name: "garbage", kind: kind, owners: []owner{missingOwner}}
		g.add(garbage)
		delete(g.members, garbage.name)
		require.Poll(g.T, func() string {
			if _, err := g.resource(garbage).Get(g.Context(), g.serverName(garbage), metav1.GetOptions{}); !apierrors.IsNotFound(err) {
				return "the garbage collector has not caught up"
			}
			return ""
		})
	}
}

// states describes each object as gone, terminating or present, with its owners.
func (g *graph) states() map[string]string {
	g.Helper()
	states := map[string]string{}
	for name, m := range g.members {
		object, err := g.resource(m).Get(g.Context(), g.serverName(m), metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			states[name] = "gone"
			continue
		case err != nil:
			g.Fatal(err)
		case object.GetDeletionTimestamp() != nil:
			states[name] = "terminating"
			continue
		}
		state := "present"
		var owners []string
		for _, reference := range object.GetOwnerReferences() {
			owners = append(owners, strings.TrimPrefix(reference.Name, g.here+"-"))
		}
		slices.Sort(owners)
		if len(owners) > 0 {
			state += ", owned by " + strings.Join(owners, " and ")
		}
		states[name] = state
	}
	return states
}

// want waits until the objects have the expected states, and checks that those states persist.
func (g *graph) want(states map[string]string) {
	g.Helper()
	require.Poll(g.T, func() string { return cmp.Diff(states, g.states()) })
	g.settle()
	if diff := cmp.Diff(states, g.states()); diff != "" {
		g.Errorf("states after settling (-want +got):\n%s", diff)
	}
}

type action func(f *graph)

// remove deletes an object, unless the garbage collector already has.
func remove(name string, policy metav1.DeletionPropagation) action {
	return func(f *graph) {
		m := f.members[name]
		err := f.resource(m).Delete(f.Context(), f.serverName(m), metav1.DeleteOptions{PropagationPolicy: &policy})
		if err != nil && !apierrors.IsNotFound(err) {
			f.Fatal(err)
		}
	}
}

func change(name string, metadata func(*graph) map[string]any) action {
	return func(f *graph) {
		patch, err := json.Marshal(map[string]any{"metadata": metadata(f)})
		require.NoError(f, err)
		m := f.members[name]
		if _, err := f.resource(m).Patch(f.Context(), f.serverName(m), types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
			f.Fatal(err)
		}
	}
}

func removeFinalizers(name string) action {
	return change(name, func(*graph) map[string]any { return map[string]any{"finalizers": nil} })
}

func setOwners(name string, owners ...owner) action {
	return change(name, func(f *graph) map[string]any {
		references := []metav1.OwnerReference{}
		for _, o := range owners {
			references = append(references, f.reference(o))
		}
		return map[string]any{"ownerReferences": references}
	})
}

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
)

// Kinds of a family's members. The zero value is a ControllerRevision.
const (
	daemonSet = "daemonsets"
	request   = "certificatesigningrequests" // has no namespace
	revision  = "controllerrevisions"
	event     = "events" // the collector doesn't watch them
)

// member is an object. Those that it refers to come before it in a family.
type member struct {
	name, kind string
	owners     []owner
	finalizers []string
	// elsewhere puts it into another namespace.
	elsewhere bool
}

// owner is a reference to a member.
type owner struct {
	name string
	// blocks has the member's deletion in the foreground wait.
	blocks bool
	// but changes the reference.
	but func(*metav1.OwnerReference)
}

// family is a group of objects of one test, in namespaces of its own.
type family struct {
	*testing.T
	client          dynamic.Interface
	here, elsewhere string
	members         map[string]member
	made            map[string]*unstructured.Unstructured
}

func newFamily(t *testing.T, config *rest.Config, members ...member) *family {
	t.Helper()
	f := &family{T: t, members: map[string]member{}, made: map[string]*unstructured.Unstructured{}}
	f.connect(config)
	f.here, f.elsewhere = newNamespace(t, f.client), newNamespace(t, f.client)
	for _, m := range members {
		f.add(m)
	}
	return f
}

// connect leads the family to a server.
func (f *family) connect(config *rest.Config) {
	f.Helper()
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		f.Fatal(err)
	}
	f.client = client
}

func namespaces(client dynamic.Interface) dynamic.ResourceInterface {
	return client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
}

func newNamespace(t *testing.T, client dynamic.Interface) string {
	t.Helper()
	made, err := namespaces(client).Create(t.Context(), parse(t, "{apiVersion: v1, kind: Namespace, metadata: {generateName: family-}}"), metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return made.GetName()
}

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	out := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &out.Object); err != nil {
		t.Fatal(err)
	}
	return out
}

// body is the smallest object of a kind that is accepted.
func body(t *testing.T, kind string) *unstructured.Unstructured {
	t.Helper()
	switch kind {
	case daemonSet:
		return parse(t, `{apiVersion: apps/v1, kind: DaemonSet,
			spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}`)
	case request:
		out := parse(t, `{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, spec: {signerName: example.com/robot, usages: [client auth]}}`)
		encoded, err := json.Marshal(gen.RobotRequest())
		if err == nil {
			err = unstructured.SetNestedField(out.Object, strings.Trim(string(encoded), `"`), "spec", "request")
		}
		if err != nil {
			t.Fatal(err)
		}
		return out
	case event:
		return parse(t, `{apiVersion: v1, kind: Event, involvedObject: {kind: Node, name: node}}`)
	}
	return parse(t, `{apiVersion: apps/v1, kind: ControllerRevision, revision: 1, data: {a: b}}`)
}

func (f *family) resource(m member) dynamic.ResourceInterface {
	switch m.kind {
	case request:
		return f.client.Resource(schema.GroupVersionResource{Group: "certificates.k8s.io", Version: "v1", Resource: request})
	case "":
		m.kind = revision
	}
	group := "apps"
	if m.kind == event {
		group = ""
	}
	resource := f.client.Resource(schema.GroupVersionResource{Group: group, Version: "v1", Resource: m.kind})
	if m.elsewhere {
		return resource.Namespace(f.elsewhere)
	}
	return resource.Namespace(f.here)
}

// called is a member's name on the server. Those without a namespace must differ from those of other tests.
func (f *family) called(m member) string {
	if m.kind == request {
		return f.here + "-" + m.name
	}
	return m.name
}

func (f *family) reference(o owner) metav1.OwnerReference {
	to := f.made[o.name]
	out := metav1.OwnerReference{APIVersion: to.GetAPIVersion(), Kind: to.GetKind(), Name: to.GetName(), UID: to.GetUID()}
	if o.blocks {
		out.BlockOwnerDeletion = &o.blocks
	}
	if o.but != nil {
		o.but(&out)
	}
	return out
}

func (f *family) add(m member) {
	f.Helper()
	object := body(f.T, m.kind)
	object.SetName(f.called(m))
	if m.kind == event {
		if err := unstructured.SetNestedField(object.Object, f.here, "involvedObject", "namespace"); err != nil {
			f.Fatal(err)
		}
	}
	object.SetFinalizers(m.finalizers)
	var references []metav1.OwnerReference
	for _, o := range m.owners {
		references = append(references, f.reference(o))
	}
	object.SetOwnerReferences(references)
	made, err := f.resource(m).Create(f.Context(), object, metav1.CreateOptions{})
	if err != nil {
		f.Fatal(err)
	}
	f.members[m.name], f.made[m.name] = m, made
}

// settle returns when the collector has heard of all that was done before: it has taken away what was made after that.
func (f *family) settle() {
	f.Helper()
	for _, kind := range []string{daemonSet, request, revision} {
		nobody := owner{but: func(r *metav1.OwnerReference) { r.UID = "nobody" }}
		f.made[""] = body(f.T, kind)
		f.made[""].SetName("nobody")
		garbage := member{name: "garbage", kind: kind, owners: []owner{nobody}}
		f.add(garbage)
		delete(f.members, garbage.name)
		eventually(f.T, func() string {
			if _, err := f.resource(garbage).Get(f.Context(), f.called(garbage), metav1.GetOptions{}); !apierrors.IsNotFound(err) {
				return "garbage isn't collected"
			}
			return ""
		})
	}
}

// fates tells what has become of the members: gone, deleted, or there, and who owns them.
func (f *family) fates() map[string]string {
	f.Helper()
	fates := map[string]string{}
	for name, m := range f.members {
		object, err := f.resource(m).Get(f.Context(), f.called(m), metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			fates[name] = "gone"
			continue
		case err != nil:
			f.Fatal(err)
		case object.GetDeletionTimestamp() != nil:
			fates[name] = "deleted"
			continue
		}
		fate := "there"
		var owners []string
		for _, reference := range object.GetOwnerReferences() {
			owners = append(owners, strings.TrimPrefix(reference.Name, f.here+"-"))
		}
		if slices.Sort(owners); len(owners) > 0 {
			fate += ", of " + strings.Join(owners, " and ")
		}
		fates[name] = fate
	}
	return fates
}

// want waits until the members have met their fates, and looks whether it stays so.
func (f *family) want(fates map[string]string) {
	f.Helper()
	eventually(f.T, func() string { return cmp.Diff(fates, f.fates()) })
	f.settle()
	if diff := cmp.Diff(fates, f.fates()); diff != "" {
		f.Errorf("fates, a little later (-want +got):\n%s", diff)
	}
}

// act is what somebody does to a member.
type act func(f *family)

// remove deletes a member, unless the collector has been faster.
func remove(name string, policy metav1.DeletionPropagation) act {
	return func(f *family) {
		m := f.members[name]
		err := f.resource(m).Delete(f.Context(), f.called(m), metav1.DeleteOptions{PropagationPolicy: &policy})
		if err != nil && !apierrors.IsNotFound(err) {
			f.Fatal(err)
		}
	}
}

// change patches the metadata of a member.
func change(name string, metadata func(*family) map[string]any) act {
	return func(f *family) {
		patch, err := json.Marshal(map[string]any{"metadata": metadata(f)})
		if err != nil {
			f.Fatal(err)
		}
		m := f.members[name]
		if _, err := f.resource(m).Patch(f.Context(), f.called(m), types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
			f.Fatal(err)
		}
	}
}

// free takes the finalizers out of a member.
func free(name string) act {
	return change(name, func(*family) map[string]any { return map[string]any{"finalizers": nil} })
}

// own replaces the owners of a member.
func own(name string, owners ...owner) act {
	return change(name, func(f *family) map[string]any {
		references := []metav1.OwnerReference{}
		for _, o := range owners {
			references = append(references, f.reference(o))
		}
		return map[string]any{"ownerReferences": references}
	})
}

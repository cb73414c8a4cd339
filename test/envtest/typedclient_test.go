// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// typedClient is a clientset's client for a kind, with its object, list and apply configuration.
type typedClient[O client.Object, L client.ObjectList, A runtime.ApplyConfiguration] interface {
	Create(context.Context, O, metav1.CreateOptions) (O, error)
	Update(context.Context, O, metav1.UpdateOptions) (O, error)
	Patch(context.Context, string, types.PatchType, []byte, metav1.PatchOptions, ...string) (O, error)
	Apply(context.Context, A, metav1.ApplyOptions) (O, error)
	Get(context.Context, string, metav1.GetOptions) (O, error)
	List(context.Context, metav1.ListOptions) (L, error)
	Watch(context.Context, metav1.ListOptions) (watch.Interface, error)
	Delete(context.Context, string, metav1.DeleteOptions) error
	DeleteCollection(context.Context, metav1.DeleteOptions, metav1.ListOptions) error
}

type statusClient[O client.Object, A runtime.ApplyConfiguration] interface {
	UpdateStatus(context.Context, O, metav1.UpdateOptions) (O, error)
	ApplyStatus(context.Context, A, metav1.ApplyOptions) (O, error)
}

type approvalClient[O client.Object] interface {
	UpdateApproval(context.Context, string, O, metav1.UpdateOptions) (O, error)
}

// newOf returns a pointer to an empty value.
func newOf[Pointer any]() Pointer {
	return reflect.New(reflect.TypeFor[Pointer]().Elem()).Interface().(Pointer)
}

// genericClients are controller-runtime's. Its Apply fails for every kind if the config asks for protobuf, so that has its own.
type genericClients struct{ client, applier client.WithWatch }

func newGenericClients(g *WithT, config *rest.Config, scheme *runtime.Scheme) genericClients {
	configured, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	g.Expect(err).NotTo(HaveOccurred())
	config = rest.CopyConfig(config)
	config.ContentConfig = rest.ContentConfig{}
	applier, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	g.Expect(err).NotTo(HaveOccurred())
	return genericClients{client: configured, applier: applier}
}

// runtimeClient gives controller-runtime's client those methods, in the default namespace.
type runtimeClient[O client.Object, L client.ObjectList, A runtime.ApplyConfiguration] struct{ genericClients }

func (runtimeClient[O, L, A]) named(name string) O {
	object := newOf[O]()
	object.SetNamespace(metav1.NamespaceDefault) // ignored for a kind without namespaces
	object.SetName(name)
	return object
}

func listOptions(o metav1.ListOptions) client.ListOptions {
	selector, _ := labels.Parse(o.LabelSelector) // the tests' selectors are valid
	return client.ListOptions{Namespace: metav1.NamespaceDefault, LabelSelector: selector, Limit: o.Limit}
}

// applied returns the response, which an apply has left in its configuration.
func (runtimeClient[O, L, A]) applied(configuration A, applyErr error) (O, error) {
	object := newOf[O]()
	response, err := json.Marshal(configuration)
	return object, errors.Join(applyErr, err, json.Unmarshal(response, object))
}

func (c runtimeClient[O, L, A]) Create(ctx context.Context, object O, o metav1.CreateOptions) (O, error) {
	return object, c.client.Create(ctx, object, client.FieldOwner(o.FieldManager))
}

func (c runtimeClient[O, L, A]) Update(ctx context.Context, object O, o metav1.UpdateOptions) (O, error) {
	return object, c.client.Update(ctx, object, client.FieldOwner(o.FieldManager))
}

func (c runtimeClient[O, L, A]) UpdateStatus(ctx context.Context, object O, o metav1.UpdateOptions) (O, error) {
	return object, c.client.Status().Update(ctx, object, client.FieldOwner(o.FieldManager))
}

func (c runtimeClient[O, L, A]) UpdateApproval(ctx context.Context, _ string, object O, o metav1.UpdateOptions) (O, error) {
	return object, c.client.SubResource("approval").Update(ctx, object, client.FieldOwner(o.FieldManager))
}

func (c runtimeClient[O, L, A]) Patch(ctx context.Context, name string, patchType types.PatchType, data []byte, o metav1.PatchOptions, subresource ...string) (O, error) {
	object, patch := c.named(name), client.RawPatch(patchType, data)
	if len(subresource) > 0 {
		return object, c.client.SubResource(subresource[0]).Patch(ctx, object, patch, client.FieldOwner(o.FieldManager))
	}
	return object, c.client.Patch(ctx, object, patch, client.FieldOwner(o.FieldManager))
}

func (c runtimeClient[O, L, A]) Apply(ctx context.Context, configuration A, o metav1.ApplyOptions) (O, error) {
	return c.applied(configuration, c.applier.Apply(ctx, configuration, client.FieldOwner(o.FieldManager)))
}

func (c runtimeClient[O, L, A]) ApplyStatus(ctx context.Context, configuration A, o metav1.ApplyOptions) (O, error) {
	return c.applied(configuration, c.applier.Status().Apply(ctx, configuration, client.FieldOwner(o.FieldManager), client.ForceOwnership))
}

func (c runtimeClient[O, L, A]) Get(ctx context.Context, name string, _ metav1.GetOptions) (O, error) {
	object := newOf[O]()
	return object, c.client.Get(ctx, client.ObjectKeyFromObject(c.named(name)), object)
}

func (c runtimeClient[O, L, A]) List(ctx context.Context, o metav1.ListOptions) (L, error) {
	list := newOf[L]()
	return list, c.client.List(ctx, list, new(listOptions(o)))
}

func (c runtimeClient[O, L, A]) Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
	return c.client.Watch(ctx, newOf[L](), new(listOptions(o)))
}

func (c runtimeClient[O, L, A]) Delete(ctx context.Context, name string, _ metav1.DeleteOptions) error {
	return c.client.Delete(ctx, c.named(name))
}

func (c runtimeClient[O, L, A]) DeleteCollection(ctx context.Context, _ metav1.DeleteOptions, o metav1.ListOptions) error {
	return c.client.DeleteAllOf(ctx, newOf[O](), &client.DeleteAllOfOptions{ListOptions: listOptions(o)})
}

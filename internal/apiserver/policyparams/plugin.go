// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package policyparams reads the parameters of admission policies when a request needs them.
//
// By default, the policy plugins start an informer for the paramKind of every bound policy, whatever the policy is about. That
// informer caches the whole kind, needs permission for it, and counts in the informer-sync readiness check. This package replaces
// it with a watch on the objects that a matching binding refers to.
package policyparams

import (
	"errors"
	"fmt"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// policyPlugin is implemented by the ValidatingAdmissionPolicy and MutatingAdmissionPolicy plugins.
type policyPlugin interface {
	initializer.WantsExternalKubeInformerFactory
	SetMatcher(*matching.Matcher)
}

// Initializer makes the policy plugins read their parameters on demand. It must run after the initializer of k8s.io/apiserver.
type Initializer struct {
	informers informers.SharedInformerFactory
	client    kubernetes.Interface
	watches   *watches
	plugins   []factory
}

// NewInitializer returns an Initializer whose plugins read policies from the factory, and parameters with the dynamic client. Its
// watches end when stop is closed.
func NewInitializer(factory informers.SharedInformerFactory, client kubernetes.Interface, dynamicClient dynamic.Interface, stop <-chan struct{}) *Initializer {
	return &Initializer{informers: factory, client: client, watches: newWatches(dynamicClient, client.Discovery(), stop)}
}

// Initialize implements admission.PluginInitializer.
func (i *Initializer) Initialize(plugin admission.Interface) {
	policies, ok := plugin.(policyPlugin)
	if !ok {
		return
	}
	_, mutating := plugin.(admission.MutationInterface)
	view := factory{SharedInformerFactory: i.informers, watches: i.watches, mutating: mutating, used: &atomic.Bool{}}
	i.plugins = append(i.plugins, view)
	policies.SetExternalKubeInformerFactory(view)
}

// factory is one plugin's view of the server's informer factory. The plugins call ForResource and Start only for parameters.
type factory struct {
	informers.SharedInformerFactory
	watches  *watches
	mutating bool
	// used is true once the plugin has had a policy with parameters.
	used *atomic.Bool
}

func (f factory) ForResource(resource schema.GroupVersionResource) (informers.GenericInformer, error) {
	f.used.Store(true)
	return parameters{factory: f, reference: reference{resource: resource}}, nil
}

// Start does nothing. It would start the server's pending informers, and stop them when the policy is deleted.
func (factory) Start(<-chan struct{}) {}

// parameters is the informer and the lister of one kind of parameter.
type parameters struct {
	factory   factory
	reference reference
}

// alwaysSynced skips the plugins' wait for an informer. Each read waits for its own watch instead.
type alwaysSynced struct{ cache.SharedIndexInformer }

func (alwaysSynced) HasSynced() bool { return true }

func (parameters) Informer() cache.SharedIndexInformer { return alwaysSynced{} }

func (p parameters) Lister() cache.GenericLister { return p }

func (p parameters) ByNamespace(namespace string) cache.GenericNamespaceLister {
	p.reference.namespace = namespace
	return p
}

func (p parameters) List(selector labels.Selector) ([]runtime.Object, error) {
	p.reference.selector = selector.String()
	return p.read()
}

func (p parameters) Get(name string) (runtime.Object, error) {
	p.reference.name = name
	found, err := p.read()
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, apierrors.NewNotFound(p.reference.resource.GroupResource(), name)
	}
	return found[0], nil
}

func (p parameters) read() ([]runtime.Object, error) {
	found, err := p.factory.watches.read(p.reference)
	if err != nil {
		return nil, p.reference.explain(err)
	}
	return found, nil
}

// explain names the resource in the error of a read, which the plugins log. Their refusal adds the policy and the binding.
func (r reference) explain(err error) error {
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsForbidden(refusal) {
		err = fmt.Errorf("%w; the extension API server needs permission to get, list and watch them, "+
			"and its doctor command shows how to grant that. With Pinnace's chart, add {apiGroup: %q, resource: %q, namespace: %q, name: %q} to policyParameters",
			refusal, r.resource.Group, r.resource.Resource, r.namespace, r.name)
	}
	return fmt.Errorf("reading the parameters of a policy from %s: %w", r.resource.GroupResource(), err)
}

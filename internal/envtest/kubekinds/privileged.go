// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/core"
	deploymentstore "k8s.io/kubernetes/pkg/registry/apps/deployment/storage"
	replicasetstore "k8s.io/kubernetes/pkg/registry/apps/replicaset/storage"
	statefulsetstore "k8s.io/kubernetes/pkg/registry/apps/statefulset/storage"
	cronjobstore "k8s.io/kubernetes/pkg/registry/batch/cronjob/storage"
	jobstore "k8s.io/kubernetes/pkg/registry/batch/job/storage"
	podstore "k8s.io/kubernetes/pkg/registry/core/pod/storage"
	podtemplatestore "k8s.io/kubernetes/pkg/registry/core/podtemplate/storage"
	replicationcontrollerstore "k8s.io/kubernetes/pkg/registry/core/replicationcontroller/storage"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// filterPrivileged makes an endpoint that validates pod specs follow the server's --allow-privileged.
func filterPrivileged(endpoint rest.Storage) {
	if store := podSpecStore(endpoint); store != nil {
		filter := privilegedFilter{store.UpdateStrategy.(podSpecStrategy)}
		store.CreateStrategy = filter
		store.UpdateStrategy = filter
	}
}

// podSpecStore returns nil for other endpoints. /scale shares the store of its resource, and /status validates no spec.
func podSpecStore(endpoint rest.Storage) *genericregistry.Store {
	switch e := endpoint.(type) {
	case *podstore.REST:
		return e.Store
	case *podSubresource:
		return &e.store
	case *podtemplatestore.REST:
		return e.Store
	case *replicationcontrollerstore.REST:
		return e.Store
	case *deploymentstore.REST:
		return e.Store
	case *replicasetstore.REST:
		return e.Store
	case *statefulsetstore.REST:
		return e.Store
	case *jobstore.REST:
		return e.Store
	case *cronjobstore.REST:
		return e.Store
	}
	return nil
}

type podSpecStrategy interface {
	rest.RESTCreateUpdateStrategy
	rest.DeclarativeValidationStrategy
}

type privilegedFilter struct{ podSpecStrategy }

func (f privilegedFilter) Validate(ctx context.Context, obj runtime.Object) field.ErrorList {
	return privileged.Filter(ctx, f.podSpecStrategy.Validate(ctx, obj))
}

func (f privilegedFilter) ValidateUpdate(ctx context.Context, obj, old runtime.Object) field.ErrorList {
	// Upstream does not validate the new template of a StatefulSet if it finds an error in the old one.
	if set, ok := old.(*apps.StatefulSet); ok && privileged.Allowed(ctx) {
		set = set.DeepCopy()
		dropPrivileges(&set.Spec.Template.Spec)
		old = set
	}
	return privileged.Filter(ctx, f.podSpecStrategy.ValidateUpdate(ctx, obj, old))
}

// dropPrivileges keeps a valid spec valid, and removes what needs --allow-privileged.
func dropPrivileges(spec *core.PodSpec) {
	if spec.SecurityContext != nil {
		spec.SecurityContext.WindowsOptions = nil
	}
	for container := range podutil.ContainerIter(spec, podutil.AllContainers) {
		if container.SecurityContext != nil {
			container.SecurityContext.Privileged = nil
			container.SecurityContext.WindowsOptions = nil
		}
		for i := range container.VolumeMounts {
			container.VolumeMounts[i].MountPropagation = nil // Bidirectional requires a privileged container
		}
	}
}

// podSubresource updates a pod's spec. It replaces upstream's endpoints, whose strategies cannot be wrapped.
type podSubresource struct{ store genericregistry.Store }

func newPodSubresource(pods *podstore.REST, strategy podSpecStrategy) *podSubresource {
	s := &podSubresource{store: *pods.Store}
	s.store.UpdateStrategy = strategy
	return s
}

func (s *podSubresource) New() runtime.Object { return s.store.New() }

// Destroy leaves the storage to the main endpoint.
func (*podSubresource) Destroy() {}

func (s *podSubresource) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	return s.store.Get(ctx, name, options)
}

// Update never creates a pod, even for server-side apply.
func (s *podSubresource) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo,
	validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc, _ bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return s.store.Update(ctx, name, info, validateCreate, validateUpdate, false, options)
}

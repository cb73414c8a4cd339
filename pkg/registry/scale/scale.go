// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package scale serves the scale subresource, which kubectl scale and the HorizontalPodAutoscaler use. registry-gen generates its
// configuration from +pinnace:scale.
package scale

import (
	"context"
	"fmt"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Config maps the objects of a resource to Scales.
type Config[T strategy.Object] struct {
	// Parent is the resource's store. Its strategy prepares and validates every scaled object.
	Parent rest.Patcher
	// Resource is the parent resource, in its hub version.
	Resource schema.GroupVersionResource
	// ReplicasPaths gives the path of the desired replica count in each API version. An update through the scale subresource
	// drops the managedFields entries of any API version that is not listed.
	ReplicasPaths managedfields.ResourcePathMappings
	// Replicas returns the desired and the observed replica count.
	Replicas func(obj T) (desired, observed int32)
	// SetReplicas sets the desired replica count.
	SetReplicas func(obj T, replicas int32)
	// Selector returns the label selector of the replicas. This field is optional.
	Selector func(obj T) (string, error)
	// CheckReplicas is optional. It replaces the check that the desired replica count is not negative.
	CheckReplicas func(obj T, replicas int32) error
}

// FormatSelector returns a label selector in the syntax of Scale's status.selector.
func FormatSelector(selector *metav1.LabelSelector) (string, error) {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil {
		return "", err
	}
	return parsed.String(), nil
}

// REST serves autoscaling/v1 Scales.
type REST[T strategy.Object] struct{ config Config[T] }

// NewREST returns the REST storage of a resource's scale subresource.
func NewREST[T strategy.Object](config Config[T]) *REST[T] { return &REST[T]{config} }

// New implements rest.Storage.
func (*REST[T]) New() runtime.Object { return &autoscalingv1.Scale{} }

// Destroy implements rest.Storage. The main endpoint closes the shared store.
func (*REST[T]) Destroy() {}

// GroupVersionKind implements rest.GroupVersionKindProvider.
func (*REST[T]) GroupVersionKind(schema.GroupVersion) schema.GroupVersionKind {
	return autoscalingv1.SchemeGroupVersion.WithKind("Scale")
}

// Get implements rest.Getter.
func (r *REST[T]) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	parent, err := r.config.Parent.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	return r.config.scaleOf(parent)
}

// Update implements rest.Updater. It never creates the parent.
func (r *REST[T]) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, admit rest.ValidateObjectUpdateFunc, _ bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	// Convert the parent objects to Scales, because admission plugins expect the kind that the client sent.
	admitScales := func(ctx context.Context, parent, oldParent runtime.Object) error {
		updated, err := r.config.scaleOf(parent)
		if err != nil {
			return err
		}
		old, err := r.config.scaleOf(oldParent)
		if err != nil || admit == nil {
			return err
		}
		return admit(ctx, updated, old)
	}
	parent, _, err := r.config.Parent.Update(ctx, name, parentUpdate[T]{info, r.config}, nil, admitScales, false, options)
	if err != nil {
		return nil, false, err
	}
	updated, err := r.config.scaleOf(parent)
	return updated, false, err
}

func (c Config[T]) scaleOf(obj runtime.Object) (*autoscalingv1.Scale, error) {
	parent := obj.(T)
	scale := &autoscalingv1.Scale{
		Name:              parent.GetName(),
		Namespace:         parent.GetNamespace(),
		UID:               parent.GetUID(),
		ResourceVersion:   parent.GetResourceVersion(),
		CreationTimestamp: parent.GetCreationTimestamp()}
	scale.Spec.Replicas, scale.Status.Replicas = c.Replicas(parent)
	if c.Selector != nil {
		var err error
		if scale.Status.Selector, err = c.Selector(parent); err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("%s %q has an invalid selector: %v", c.Resource.GroupResource(), scale.Name, err))
		}
	}
	return scale, nil
}

// parentUpdate turns an update of a Scale into an update of its parent.
type parentUpdate[T strategy.Object] struct {
	rest.UpdatedObjectInfo
	config Config[T]
}

func (u parentUpdate[T]) UpdatedObject(ctx context.Context, oldParent runtime.Object) (runtime.Object, error) {
	c := u.config
	parent := oldParent.DeepCopyObject().(T)
	old, err := c.scaleOf(parent)
	if err != nil {
		return nil, err
	}
	ownership := managedfields.NewScaleHandler(parent.GetManagedFields(), c.Resource.GroupVersion(), c.ReplicasPaths)
	if old.ManagedFields, err = ownership.ToSubresource(); err != nil {
		return nil, err
	}
	obj, err := u.UpdatedObjectInfo.UpdatedObject(ctx, old)
	if err != nil {
		return nil, err
	}
	updated, ok := obj.(*autoscalingv1.Scale)
	if !ok {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("expected a Scale, got %T", obj))
	}
	if err := c.checkReplicas(parent, updated.Spec.Replicas); err != nil {
		return nil, err
	}
	// Check the UID here, because the store checks it only for a PUT. A patch has no UID precondition.
	if updated.UID != "" && updated.UID != parent.GetUID() {
		return nil, apierrors.NewConflict(c.Resource.GroupResource(), parent.GetName(),
			fmt.Errorf("the request is for UID %s, but the object has UID %s", updated.UID, parent.GetUID()))
	}
	managedFields, err := ownership.ToParent(updated.ManagedFields)
	if err != nil {
		return nil, err
	}
	c.SetReplicas(parent, updated.Spec.Replicas)
	// As for a custom resource, a Scale needs no resourceVersion, because it changes only the replicas.
	if updated.ResourceVersion != "" {
		parent.SetResourceVersion(updated.ResourceVersion)
	}
	parent.SetManagedFields(managedFields)
	return parent, nil
}

func (c Config[T]) checkReplicas(parent T, replicas int32) error {
	if c.CheckReplicas != nil {
		return c.CheckReplicas(parent, replicas)
	}
	if errs := validation.ValidateNonnegativeField(int64(replicas), field.NewPath("spec", "replicas")); len(errs) > 0 {
		return apierrors.NewInvalid(schema.GroupKind{Group: autoscalingv1.GroupName, Kind: "Scale"}, parent.GetName(), errs)
	}
	return nil
}

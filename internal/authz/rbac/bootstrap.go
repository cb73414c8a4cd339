// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"
	_ "embed" // for bootstrap.yaml
	"errors"
	"fmt"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	rbacclient "k8s.io/client-go/kubernetes/typed/rbac/v1"
	"k8s.io/client-go/util/retry"
	"k8s.io/component-helpers/auth/rbac/reconciliation"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"
)

//go:embed bootstrap.yaml
var bootstrap []byte

// Policy holds the bootstrap roles and their bindings.
type Policy struct {
	ClusterRoles        []rbacv1.ClusterRole        `json:"clusterRoles"`
	ClusterRoleBindings []rbacv1.ClusterRoleBinding `json:"clusterRoleBindings"`
}

// NewPolicy returns the roles and bindings in bootstrap.yaml. It adds the labels and annotations that kube-apiserver puts on its
// bootstrap roles.
func NewPolicy() (*Policy, error) {
	policy := &Policy{}
	if err := yaml.UnmarshalStrict(bootstrap, policy); err != nil {
		return nil, fmt.Errorf("bootstrap.yaml: %w", err)
	}
	for i := range policy.ClusterRoles {
		setBootstrapMetadata(&policy.ClusterRoles[i].Labels, &policy.ClusterRoles[i].Annotations)
	}
	for i := range policy.ClusterRoleBindings {
		binding := &policy.ClusterRoleBindings[i]
		setBootstrapMetadata(&binding.Labels, &binding.Annotations)
		binding.RoleRef = rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: binding.Name}
		for j := range binding.Subjects {
			binding.Subjects[j].APIGroup = rbacv1.GroupName
		}
	}
	return policy, nil
}

func setBootstrapMetadata(labels, annotations *map[string]string) {
	if *labels == nil {
		*labels = map[string]string{}
	}
	(*labels)["kubernetes.io/bootstrapping"] = "rbac-defaults"
	*annotations = map[string]string{rbacv1.AutoUpdateAnnotationKey: "true"}
}

const (
	initialRetryDelay = 200 * time.Millisecond
	maxRetryDelay     = 10 * time.Second
)

// Reconcile creates missing bootstrap roles and bindings, and restores removed rules and subjects. It keeps additions, and skips
// objects annotated with rbac.authorization.kubernetes.io/autoupdate=false. It retries until it succeeds or ctx is canceled.
func (p *Policy) Reconcile(ctx context.Context, client rbacclient.RbacV1Interface) {
	delays := wait.Backoff{Duration: initialRetryDelay, Factor: 2, Steps: 10, Cap: maxRetryDelay}
	// The only possible error is the cancellation of ctx.
	_ = delays.DelayFunc().Until(ctx, true, false, func(ctx context.Context) (bool, error) {
		err := p.reconcile(ctx, client)
		if err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to reconcile bootstrap roles; retrying")
		}
		return err == nil, nil
	})
}

// reconcile writes all objects concurrently, because each write waits for an fsync.
func (p *Policy) reconcile(ctx context.Context, client rbacclient.RbacV1Interface) error {
	errs := make(chan error, len(p.ClusterRoles)+len(p.ClusterRoleBindings))
	for i := range p.ClusterRoles {
		go func() { errs <- reconcileRole(ctx, client, p.ClusterRoles[i].DeepCopy()) }()
	}
	for i := range p.ClusterRoleBindings {
		go func() { errs <- reconcileBinding(ctx, client, p.ClusterRoleBindings[i].DeepCopy()) }()
	}
	var all []error
	for range cap(errs) {
		all = append(all, <-errs)
	}
	return errors.Join(all...)
}

func reconcileRole(ctx context.Context, client rbacclient.RbacV1Interface, role *rbacv1.ClusterRole) error {
	return retryOnConflict(func() error {
		result, err := (&reconciliation.ReconcileRoleOptions{
			Role:    reconciliation.ClusterRoleRuleOwner{ClusterRole: role},
			Client:  reconciliation.ClusterRoleModifier{Client: client.ClusterRoles()},
			Confirm: true,
		}).Run()
		if err == nil {
			report(ctx, "ClusterRole", role.Name, result.Operation, result.Protected)
		}
		return err
	})
}

func reconcileBinding(ctx context.Context, client rbacclient.RbacV1Interface, binding *rbacv1.ClusterRoleBinding) error {
	return retryOnConflict(func() error {
		result, err := (&reconciliation.ReconcileRoleBindingOptions{
			RoleBinding: reconciliation.ClusterRoleBindingAdapter{ClusterRoleBinding: binding},
			Client:      reconciliation.ClusterRoleBindingClientAdapter{Client: client.ClusterRoleBindings()},
			Confirm:     true,
		}).Run()
		if err == nil {
			report(ctx, "ClusterRoleBinding", binding.Name, result.Operation, result.Protected)
		}
		return err
	})
}

// retryOnConflict retries if another replica wrote the same object concurrently.
func retryOnConflict(try func() error) error {
	return retry.OnError(retry.DefaultBackoff, func(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }, try)
}

func report(ctx context.Context, kind, name string, done reconciliation.ReconcileOperation, protected bool) {
	logger := klog.FromContext(ctx).WithValues("kind", kind, "name", name)
	switch {
	case done == reconciliation.ReconcileNone:
	case protected:
		logger.Info("Skipped reconciling bootstrap RBAC object because auto-update is disabled", "annotation", rbacv1.AutoUpdateAnnotationKey)
	default:
		logger.V(2).Info("Reconciled bootstrap RBAC object", "operation", done)
	}
}

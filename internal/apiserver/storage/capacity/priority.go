// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/serveruser"
	"github.com/pinnace-io/pinnace/internal/process/heapsize"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// priority ranks requests when space is low. The lowest priority is rejected first. Users who can only edit objects never get the
// highest priority (essential), so they cannot use up the space that is reserved for it.
type priority int

const (
	// The ordinary priority is for writes that add data.
	ordinary priority = iota
	// The maintenance priority is for reads, and for writes that are part of deletion or leader election.
	maintenance
	// The essential priority is for writes that end access, rotate CAs or keep the server running.
	essential
	numPriorities
)

// maxLeaseBytes is the maximum size of a Lease that gets maintenance priority. Leader election needs much less.
const maxLeaseBytes = 4 << 10

// priorityOf returns the priority of a request that writes obj. For a create, the old argument is nil.
func priorityOf(ctx context.Context, obj, old runtime.Object) priority {
	var verb, subresource string
	if info, ok := request.RequestInfoFrom(ctx); ok {
		verb, subresource = info.Verb, info.Subresource
	}
	switch o := obj.(type) {
	case *pkiv1alpha1.CertificateAuthority:
		return essential
	case *pkiv1alpha1.ACMEAccount:
		if before, ok := old.(*pkiv1alpha1.ACMEAccount); ok && onlyDeactivates(o, before) {
			return essential
		}
	case *pkiv1alpha1.CertificateRevocation:
		if old == nil {
			return essential
		}
	case *pkiv1alpha1.IssuedCertificate:
		if subresource == "status" {
			return essential
		}
	case *coordinationv1.Lease, *certificatesv1.ClusterTrustBundle, *corev1.Namespace,
		*rbacv1.ClusterRole, *rbacv1.ClusterRoleBinding, *rbacv1.Role, *rbacv1.RoleBinding:
		if serveruser.In(ctx) {
			return essential
		}
	}
	if old == nil {
		return ordinary
	}
	_, isLease := obj.(*coordinationv1.Lease)
	old = old.DeepCopyObject()
	if object, ok := old.(metav1.Object); ok { // ignore the resource version, which the storage has cleared in obj
		object.SetResourceVersion("")
	}
	size, oldSize := heapsize.Of(obj), heapsize.Of(old)
	// Give cleanup a higher priority than ordinary writes. Cleanup includes updates that shrink an object (removing a finalizer
	// or an owner), and updates by the server that keep its size (clearing blockOwnerDeletion).
	deletes := verb == "delete" || verb == "deletecollection"
	serverKeepsSize := size == oldSize && serveruser.In(ctx)
	smallLease := isLease && size <= maxLeaseBytes
	if deletes || size < oldSize || serverKeepsSize || smallLease {
		return maintenance
	}
	if deletesDefinition(ctx, obj) {
		return maintenance
	}
	return ordinary
}

// deletesDefinition reports whether an update comes from the controller that deletes a CustomResourceDefinition. That controller
// reports its progress in the status, and calls the storage of the custom resources without a user.
func deletesDefinition(ctx context.Context, obj runtime.Object) bool {
	if object, ok := obj.(metav1.Object); !ok || object.GetDeletionTimestamp() == nil {
		return false
	}
	_, isDefinition := obj.(*apiextensions.CustomResourceDefinition)
	_, isCustom := obj.(runtime.Unstructured)
	_, hasUser := request.UserFrom(ctx)
	reportsProgress := isDefinition && serveruser.In(ctx)
	deletesObject := isCustom && !hasUser
	return reportsProgress || deletesObject
}

// onlyDeactivates allows some growth for the entry in managedFields. An account can be deactivated only once.
func onlyDeactivates(account, old *pkiv1alpha1.ACMEAccount) bool {
	const maxGrowth = 4 << 10
	return account.Spec.Deactivated && !old.Spec.Deactivated && heapsize.Of(account) <= heapsize.Of(old)+maxGrowth
}

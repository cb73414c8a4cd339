// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/internal/memory"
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

// priorityOf returns the priority of a request that writes obj. For a create, the old argument is nil.
func priorityOf(ctx context.Context, obj, old runtime.Object) priority {
	var verb, subresource string
	if info, ok := request.RequestInfoFrom(ctx); ok {
		verb, subresource = info.Verb, info.Subresource
	}
	traits := storagetraits.Of(obj)
	selects := func(rule func(storagetraits.Write) bool) bool {
		return rule != nil && rule(storagetraits.Write{Object: obj, Old: old, Subresource: subresource, ByServer: requestctx.HasServerUser(ctx)})
	}
	if selects(traits.Essential) {
		return essential
	}
	if old == nil {
		return ordinary
	}
	if selects(traits.Maintenance) || deletesCustomResource(ctx, obj) {
		return maintenance
	}
	old = old.DeepCopyObject()
	if object, ok := old.(metav1.Object); ok { // ignore the resource version, which the storage has cleared in obj
		object.SetResourceVersion("")
	}
	size, oldSize := memory.SizeOf(obj), memory.SizeOf(old)
	// Give cleanup a higher priority than ordinary writes. Cleanup includes updates that shrink an object (removing a finalizer
	// or an owner), and updates by the server that keep its size (clearing blockOwnerDeletion).
	deletes := verb == "delete" || verb == "deletecollection"
	serverKeepsSize := size == oldSize && requestctx.HasServerUser(ctx)
	if deletes || size < oldSize || serverKeepsSize {
		return maintenance
	}
	return ordinary
}

// deletesCustomResource reports whether an update comes from the controller that deletes the objects of a deleted definition. That
// controller calls their storage without a user.
func deletesCustomResource(ctx context.Context, obj runtime.Object) bool {
	if object, ok := obj.(metav1.Object); !ok || object.GetDeletionTimestamp() == nil {
		return false
	}
	_, isCustom := obj.(runtime.Unstructured)
	_, hasUser := request.UserFrom(ctx)
	return isCustom && !hasUser
}

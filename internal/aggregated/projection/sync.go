// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// replacementPeriod is how long a name conflict of a new source does not count as stalled. When the apiVersion in a manifest
// changes, deployment tools create the source first, and then delete the native DaemonSet that it replaces.
const replacementPeriod = 10 * time.Second

func (c *controller) sync(ctx context.Context, name cache.ObjectName) error {
	source, err := c.sources.get(ctx, name)
	switch {
	case err != nil:
		return err
	case source == nil:
		c.confirmedCopies.Delete(name)
		return c.reportMissingSource(ctx, name)
	case !c.namespaces.Has(name.Namespace):
		return syncDisabled(ctx, c.sources, source)
	case source.DeletionTimestamp != nil:
		c.confirmedCopies.Delete(name)
		return c.finalize(ctx, source)
	}

	r, valid := c.key.verify(source)
	if !valid {
		c.confirmedCopies.Delete(name)
		return c.report(ctx, source, source.DeepCopy(), c.notAuthorized(source))
	}
	native, nativeErr := c.getNative(ctx, name.Namespace, name.Name)
	// Pinnace loses its RoleBinding along with a namespace, so Forbidden can mean that there is no copy.
	if nativeErr != nil && !apierrors.IsForbidden(nativeErr) {
		return c.reportFailure(ctx, source, source.DeepCopy(), nativeErr)
	}
	// If the recorded copy exists, so does the recorded namespace.
	if native == nil || native.UID != r.CopyUID || r.Namespace == "" {
		namespace, err := c.getNamespace(ctx, name.Namespace)
		if err != nil {
			return c.reportFailure(ctx, source, source.DeepCopy(), err)
		}
		if native == nil && c.key.outlivedNamespace(source, r, namespace) {
			c.confirmedCopies.Delete(name)
			return c.report(ctx, source, source.DeepCopy(), c.leftover(source))
		}
		r.Namespace = c.key.namespaceID(namespace)
	}
	if nativeErr != nil {
		return c.reportFailure(ctx, source, source.DeepCopy(), nativeErr)
	}
	if native != nil && r.owns(source, native) {
		c.confirmedCopies.Store(name, r.CopyUID)
	}
	if native != nil && native.DeletionTimestamp != nil {
		return c.report(ctx, source, source.DeepCopy(), copyFailed(errors.New("the native DaemonSet is being deleted")))
	}
	if o, blocked := c.checkOwnership(source, native, r); blocked {
		c.confirmedCopies.Delete(name)
		if left := time.Until(source.CreationTimestamp.Add(replacementPeriod)); left > 0 && o.reason == reasonNameConflict {
			o.stalled = false
			c.queue.AddAfter(name, left)
		}
		return c.report(ctx, source, source.DeepCopy(), o)
	}
	return c.project(ctx, source, native, r)
}

// checkOwnership decides whether the controller may write the native copy. The native argument is nil if no copy exists.
func (c *controller) checkOwnership(source, native *appsv1.DaemonSet, r record) (o outcome, blocked bool) {
	switch {
	case native == nil:
		if uid, _ := c.confirmedCopies.Load(cache.MetaObjectToName(source)); r.CopyUID == "" || uid == r.CopyUID {
			return outcome{}, false
		}
		return c.needsAdoption(source, reasonCopyMissing,
			"The native DaemonSet was deleted while Pinnace was not managing it, or this DaemonSet was restored from a backup. To recreate it, run"), true
	case r.owns(source, native), r.Adopting && r.matchesCopy(native), c.key.isRestoredCopy(native, r):
		return outcome{}, false
	case native.Labels[sourceUIDLabel] == string(source.UID) && native.Annotations[revisionAnnotation] != "":
		return c.needsAdoption(source, reasonSourceOutdated,
			"The native DaemonSet was written from another version of this DaemonSet, as after a restore from a backup. Bring this one up to date, then run"), true
	default:
		return c.needsAdoption(source, reasonNameConflict,
			"A native DaemonSet of this name exists and does not belong to this DaemonSet. To overwrite it, run"), true
	}
}

// project updates or creates the native copy, and mirrors its status to the source. The native argument is nil if no copy exists.
func (c *controller) project(ctx context.Context, source, native *appsv1.DaemonSet, r record) error {
	revision, err := c.key.copyRevision(source, r)
	if err != nil {
		return err
	}
	template, err := c.key.templateID(source)
	if err != nil {
		return err
	}
	owned := native != nil && r.owns(source, native)
	if owned && c.key.isOnlyRestarted(source, native, r) {
		r.CopyGeneration = native.Generation
	}
	applied := r.Applied == revision && r.Pending == ""
	// Compare revisions and generations instead of specs. Host cluster defaults and webhooks can make the specs of the source and
	// the copy differ permanently.
	if !owned || !applied || !r.matchesCopy(native) || len(native.OwnerReferences) > 0 {
		// Record a new revision as pending before writing the native copy. This is not needed when only reverting a manual edit.
		if !applied {
			if owned {
				r.Applied = native.Annotations[revisionAnnotation]
			}
			r.Pending = revision
			if err := c.storeRecord(ctx, source, r); err != nil {
				return err
			}
		}
		next := desiredCopy(source, native, r, c.sources.qualifiedName(source.Name), revision)
		// A revert leaves a claim, because its tool may be about to delete the source.
		if !owned || !applied {
			removeClaims(next)
		}
		if native != nil {
			keepRestart(next, source, native, r.sameTemplate(source, native, template))
		}
		if owned {
			keepHostChanges(next, source, native, r, template)
		}
		written, err := c.writeNative(ctx, next)
		if err != nil {
			desired := source.DeepCopy()
			if owned {
				mirrorStatus(desired, native, false)
			}
			return c.reportFailure(ctx, source, desired, err)
		}
		if applied && (native == nil || written.Generation != native.Generation) {
			c.warn(appsv1.SchemeGroupVersion, written, reasonReverted,
				fmt.Sprintf("Reverted a direct change to this DaemonSet, or its deletion. Change or delete %s instead.", c.sources.qualifiedName(source.Name)))
		}
		native = written
	}

	copySpec, err := c.key.copySpecID(source, native)
	if err != nil {
		return err
	}
	desired := source.DeepCopy()
	mirrorStatus(desired, native, true)
	r = record{
		Applied: revision, CopyUID: native.UID, CopyGeneration: native.Generation, SourceGeneration: source.Generation, Template: template,
		CopySpec: copySpec, Restored: r.Restored, Namespace: r.Namespace, Annotations: r.Annotations,
	}
	if err := c.key.sign(desired, r); err != nil {
		return err
	}
	if err := c.report(ctx, source, desired, c.synced(source, native, r)); err != nil {
		return err
	}
	c.confirmedCopies.Store(cache.MetaObjectToName(source), native.UID)
	return nil
}

func (c *controller) storeRecord(ctx context.Context, source *appsv1.DaemonSet, r record) error {
	desired := source.DeepCopy()
	if err := c.key.sign(desired, r); err != nil {
		return err
	}
	return c.sources.update(ctx, source, desired)
}

func (p *Projector) getNative(ctx context.Context, namespace, name string) (*appsv1.DaemonSet, error) {
	native, err := p.host.AppsV1().DaemonSets(namespace).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return native, nil
}

// writeNative creates or updates a native DaemonSet. It uses strict validation, so an older host cluster rejects unknown fields.
func (p *Projector) writeNative(ctx context.Context, native *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	client := p.host.AppsV1().DaemonSets(native.Namespace)
	if native.UID == "" {
		return client.Create(ctx, native, metav1.CreateOptions{FieldManager: Name, FieldValidation: metav1.FieldValidationStrict})
	}
	return client.Update(ctx, native, metav1.UpdateOptions{FieldManager: Name, FieldValidation: metav1.FieldValidationStrict})
}

// report sets the conditions from o and writes the desired object. It emits an Event if o is a new problem.
func (c *controller) report(ctx context.Context, source, desired *appsv1.DaemonSet, o outcome) error {
	changed := setOutcome(desired, o)
	if o.stalled {
		clearObservedGeneration(desired)
	}
	if err := c.sources.update(ctx, source, desired); err != nil {
		return err
	}
	if changed && o.reason != reasonSynced {
		c.warn(c.sources.resource.GroupVersion(), source, o.reason, o.message)
	}
	return nil
}

// reportFailure records an error from the host cluster in the Projected condition, and returns it so that the sync is retried.
func (c *controller) reportFailure(ctx context.Context, source, desired *appsv1.DaemonSet, err error) error {
	if isRace(err) {
		return err
	}
	return errors.Join(err, c.report(ctx, source, desired, copyFailed(err)))
}

// reportMissingSource emits an Event for a native copy whose source DaemonSet does not exist. The copy is never deleted, because
// Pinnace's etcd may have been emptied or restored from a backup.
func (c *controller) reportMissingSource(ctx context.Context, name cache.ObjectName) error {
	if !c.namespaces.Has(name.Namespace) {
		return nil
	}
	native, err := c.getNative(ctx, name.Namespace, name.Name)
	if apierrors.IsForbidden(err) {
		return nil // the RoleBinding was deleted, usually with its namespace
	}
	if err == nil && native != nil && native.DeletionTimestamp == nil && native.Labels[sourceUIDLabel] != "" {
		c.warn(appsv1.SchemeGroupVersion, native, reasonSourceMissing,
			fmt.Sprintf("%s does not exist. This DaemonSet keeps running until it is deleted or adopted.", c.sources.qualifiedName(name.Name)))
	}
	return err
}

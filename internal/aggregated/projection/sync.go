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
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/daemonsetcopy"
)

// conflictPeriod is how long conflicts count as routine. Behind a slow webhook, the status writes of a rollout can cause them without end.
const conflictPeriod = 8 * time.Second

func (c *controller) sync(ctx context.Context, name cache.ObjectName) error {
	stored, _ := c.lastSyncs.Load(name)
	last, _ := stored.(versions)
	if !c.watched.hasNews(name, last) {
		return nil
	}
	// If an informer removes this placeholder during the sync, the next one is not skipped.
	c.lastSyncs.Store(name, versions{})
	defer c.lastSyncs.CompareAndDelete(name, versions{})
	source, err := c.sources.get(ctx, name)
	switch {
	case err != nil:
		return err
	case source == nil:
		c.forgetCopy(name)
		return c.reportMissingSource(ctx, name)
	case source.DeletionTimestamp != nil:
		c.forgetCopy(name)
		return c.finalize(ctx, source, last)
	}

	r, valid := c.key.verify(source)
	if !valid {
		c.forgetCopy(name)
		return c.report(ctx, source, source.DeepCopy(), c.notAuthorized(source))
	}
	r = c.latestRecord(name, r)
	confirmed, _ := c.confirmedCopies.Load(name)
	planned, err := c.planCopy(ctx, source, r, confirmed == r.CopyUID, c.copyReader(source, r, last))
	if err != nil {
		return c.reportFailure(ctx, source, source.DeepCopy(), err)
	}
	if planned.owned {
		c.confirmedCopies.Store(name, r.CopyUID)
	}
	o := planned.problem
	if o == nil {
		return c.project(ctx, source, planned)
	}
	if o.stalled {
		c.forgetCopy(name)
	}
	return c.report(ctx, source, source.DeepCopy(), *o)
}

// project carries out a plan, and mirrors the copy's status to the source.
func (c *controller) project(ctx context.Context, source *appsv1.DaemonSet, planned plan) error {
	native, r, revision, template := planned.native, planned.record, planned.revision, planned.template
	if planned.next != nil {
		// A new revision must be recorded as pending before it reaches the copy. Usually, the request has done that.
		if !planned.applied {
			if planned.owned {
				r.Applied = native.Annotations[revisionAnnotation]
			}
			r.Pending = revision
			if err := c.storeRecord(ctx, source, r); err != nil {
				return err
			}
		}
		written, err := c.writeNative(ctx, planned.next, Name)
		if err != nil {
			desired := source.DeepCopy()
			if planned.owned {
				mirrorStatus(desired, native, false)
			}
			if !planned.owned || r.Template != template || !r.matchesCopy(native) {
				desired.Status.UpdatedNumberScheduled = 0
			}
			return c.reportFailure(ctx, source, desired, err)
		}
		if planned.applied && (native == nil || written.Generation != native.Generation) {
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
		CopySpec: copySpec, Restored: r.Restored, Namespace: r.Namespace, Annotations: r.Annotations, Mutated: r.Mutated,
	}
	if err := c.key.sign(desired, r); err != nil {
		return err
	}
	name := cache.MetaObjectToName(source)
	c.confirmedCopies.Store(name, native.UID)
	if err := c.report(ctx, source, desired, c.synced(source, native, r)); err != nil {
		stored, _ := c.key.verify(source)
		c.unstoredRecords.Store(name, recordUpdate{stored: stored, next: r})
		return err
	}
	c.unstoredRecords.Delete(name)
	c.lastSyncs.CompareAndSwap(name, versions{}, versions{source: source.ResourceVersion, native: native.ResourceVersion})
	return nil
}

func (c *controller) storeRecord(ctx context.Context, source *appsv1.DaemonSet, r record) error {
	desired := source.DeepCopy()
	if err := c.key.sign(desired, r); err != nil {
		return err
	}
	return c.sources.update(ctx, source, desired)
}

// report sets the conditions from o and writes the desired object. It emits an Event if o is a new problem.
func (c *controller) report(ctx context.Context, source, desired *appsv1.DaemonSet, o outcome) error {
	c.problems.set(cache.MetaObjectToName(source), o.reason)
	changed := setOutcome(desired, o)
	if o.stalled {
		clearProgress(desired)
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
	name := cache.MetaObjectToName(source)
	last, failing := c.lastFailure(name)
	if !failing {
		last.since = time.Now()
	}
	c.failures.Store(name, last)
	if isRace(err) {
		if time.Since(last.since) < conflictPeriod {
			return err
		}
		err = fmt.Errorf("the native DaemonSet changes faster than the cluster admits a write to it: %w", err)
	}
	reportErr := c.report(ctx, source, desired, copyFailed(err))
	last.version = source.ResourceVersion
	c.failures.Store(name, last)
	return errors.Join(err, reportErr)
}

// reportMissingSource emits an Event for a native copy whose source DaemonSet does not exist. The copy is never deleted, because
// Pinnace's etcd may have been emptied or restored from a backup.
func (c *controller) reportMissingSource(ctx context.Context, name cache.ObjectName) error {
	read := c.getNative
	if native, listed := c.watched.native(name); native == nil && listed {
		read = assumeMissing // a copy that the informer has yet to see causes another sync
	}
	native, err := read(ctx, name.Namespace, name.Name)
	// Forbidden means that the RoleBinding was deleted, usually with its namespace.
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	if native == nil || native.DeletionTimestamp != nil || !daemonsetcopy.Is(native) {
		c.problems.set(name, reasonSynced)
		return nil
	}
	c.problems.set(name, reasonSourceMissing)
	c.warn(appsv1.SchemeGroupVersion, native, reasonSourceMissing,
		fmt.Sprintf("%s does not exist. This DaemonSet keeps running until it is adopted, or deleted after its label %s is removed.",
			c.sources.qualifiedName(name.Name), sourceUIDLabel))
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/tools/cache"
)

// writeRequest is a creation or an update of a source.
type writeRequest struct {
	admission.Attributes
	// source is as storage will make it, and record is its record. old is empty on creation.
	source, old      *appsv1.DaemonSet
	record           record
	signed, adopting bool
	// restoring is true if a backup tool creates the source, which must work in any order. Anyone can claim that.
	restoring bool
	// changed is true if the request gives the copy new content.
	changed bool
}

// write validates a creation, for which old is empty, or an update. It modifies source.
func (c clusterAdmission) write(ctx context.Context, a admission.Attributes, source, old *appsv1.DaemonSet) error {
	w := writeRequest{
		Attributes: a, source: source, old: old, adopting: requestsAdoption(source, old),
		restoring: old.UID == "" && metav1.HasAnnotation(source.ObjectMeta, recordAnnotation),
	}
	if err := (signingStorage{Projector: c.Projector}).prepareWrite(ctx, source, old); err != nil {
		return err
	}
	w.record, w.signed = c.key.verify(source)
	oldRecord, _ := c.key.verify(old)
	revision, err := c.key.copyRevision(source, w.record)
	oldRevision, oldErr := c.key.copyRevision(old, oldRecord)
	if err := cmp.Or(err, oldErr); err != nil {
		return err
	}
	w.changed = revision != oldRevision || w.adopting
	key := decisionKey{name: source.Name, adopting: w.adopting}
	key.content, err = c.key.contentID(source)
	key.oldContent, oldErr = c.key.contentID(old)
	if err := cmp.Or(err, oldErr); err != nil {
		return err
	}
	return cachedDecision(ctx, key, func() error { return c.tryWrite(ctx, w) })
}

// hasSameContent compares what the copy gets from a source.
func hasSameContent(source, old *appsv1.DaemonSet) bool {
	return source.Generation == old.Generation && !requestsAdoption(source, old) && maps.Equal(source.Labels, old.Labels) &&
		maps.Equal(inherited(source.Annotations), inherited(old.Annotations))
}

// tryWrite follows the controller's plan as a dry run.
func (c clusterAdmission) tryWrite(ctx context.Context, w writeRequest) error {
	if w.old.UID == "" && w.signed && !w.adopting && !w.restoring {
		if decided, err := c.tryCreation(ctx, w); decided {
			return err
		}
	}
	c.awaitCopy(ctx, w.old)
	planned, err := c.planRequest(ctx, w)
	if apierrors.IsForbidden(err) && (w.restoring || !w.changed) { // Pinnace has no RoleBinding yet
		warnNotProjected(ctx, copyFailed(err).message)
		return c.validateWrite(ctx, w, nil, plan{})
	}
	if err != nil {
		return err
	}
	if planned.problem != nil {
		return c.tryBlockedWrite(ctx, w, planned)
	}
	takesOver := w.old.UID == "" && planned.native != nil && w.adopting
	if takesOver && helmWouldDelete(w.source, planned.native) {
		return c.nameTaken(w, planned.native)
	}
	result, err := c.dryRunWrite(ctx, cmp.Or(planned.next, planned.native))
	if err := c.afterDryRun(ctx, w, result, planned, err); err != nil {
		return err
	}
	if takesOver {
		requestStateFrom(ctx).awaited.Store(w.source.Name, true)
	}
	return nil
}

// tryCreation reads the native DaemonSet only if the dry run fails, because that also fails if the name is taken.
func (c clusterAdmission) tryCreation(ctx context.Context, w writeRequest) (decided bool, _ error) {
	planned, err := c.planCopy(ctx, w.source, w.record, true, assumeMissing)
	if err != nil || planned.problem != nil {
		return false, nil
	}
	result, hostErr := c.dryRunWrite(ctx, planned.next)
	if hostErr != nil {
		if native, err := c.getNative(ctx, w.source.Namespace, w.source.Name); native != nil || apierrors.IsForbidden(err) {
			return false, nil
		}
	}
	return true, c.afterDryRun(ctx, w, result, planned, hostErr)
}

// planRequest returns the plan that the controller will have once the request is stored.
func (c clusterAdmission) planRequest(ctx context.Context, w writeRequest) (plan, error) {
	if !w.signed {
		native, err := c.getNative(ctx, w.source.Namespace, w.source.Name)
		return plan{native: native, problem: new(c.notAuthorized(w.source))}, err
	}
	projected := cmp.Or(findCondition(&w.old.Status, conditionProjected), &appsv1.DaemonSetCondition{})
	mayRecreate := projected.Reason != reasonCopyMissing
	planned, err := c.planCopy(ctx, w.source, w.record, mayRecreate, c.getNative)
	if err == nil && planned.problem != nil && planned.problem.reason == reasonSourceOutdated {
		return c.planCopy(ctx, w.source, c.refreshed(ctx, w.source, w.record), mayRecreate, c.getNative)
	}
	return planned, err
}

// tryBlockedWrite validates content that reaches the copy only once a problem has ended, perhaps without another request.
func (c clusterAdmission) tryBlockedWrite(ctx context.Context, w writeRequest, planned plan) error {
	creating := w.old.UID == "" && !w.restoring
	switch {
	case creating && planned.native != nil:
		// If the source exists, storage fails a creation with the usual error, and retries an apply as an update.
		existing, err := c.sources.get(ctx, cache.MetaObjectToName(w.source))
		if err != nil {
			return err
		}
		if existing == nil {
			return c.nameTaken(w, planned.native)
		}
	case planned.problem.stalled && w.old.UID != "" && !w.adopting && !hasSameContent(w.source, w.old):
		return c.forbidden(w.source, fmt.Sprintf("the change would not reach its pods, because it reports %s. "+
			"To make the change and adopt in one request, run: %s", planned.problem.reason,
			applyAndAdoptCommand(w.source, planned.problem.reason == reasonOutlivedNamespace)))
	default:
		warnNotProjected(ctx, planned.problem.message)
	}
	if !w.changed {
		return c.validateWrite(ctx, w, nil, plan{})
	}
	// An update, unlike a creation, needs no quota.
	next := c.asCopy(w.source, nil)
	if !creating && planned.native != nil && apiequality.Semantic.DeepEqual(next.Spec.Selector, planned.native.Spec.Selector) {
		next = c.asCopy(w.source, planned.native)
	}
	result, err := c.dryRunWrite(ctx, next)
	if planned.native != nil && isRace(err) {
		err = nil // the host finds that a name is taken only after its admission
	}
	return c.afterDryRun(ctx, w, result, plan{}, err)
}

// afterDryRun completes the validation. As in the cluster, no validating rule gets an invalid object.
func (c clusterAdmission) afterDryRun(ctx context.Context, w writeRequest, result *appsv1.DaemonSet, planned plan, hostErr error) error {
	if result != nil && w.changed {
		hostErr = c.checkHostMutation(ctx, w.Attributes, result)
	}
	if hostErr != nil && (!isDenial(hostErr) || invalidFields(hostErr) != nil) {
		return hostErr
	}
	err := preferAuthorDenial(c.validateWrite(ctx, w, result, planned), hostErr)
	if err == nil && planned.next != nil && !planned.applied {
		requestStateFrom(ctx).accepted.Store(planned.revision, true)
	}
	return err
}

// dryRunWrite returns what the host would store, or nil if it fails.
func (c clusterAdmission) dryRunWrite(ctx context.Context, next *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	next = next.DeepCopy()
	next.ResourceVersion = "" // a change of the status must not hide the decision
	next.ManagedFields = nil  // as in desiredCopy
	result, err := c.writeNative(ctx, next, Name)
	if err != nil {
		return nil, explainRepeat(err, requestStateFrom(ctx).mutation.Load())
	}
	return result, nil
}

// validateWrite passes the author's request to the validating rules. result is that of the host's dry run, or nil.
// An adoption or a restore must also pass as what it does in the cluster: the update of another DaemonSet, or a creation.
func (c clusterAdmission) validateWrite(ctx context.Context, w writeRequest, result *appsv1.DaemonSet, planned plan) error {
	object := asRunning(w.GetObject().(*appsv1.DaemonSet), result)
	var old *appsv1.DaemonSet
	switch {
	case planned.owned && result != nil:
		old = c.storedAsRunning(w.old, planned.native)
	case w.old.UID != "":
		old = asNative(w.old)
	}
	if err := c.author.Validate(ctx, w.Attributes, object, old); err != nil {
		return err
	}
	overwrites := planned.native != nil && !planned.owned
	creates := planned.native == nil && w.adopting && old != nil
	if overwrites || creates {
		return c.author.Validate(ctx, w.Attributes, object, asNative(planned.native))
	}
	return nil
}

// nameTaken refuses a creation. A deployment tool would otherwise delete the native DaemonSet next, and stop all its pods.
func (c clusterAdmission) nameTaken(w writeRequest, native *appsv1.DaemonSet) error {
	var steps []string
	if helmWouldDelete(w.source, native) {
		steps = append(steps, fmt.Sprintf(`run "kubectl annotate -n %s ds/%s %s=keep"`, native.Namespace, native.Name, helmResourcePolicy))
	}
	if !w.adopting {
		steps = append(steps, fmt.Sprintf(`give this DaemonSet the annotation %s: "true"`, adoptAnnotation))
	}
	message := fmt.Sprintf("the native DaemonSet %q already exists. To take it over with its pods, %s, and try again; "+
		"see docs/operations/daemonsets.md#move-an-installed-release", native.Name, strings.Join(steps, ", "))
	if native.DeletionTimestamp != nil {
		message = fmt.Sprintf("object is being deleted: the native DaemonSet %q already exists", native.Name)
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusConflict, Reason: metav1.StatusReasonAlreadyExists, Message: message,
	}}
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// plan is what must happen to the copy of a source. The controller carries it out, and a request tries it in advance.
type plan struct {
	// problem, if set, is why the copy must not be written.
	problem *outcome
	// native is the DaemonSet that exists, and next the one to write. Either can be nil.
	native, next *appsv1.DaemonSet
	// record is the source's, with what has been learned from the host.
	record record
	// revision and template identify the source's content.
	revision, template string
	// owned is true if native is the source's copy, and applied if the revision has been written before.
	owned, applied bool
}

// planCopy reads from the host, and writes nothing. mayRecreate is true if a missing copy was deleted under Pinnace's watch.
func (p *Projector) planCopy(ctx context.Context, source *appsv1.DaemonSet, r record, mayRecreate bool, read nativeReader) (plan, error) {
	native, nativeErr := read(ctx, source.Namespace, source.Name)
	// Pinnace loses its RoleBinding along with a namespace, so Forbidden can mean that there is no copy.
	if nativeErr != nil && !apierrors.IsForbidden(nativeErr) {
		return plan{}, nativeErr
	}
	// If the recorded copy exists, so does the recorded namespace.
	if native == nil || native.UID != r.CopyUID || r.Namespace == "" {
		namespace, err := p.getNamespace(ctx, source.Namespace)
		if err != nil {
			return plan{}, err
		}
		if native == nil && p.key.outlivedNamespace(source, r, namespace) {
			return plan{problem: new(p.leftover(source))}, nil
		}
		r.Namespace = p.key.namespaceID(namespace)
	}
	if nativeErr != nil {
		return plan{}, nativeErr
	}
	planned := plan{native: native, record: r, owned: native != nil && r.owns(source, native)}
	if native != nil && native.DeletionTimestamp != nil {
		planned.problem = new(copyFailed(errors.New("the native DaemonSet is being deleted")))
		return planned, nil
	}
	if o, blocked := p.checkOwnership(source, native, r, mayRecreate); blocked {
		planned.problem = &o
		return planned, nil
	}
	return p.planWrite(source, planned)
}

// checkOwnership decides whether the controller may write the native copy. The native argument is nil if no copy exists.
func (p *Projector) checkOwnership(source, native *appsv1.DaemonSet, r record, mayRecreate bool) (o outcome, blocked bool) {
	switch {
	case native == nil:
		if r.CopyUID == "" || mayRecreate {
			return outcome{}, false
		}
		return p.needsAdoption(source, reasonCopyMissing,
			"The native DaemonSet was deleted while Pinnace was not managing it, or this DaemonSet was restored from a backup. To recreate it, run"), true
	case r.owns(source, native), r.Adopting && r.matchesCopy(native), p.key.isRestoredCopy(native, r):
		return outcome{}, false
	case native.Labels[sourceUIDLabel] == string(source.UID) && native.Annotations[revisionAnnotation] != "":
		return outcome{reason: reasonSourceOutdated, stalled: true, message: "The native DaemonSet was written from another version of " +
			"this DaemonSet, as after a restore from a backup. To apply the current manifest and adopt, run: " + applyAndAdoptCommand(source, false)}, true
	default:
		return p.needsAdoption(source, reasonNameConflict,
			"A native DaemonSet of this name exists and does not belong to this DaemonSet. To overwrite it, run"), true
	}
}

// planWrite completes the plan for a copy that may be written.
func (p *Projector) planWrite(source *appsv1.DaemonSet, planned plan) (_ plan, err error) {
	if planned.revision, err = p.key.copyRevision(source, planned.record); err != nil {
		return plan{}, err
	}
	if planned.template, err = p.key.templateID(source); err != nil {
		return plan{}, err
	}
	native := planned.native
	if planned.owned && p.key.isOnlyRestarted(source, native, planned.record) {
		planned.record.CopyGeneration = native.Generation
	}
	r := planned.record
	planned.applied = r.Applied == planned.revision && r.Pending == ""
	current := planned.owned && planned.applied
	kept := p.keptLabels(source)
	// Compare revisions and generations instead of specs. Host cluster defaults and webhooks can make the specs of the source and
	// the copy differ permanently.
	if current && r.matchesCopy(native) && len(native.OwnerReferences) == 0 && listsKeptLabels(native, kept) {
		return planned, nil
	}
	planned.next = desiredCopy(source, native, r, p.sources.qualifiedName(source.Name), planned.revision)
	// A revert leaves a claim, because its tool may be about to delete the source.
	if !current {
		removeClaims(planned.next)
	}
	addKeptLabels(planned.next, kept)
	if native != nil {
		keepRestart(planned.next, source, native, r.sameTemplate(source, native, planned.template))
	}
	if planned.owned {
		keepHostChanges(planned.next, source, native, r, planned.template)
	}
	return planned, nil
}

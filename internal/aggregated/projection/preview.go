// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
)

// preview tells the author of a write what will happen to the pods. It is the last step of validating admission, so it also sees
// dry runs, but no write that is refused. It only warns, because programs rely on storing a source before it can run.
type preview struct{ *Projector }

var _ admission.ValidationInterface = preview{}

func newPreview(p *Projector) preview {
	dry := *p
	dry.host = p.previewHost
	dry.dryRun = []string{metav1.DryRunAll}
	return preview{&dry}
}

// Handles implements admission.Interface.
func (preview) Handles(admission.Operation) bool { return true }

// Validate implements admission.ValidationInterface.
func (p preview) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetResource().GroupResource() != p.sources.resource.GroupResource() {
		return nil
	}
	source, _ := a.GetObject().(*appsv1.DaemonSet)
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	if !p.namespaces.has(a.GetNamespace()) {
		warnNotEnabled(ctx, source, old)
		return nil
	}
	if isController(ctx) {
		return nil
	}
	if a.GetSubresource() != "" && source.DeletionTimestamp == nil {
		p.statusWrite(ctx, source, old)
		return nil
	}
	state := requestStateFrom(ctx)
	_, tried := state.tried.Load(cmp.Or(source, old, &appsv1.DaemonSet{}).Name)
	ctx, cancel := state.withVerdictLimit(ctx)
	defer cancel()
	switch options, deleting := a.GetOperationOptions().(*metav1.DeleteOptions); {
	case source != nil && old != nil && source.DeletionTimestamp != nil:
		p.terminatingWrite(ctx, source, old, a.GetSubresource() != "")
	case tried:
	case deleting && old != nil:
		p.deletion(ctx, old, requestedPolicy(old, options))
	case source != nil:
		warnOfError(ctx, notProjected, p.write(ctx, source.DeepCopy(), cmp.Or(old, &appsv1.DaemonSet{})))
	}
	return nil
}

// terminatingWrite previews an update of a source that is being deleted.
func (p preview) terminatingWrite(ctx context.Context, source, old *appsv1.DaemonSet, statusOnly bool) {
	// The first attempt of an update starts from the watch cache, which may not have seen the source go.
	if stored, err := p.sources.get(ctx, cache.MetaObjectToName(source)); err == nil && (stored == nil || stored.UID != old.UID) {
		return
	}
	if !statusOnly && isLostChange(source, old) {
		warnNotProjected(ctx, beingDeleted+". "+keepPods)
	}
	r, _ := p.key.verify(old)
	_, tried := requestStateFrom(ctx).tried.Load(source.Name)
	switch {
	case wasProjected(old) && !wasProjected(source):
		warn(ctx, fmt.Sprintf("if the native DaemonSet %q still exists, it and its pods keep running, because the finalizer was removed", source.Name))
	case !tried && awaitsOnlyController(source) && !awaitsOnlyController(old) && r.Deletion == metav1.DeletePropagationBackground:
		// Removing its last finalizer deletes a native DaemonSet.
		p.deletion(ctx, old, r.Deletion)
	}
}

// isLostChange is false for an update of a terminating source that only takes part in its deletion. An update that changes nothing is
// lost too, because its author expects the DaemonSet to run.
func isLostChange(source, old *appsv1.DaemonSet) bool {
	gainsOwner := slices.ContainsFunc(source.OwnerReferences, func(owner metav1.OwnerReference) bool {
		return !slices.ContainsFunc(old.OwnerReferences, func(before metav1.OwnerReference) bool { return before.UID == owner.UID })
	})
	return source.Generation != old.Generation || gainsOwner ||
		(slices.Equal(source.Finalizers, old.Finalizers) && apiequality.Semantic.DeepEqual(source.OwnerReferences, old.OwnerReferences))
}

// statusWrite repeats the stored verdict, because such a write can change labels and annotations. It sends no request.
func (p preview) statusWrite(ctx context.Context, source, old *appsv1.DaemonSet) {
	if requestsAdoption(source, old) {
		return
	}
	if _, valid := p.key.verify(old); !valid {
		warnNotProjected(ctx, p.notAuthorized(source).message)
		return
	}
	repeatProblem(ctx, old)
}

// repeatProblem warns if the stored source says that it is not projected.
func repeatProblem(ctx context.Context, stored *appsv1.DaemonSet) {
	if projected := findCondition(&stored.Status, conditionProjected); projected != nil && projected.Status == corev1.ConditionFalse {
		warnNotProjected(ctx, projected.Message)
	}
}

// needsNewVerdict is for a write that repeats the stored revision. Until the copy has that revision, a policy may have changed.
func needsNewVerdict(ctx context.Context, source, old *appsv1.DaemonSet, hasRevision bool) bool {
	if !slices.Equal(source.Finalizers, old.Finalizers) {
		return false // another controller's write, which should not wait
	}
	if projected := findCondition(&old.Status, conditionProjected); projected != nil && projected.Status == corev1.ConditionFalse {
		// A dry run cannot show that these two causes have ended.
		return projected.Reason != reasonCopyDelayed && !strings.HasPrefix(projected.Message, changesTooFast)
	}
	// The controller is writing the copy, and would change the resource version that an update carries before the dry run returns.
	info, _ := request.RequestInfoFrom(ctx)
	return !hasRevision && (info == nil || info.Verb != "update")
}

// write previews a creation, for which old is empty, or an update. It changes source to what storage will make of it.
func (p preview) write(ctx context.Context, source, old *appsv1.DaemonSet) error {
	adopting := requestsAdoption(source, old)
	if err := (signingStorage{Projector: p.Projector}).prepareWrite(ctx, source, old); err != nil {
		return err
	}
	r, valid := p.key.verify(source)
	if !valid {
		warnNotProjected(ctx, p.notAuthorized(source).message)
		return nil
	}
	revision, err := p.key.copyRevision(source, r)
	if err != nil {
		return err
	}
	oldRecord, _ := p.key.verify(old)
	oldRevision, err := p.key.copyRevision(old, oldRecord)
	if err != nil {
		return err
	}
	if revision == oldRevision && !adopting && !needsNewVerdict(ctx, source, old, oldRecord.Applied == revision && oldRecord.Pending == "") {
		repeatProblem(ctx, old)
		return nil
	}
	projected := cmp.Or(findCondition(&old.Status, conditionProjected), &appsv1.DaemonSetCondition{})
	mayRecreate := projected.Reason != reasonCopyMissing
	planned, err := p.planCopy(ctx, source, r, mayRecreate)
	if err == nil && planned.problem != nil && planned.problem.reason == reasonSourceOutdated {
		planned, err = p.planCopy(ctx, source, p.refreshed(ctx, source, r), mayRecreate)
	}
	if err != nil && !adopting && findCondition(&old.Status, conditionStalled) != nil {
		warnNotProjected(ctx, projected.Message) // without a verdict, the last one applies
	}
	if planned.problem != nil && old.UID == "" {
		if existing, err := p.sources.get(ctx, cache.MetaObjectToName(source)); err == nil && existing != nil {
			return nil // the creation fails with AlreadyExists
		}
	}
	if planned.problem != nil {
		warnNotProjected(ctx, planned.problem.message)
	}
	if planned.next == nil {
		return err
	}
	planned.next.ResourceVersion = "" // a change of the status must not hide the verdict
	_, err = p.writeNative(ctx, planned.next, Name)
	requestStateFrom(ctx).noteVerdict(source.Name, err)
	return err
}

// deletion previews a deletion, and makes the response wait for it if that can free the name.
func (p preview) deletion(ctx context.Context, source *appsv1.DaemonSet, policy metav1.DeletionPropagation) {
	// The namespace controller deletes the copy, and nobody can use the name again.
	if namespace, err := p.getNamespace(ctx, source.Namespace); err == nil && (namespace == nil || namespace.DeletionTimestamp != nil) {
		return
	}
	held, err := p.deleteCopy(ctx, source, policy)
	if isRefusal(ctx, err) {
		text := fmt.Sprintf("the deletion of %q will not complete: %s", source.Name, copyFailed(err).message)
		if policy != metav1.DeletePropagationOrphan {
			text += ". " + keepPods
		}
		warn(ctx, text)
		return
	}
	if err != nil && !isRace(err) {
		warn(ctx, noVerdict)
	}
	if !held {
		requestStateFrom(ctx).awaited.Store(source.Name, true)
	}
}

// deleteCopy returns the host's verdict on a deletion. held is true if finalizers will keep the copy.
func (p preview) deleteCopy(ctx context.Context, source *appsv1.DaemonSet, policy metav1.DeletionPropagation) (held bool, _ error) {
	r, _ := p.key.verify(source)
	native, err := p.getNative(ctx, source.Namespace, source.Name)
	if apierrors.IsForbidden(err) && r.Applied == "" && r.Pending == "" {
		return false, nil // the controller does not look for a copy that it has never written
	}
	if native == nil {
		return false, err
	}
	if !r.owns(source, native) {
		r = p.refreshed(ctx, source, r)
	}
	mayBeInFlight := r.Deletion != "" && r.Deletion != metav1.DeletePropagationOrphan && policy == metav1.DeletePropagationOrphan
	r.setDeletion(policy)
	native.ResourceVersion = ""
	planned := planDeletion(source, native, r)
	warnOfSurvivors(ctx, source.Name, planned, mayBeInFlight)
	err = p.carryOut(ctx, planned)
	requestStateFrom(ctx).noteVerdict(source.Name, err)
	if planned.optional {
		warnOfError(ctx, needsRepair, err)
		return false, nil
	}
	return planned.remove != nil && len(native.Finalizers) > 0, err
}

// refreshed returns r with the revisions that are stored now. The controller may have written the copy since the request began.
func (p preview) refreshed(ctx context.Context, source *appsv1.DaemonSet, r record) record {
	if stored, err := p.sources.get(ctx, cache.MetaObjectToName(source)); err == nil && stored != nil {
		latest, _ := p.key.verify(stored)
		r.Applied = latest.Applied
		r.Pending = latest.Pending
	}
	return r
}

// requestedPolicy returns what propagationPolicy will, once the store has turned the options into finalizers.
func requestedPolicy(source *appsv1.DaemonSet, options *metav1.DeleteOptions) metav1.DeletionPropagation {
	switch orphan := options.OrphanDependents; { //nolint:staticcheck // the store still accepts it
	case orphan == nil:
		return ptr.Deref(options.PropagationPolicy, propagationPolicy(source))
	case *orphan:
		return metav1.DeletePropagationOrphan
	default:
		return metav1.DeletePropagationBackground
	}
}

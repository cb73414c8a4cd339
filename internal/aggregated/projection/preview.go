// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
)

// previewTimeout limits the time for which one request waits for the host's verdict.
const previewTimeout = 3 * time.Second

// requestState is shared by the attempts of one request. Admission runs again after a conflict, and for each object of a collection.
type requestState struct {
	namespace atomic.Pointer[corev1.Namespace]
	deadline  atomic.Pointer[time.Time]
	// tried holds the names of the sources whose dry run has been sent.
	tried sync.Map
}

type requestStateKey struct{}

func withRequestState(ctx context.Context) context.Context {
	return context.WithValue(ctx, requestStateKey{}, &requestState{})
}

// requestStateFrom returns a new state outside a request.
func requestStateFrom(ctx context.Context) *requestState {
	if state, found := ctx.Value(requestStateKey{}).(*requestState); found {
		return state
	}
	return &requestState{}
}

// withDeadline leaves at least half of a request's remaining time for the write itself.
func (s *requestState) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	timeout := previewTimeout
	if end, limited := ctx.Deadline(); limited {
		timeout = min(timeout, time.Until(end)/2)
	}
	s.deadline.CompareAndSwap(nil, new(time.Now().Add(timeout)))
	return context.WithDeadline(ctx, *s.deadline.Load())
}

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
	if !p.namespaces.Has(a.GetNamespace()) {
		warnNotEnabled(ctx, source, old)
		return nil
	}
	if a.GetSubresource() != "" {
		p.statusWrite(ctx, source, old)
		return nil
	}
	state := requestStateFrom(ctx)
	name := cmp.Or(source, old, &appsv1.DaemonSet{}).Name
	if _, tried := state.tried.Load(name); tried {
		return nil
	}
	ctx, cancel := state.withDeadline(ctx)
	defer cancel()
	switch options, deleting := a.GetOperationOptions().(*metav1.DeleteOptions); {
	case deleting && old != nil:
		warnOfError(ctx, fmt.Sprintf("the deletion of %q will not complete", name), p.deletion(ctx, old, options))
	case source == nil:
	case source.DeletionTimestamp == nil:
		warnOfError(ctx, notProjected, p.write(ctx, source.DeepCopy(), cmp.Or(old, &appsv1.DaemonSet{})))
	case wasProjected(old) && !wasProjected(source):
		warn(ctx, fmt.Sprintf("if the native DaemonSet %q still exists, it and its pods keep running, because the finalizer was removed", name))
	}
	return nil
}

// statusWrite repeats the stored verdict, because such a write can change labels and annotations. It sends no request.
func (p preview) statusWrite(ctx context.Context, source, old *appsv1.DaemonSet) {
	if isController(ctx) || source.DeletionTimestamp != nil || requestsAdoption(source, old) {
		return
	}
	if _, valid := p.key.verify(old); !valid {
		warnNotProjected(ctx, p.notAuthorized(source).message)
		return
	}
	repeatProblem(ctx, old)
}

// repeatProblem warns if the controller has reported that it cannot project a source.
func repeatProblem(ctx context.Context, stored *appsv1.DaemonSet) {
	if projected := findCondition(&stored.Status, conditionProjected); projected != nil && projected.Status == corev1.ConditionFalse {
		warnNotProjected(ctx, projected.Message)
	}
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
	if before, err := p.key.copyRevision(old, oldRecord); err == nil && before == revision && !adopting {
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
	requestStateFrom(ctx).tried.Store(source.Name, true)
	planned.next.ResourceVersion = "" // a change of the status must not hide the verdict
	_, err = p.writeNative(ctx, planned.next, Name)
	return err
}

func (p preview) deletion(ctx context.Context, source *appsv1.DaemonSet, options *metav1.DeleteOptions) error {
	r, _ := p.key.verify(source)
	native, err := p.getNative(ctx, source.Namespace, source.Name)
	if apierrors.IsForbidden(err) && r.Applied == "" && r.Pending == "" {
		return nil // the controller does not look for a copy that it has never written
	}
	if native == nil {
		return err
	}
	if !r.owns(source, native) {
		r = p.refreshed(ctx, source, r)
	}
	r.setDeletion(requestedPolicy(source, options))
	native.ResourceVersion = ""
	planned := planDeletion(source, native, r)
	if planned.stays != "" {
		warn(ctx, fmt.Sprintf("the native DaemonSet %q and its pods keep running, because %s", source.Name, planned.stays))
	}
	if planned.detach != nil && planned.detach.stale {
		warn(ctx, fmt.Sprintf("the native DaemonSet %q has fields that its last apps/v1 manifest lacks; apply that again to remove them", source.Name))
	}
	requestStateFrom(ctx).tried.Store(source.Name, true)
	err = p.carryOut(ctx, planned)
	if planned.optional {
		warnOfError(ctx, needsRepair, err)
		return nil
	}
	return err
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

// maxDryRuns bounds the attempts of one verdict, if other clients keep replacing the native DaemonSet.
const maxDryRuns = 3

// verdict refuses a request if the cluster would refuse the author's same request for the copy. It is the last step of
// admission, so it also sees dry runs, but no request that is refused already. Its Projector sends only dry runs.
type verdict struct {
	*Projector
	author *authoradmission.Admission
}

var (
	_ admission.MutationInterface   = verdict{}
	_ admission.ValidationInterface = verdict{}
)

func newVerdict(p *Projector, author *authoradmission.Admission) verdict {
	dry := *p
	dry.host = p.requestHost
	dry.dryRun = []string{metav1.DryRunAll}
	return verdict{Projector: &dry, author: author}
}

// Handles implements admission.Interface.
func (verdict) Handles(admission.Operation) bool { return true }

// Validate implements admission.ValidationInterface.
func (v verdict) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if !v.isAuthorsRequest(ctx, a) {
		return nil
	}
	return v.unlessNamespaceEnds(ctx, a, v.judge(ctx, a))
}

func (v verdict) isAuthorsRequest(ctx context.Context, a admission.Attributes) bool {
	return a.GetResource().GroupResource() == v.sources.resource.GroupResource() && !isController(ctx)
}

// unlessNamespaceEnds drops a refusal that would block the deletion of the namespace, in which no pod can start anyway.
func (v verdict) unlessNamespaceEnds(ctx context.Context, a admission.Attributes, err error) error {
	if err != nil && a.GetOperation() != admission.Create && v.isNamespaceEnding(ctx, a.GetNamespace()) {
		return nil
	}
	return err
}

func (v verdict) judge(ctx context.Context, a admission.Attributes) error {
	source, _ := a.GetObject().(*appsv1.DaemonSet)
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	options, deleting := a.GetOperationOptions().(*metav1.DeleteOptions)
	if source != nil {
		source = source.DeepCopy()
		delete(source.Annotations, leftovers.KeepAnnotation) // storage removes it
	}
	enabled := v.namespaces.has(a.GetNamespace())
	ctx, cancel := withTimeToRespond(ctx)
	defer cancel()
	switch {
	case deleting && enabled:
		return v.deletion(ctx, a, old, requestedPolicy(old, options))
	case deleting:
		return v.unprojectedDeletion(ctx, old, requestedPolicy(old, options))
	case !enabled:
		return v.unprojectedWrite(ctx, source, old)
	case source.DeletionTimestamp != nil:
		return v.terminatingWrite(ctx, a, source, old)
	case isExempt(a, source, old):
		return nil
	default:
		return v.write(ctx, a, source, cmp.Or(old, &appsv1.DaemonSet{}))
	}
}

func (v verdict) isNamespaceEnding(ctx context.Context, name string) bool {
	namespace, err := v.getNamespace(ctx, name)
	return err == nil && (namespace == nil || namespace.DeletionTimestamp != nil)
}

// question identifies the content that a verdict is about, by the IDs of the source's content before and after the request.
type question struct {
	name, oldContent, content string
	adopting                  bool
	// deletion is empty for a write.
	deletion metav1.DeletionPropagation
}

// decide returns the result of ask, or the one that the request has for this question already. Storage runs admission again after a
// conflict, and a slow webhook would then use up the request's time.
func decide(ctx context.Context, q question, ask func() error) error {
	verdicts := &requestStateFrom(ctx).verdicts
	if earlier, found := verdicts.Load(q); found {
		err, _ := earlier.(error)
		return err
	}
	err := ask()
	for attempt := 1; isRace(err) && attempt < maxDryRuns; attempt++ {
		err = ask()
	}
	err = inconclusiveAsRetry(ctx, err)
	verdicts.Store(q, err)
	return err
}

// inconclusiveAsRetry returns an acceptance or a refusal unchanged, and otherwise an error after which clients try again.
func inconclusiveAsRetry(ctx context.Context, err error) error {
	// A webhook that fails open also does so when the request runs out of time, so even nil is no verdict then.
	if ctx.Err() == nil && (err == nil || isRefusal(err)) {
		return err
	}
	return apierrors.NewTooManyRequests(fmt.Sprintf(
		"the cluster did not say in time whether it accepts this request for the native DaemonSet, so nothing was changed: %v", cmp.Or(err, ctx.Err())), 1)
}

// preferAuthors returns the error to report. The author's refusal comes first, because the host's has Pinnace's name.
func preferAuthors(authorErr, hostErr error) error {
	if isRefusal(authorErr) && !apierrors.HasStatusCause(authorErr, authoradmission.Unreachable) {
		return authorErr
	}
	return cmp.Or(hostErr, authorErr)
}

// isRefusal reports whether err is about the request, and not a race or a failure to get the request to the cluster's admission.
// It goes by the reason, because a webhook's refusal can have any status code.
func isRefusal(err error) bool {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	reason := apierrors.ReasonForError(err)
	return responded && !isRace(err) && reason != metav1.StatusReasonTimeout && reason != metav1.StatusReasonTooManyRequests
}

// awaitCopy waits until the copy has a stored source's last change, because the host judges a request by the copy. It does not wait
// for a source that reports a problem, and leaves half of the request's time for the verdict. The next steps meet the same errors.
func (v verdict) awaitCopy(ctx context.Context, stored *appsv1.DaemonSet) {
	if requestStateFrom(ctx).fromGarbageCollector {
		return
	}
	if deadline, limited := ctx.Deadline(); limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	for began := time.Now(); stored != nil && isOnItsWay(stored) && sleep.For(ctx, pollInterval(began)); {
		latest, err := v.sources.get(ctx, cache.MetaObjectToName(stored))
		if err != nil {
			return
		}
		stored = latest
	}
}

// isOnItsWay reports whether the controller is expected to write a source's last change at any moment.
func isOnItsWay(source *appsv1.DaemonSet) bool {
	projected := findCondition(&source.Status, conditionProjected)
	return source.DeletionTimestamp == nil && isPending(&source.Status) && (projected == nil || projected.Status == corev1.ConditionTrue)
}

// refreshed returns r with the revisions that are stored now. The controller may have written the copy since the request began.
func (v verdict) refreshed(ctx context.Context, source *appsv1.DaemonSet, r record) record {
	if stored, err := v.sources.get(ctx, cache.MetaObjectToName(source)); err == nil && stored != nil {
		latest, _ := v.key.verify(stored)
		r.Applied = latest.Applied
		r.Pending = latest.Pending
	}
	return r
}

// asCopy returns the native DaemonSet that a source stands for: copied if that has the source's content, and otherwise what the
// controller would make of it. copied can be nil.
func (v verdict) asCopy(source, copied *appsv1.DaemonSet) *appsv1.DaemonSet {
	r, _ := v.key.verify(source)
	revision, _ := v.key.copyRevision(source, r) // the caller has computed it before
	if copied != nil && copied.Annotations[revisionAnnotation] == revision {
		return copied
	}
	native := desiredCopy(source, copied, r, v.sources.qualifiedName(source.Name), revision)
	addKeptLabels(native, v.keptLabels(source))
	return native
}

func (p *Projector) forbidden(source *appsv1.DaemonSet, explanation string) error {
	return apierrors.NewForbidden(p.sources.resource.GroupResource(), source.Name, errors.New(explanation))
}

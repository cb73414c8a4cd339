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

// maxDryRuns bounds the attempts of one decision, if other clients keep replacing the native DaemonSet.
const maxDryRuns = 3

// clusterAdmission denies a request if the cluster would deny the author's same request for the copy. It is the last step of
// admission, so it also sees dry runs, but no request that is denied already. Its Projector sends only dry runs.
type clusterAdmission struct {
	*Projector
	author *authoradmission.Admission
}

var (
	_ admission.MutationInterface   = clusterAdmission{}
	_ admission.ValidationInterface = clusterAdmission{}
)

func newClusterAdmission(p *Projector, author *authoradmission.Admission) clusterAdmission {
	dry := *p
	dry.host = p.requestHost
	dry.dryRun = []string{metav1.DryRunAll}
	return clusterAdmission{Projector: &dry, author: author}
}

// Handles implements admission.Interface.
func (clusterAdmission) Handles(admission.Operation) bool { return true }

// Validate implements admission.ValidationInterface.
func (c clusterAdmission) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if !c.isAuthorsRequest(ctx, a) {
		return nil
	}
	return c.ignoreIfNamespaceTerminating(ctx, a, c.validateRequest(ctx, a))
}

func (p *Projector) isAuthorsRequest(ctx context.Context, a admission.Attributes) bool {
	return a.GetResource().GroupResource() == p.sources.resource.GroupResource() && !isController(ctx)
}

// ignoreIfNamespaceTerminating drops a denial that would block the deletion of the namespace, in which no pod can start anyway.
func (c clusterAdmission) ignoreIfNamespaceTerminating(ctx context.Context, a admission.Attributes, err error) error {
	if err != nil && a.GetOperation() != admission.Create && c.isNamespaceTerminating(ctx, a.GetNamespace()) {
		return nil
	}
	return err
}

func (c clusterAdmission) validateRequest(ctx context.Context, a admission.Attributes) error {
	source, _ := a.GetObject().(*appsv1.DaemonSet)
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	options, deleting := a.GetOperationOptions().(*metav1.DeleteOptions)
	if source != nil {
		source = source.DeepCopy()
		delete(source.Annotations, leftovers.KeepAnnotation) // storage removes it
	}
	enabled := c.namespaces.has(a.GetNamespace())
	ctx, cancel := withTimeToRespond(ctx)
	defer cancel()
	switch {
	case deleting && enabled:
		return c.deletion(ctx, a, old, requestedPolicy(old, options))
	case deleting:
		return c.unprojectedDeletion(ctx, old, requestedPolicy(old, options))
	case !enabled:
		return c.unprojectedWrite(ctx, source, old)
	case source.DeletionTimestamp != nil:
		return c.terminatingWrite(ctx, a, source, old)
	case isExempt(a, source, old):
		return nil
	default:
		return c.write(ctx, a, source, cmp.Or(old, &appsv1.DaemonSet{}))
	}
}

func (c clusterAdmission) isNamespaceTerminating(ctx context.Context, name string) bool {
	namespace, err := c.getNamespace(ctx, name)
	return err == nil && (namespace == nil || namespace.DeletionTimestamp != nil)
}

// decisionKey identifies the content that an admission decision is about, by the IDs of the source's content before and after the request.
type decisionKey struct {
	name, oldContent, content string
	adopting                  bool
	// deletion is empty for a write.
	deletion metav1.DeletionPropagation
}

// cachedDecision returns the result of evaluate, or the one that the request has cached for this key. Storage runs admission again after a
// conflict, and a slow webhook would then use up the request's time.
func cachedDecision(ctx context.Context, key decisionKey, evaluate func() error) error {
	decisions := &requestStateFrom(ctx).decisions
	if earlier, found := decisions.Load(key); found {
		err, _ := earlier.(error)
		return err
	}
	err := evaluate()
	for attempt := 1; isRace(err) && attempt < maxDryRuns; attempt++ {
		err = evaluate()
	}
	err = inconclusiveAsRetry(ctx, err)
	decisions.Store(key, err)
	return err
}

// inconclusiveAsRetry returns an acceptance or a denial unchanged, and otherwise an error after which clients try again.
func inconclusiveAsRetry(ctx context.Context, err error) error {
	// A webhook that fails open also does so when the request runs out of time, so even nil is inconclusive then.
	if ctx.Err() == nil && (err == nil || isDenial(err)) {
		return err
	}
	return apierrors.NewTooManyRequests(fmt.Sprintf(
		"the cluster did not say in time whether it accepts this request for the native DaemonSet, so nothing was changed: %v", cmp.Or(err, ctx.Err())), 1)
}

// preferAuthorDenial returns the error to report. The author's denial comes first, because the host's has Pinnace's name.
func preferAuthorDenial(authorErr, hostErr error) error {
	if isDenial(authorErr) && !apierrors.HasStatusCause(authorErr, authoradmission.Unreachable) {
		return authorErr
	}
	return cmp.Or(hostErr, authorErr)
}

// isDenial reports whether err is about the request, and not a race or a failure to get the request to the cluster's admission.
// It goes by the reason, because a webhook's denial can have any status code.
func isDenial(err error) bool {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	reason := apierrors.ReasonForError(err)
	return responded && !isRace(err) && reason != metav1.StatusReasonTimeout && reason != metav1.StatusReasonTooManyRequests
}

// awaitCopy waits until the copy has a stored source's last change, because the host validates a request against the copy. It does not wait
// for a source that reports a problem, and leaves half of the request's time for the dry run. The next steps meet the same errors.
func (c clusterAdmission) awaitCopy(ctx context.Context, stored *appsv1.DaemonSet) {
	if requestStateFrom(ctx).fromGarbageCollector {
		return
	}
	if deadline, limited := ctx.Deadline(); limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	for began := time.Now(); stored != nil && isAwaitingSync(stored) && sleep.For(ctx, pollInterval(began)); {
		latest, err := c.sources.get(ctx, cache.MetaObjectToName(stored))
		if err != nil {
			return
		}
		stored = latest
	}
}

// isAwaitingSync reports whether the controller is expected to write a source's last change at any moment.
func isAwaitingSync(source *appsv1.DaemonSet) bool {
	projected := findCondition(&source.Status, conditionProjected)
	return source.DeletionTimestamp == nil && isPending(&source.Status) && (projected == nil || projected.Status == corev1.ConditionTrue)
}

// refreshed returns r with the revisions that are stored now. The controller may have written the copy since the request began.
func (c clusterAdmission) refreshed(ctx context.Context, source *appsv1.DaemonSet, r record) record {
	if stored, err := c.sources.get(ctx, cache.MetaObjectToName(source)); err == nil && stored != nil {
		latest, _ := c.key.verify(stored)
		r.Applied = latest.Applied
		r.Pending = latest.Pending
	}
	return r
}

// asCopy returns the native DaemonSet that a source stands for: copied if that has the source's content, and otherwise what the
// controller would make of it. copied can be nil.
func (c clusterAdmission) asCopy(source, copied *appsv1.DaemonSet) *appsv1.DaemonSet {
	r, _ := c.key.verify(source)
	revision, _ := c.key.copyRevision(source, r) // the caller has computed it before
	if copied != nil && copied.Annotations[revisionAnnotation] == revision {
		return copied
	}
	native := desiredCopy(source, copied, r, c.sources.qualifiedName(source.Name), revision)
	addKeptLabels(native, c.keptLabels(source))
	return native
}

func (p *Projector) forbidden(source *appsv1.DaemonSet, explanation string) error {
	return apierrors.NewForbidden(p.sources.resource.GroupResource(), source.Name, errors.New(explanation))
}

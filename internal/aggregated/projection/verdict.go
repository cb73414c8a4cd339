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
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/kube/leftovers"
)

const (
	// maxDryRuns bounds the attempts of one verdict, if other clients keep replacing the native DaemonSet.
	maxDryRuns = 3
	// copyPollInterval is how often a request looks for a copy that the controller is creating.
	copyPollInterval = 50 * time.Millisecond
)

// verdict refuses a request if the cluster would refuse the author's same request for the copy. It is the last step of validating
// admission, so it also sees dry runs, but no request that is refused already. Its Projector sends only dry runs.
type verdict struct {
	*Projector
	author *authoradmission.Admission
}

var _ admission.ValidationInterface = verdict{}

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
	if a.GetResource().GroupResource() != v.sources.resource.GroupResource() || isController(ctx) {
		return nil
	}
	err := v.judge(ctx, a)
	// A refusal would block the deletion of the namespace, in which no pod can start anyway.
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
		return v.terminatingWrite(ctx, source, old, a.GetSubresource() != "")
	default:
		return v.write(ctx, a, source, cmp.Or(old, &appsv1.DaemonSet{}))
	}
}

func (v verdict) isNamespaceEnding(ctx context.Context, name string) bool {
	namespace, err := v.getNamespace(ctx, name)
	return err == nil && (namespace == nil || namespace.DeletionTimestamp != nil)
}

// question identifies the content that a verdict is about.
type question struct {
	name, revision string
	adopting       bool
	// deletion is empty for a write. A deletion is judged again if the controller has written the first copy since.
	deletion metav1.DeletionPropagation
	copied   bool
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
	// A webhook that fails open also does so when the request runs out of time, so even nil is no verdict then.
	if ctx.Err() != nil || (err != nil && !isRefusal(err)) {
		err = apierrors.NewTooManyRequests(fmt.Sprintf(
			"the cluster did not say in time whether it accepts this request for the native DaemonSet, so nothing was changed: %v", cmp.Or(err, ctx.Err())), 1)
	}
	verdicts.Store(q, err)
	return err
}

// isRefusal reports whether err is about the request, and not a race or a failure to get the request to the cluster's admission.
func isRefusal(err error) bool {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	return responded && !isRace(err) && !apierrors.IsTimeout(err) && !apierrors.IsTooManyRequests(err) && !apierrors.IsUnauthorized(err)
}

// awaitFirstCopy waits while the controller is creating the copy of a stored source. Until then, the host could not judge an update
// or a deletion. The next steps meet the same errors, and report them.
func (v verdict) awaitFirstCopy(ctx context.Context, stored *appsv1.DaemonSet) {
	_ = wait.PollUntilContextCancel(ctx, copyPollInterval, true, func(ctx context.Context) (done bool, err error) {
		r, _ := v.key.verify(stored)
		if r.Pending == "" || findCondition(&stored.Status, conditionProjected) != nil {
			return true, nil
		}
		stored, err = v.sources.get(ctx, cache.MetaObjectToName(stored))
		return stored == nil, err
	})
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

// asCopy stands in for the native DaemonSet of a source that has none.
func (v verdict) asCopy(source *appsv1.DaemonSet, r record) *appsv1.DaemonSet {
	native := desiredCopy(source, nil, r, v.sources.qualifiedName(source.Name), "")
	addKeptLabels(native, v.keptLabels(source))
	return native
}

func (p *Projector) forbidden(source *appsv1.DaemonSet, explanation string) error {
	return apierrors.NewForbidden(p.sources.resource.GroupResource(), source.Name, errors.New(explanation))
}

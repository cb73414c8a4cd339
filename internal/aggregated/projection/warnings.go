// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/warning"
)

const (
	notProjected = "not projected"
	needsRepair  = "the native DaemonSet needs the repair in docs/upgrading.md#repair-a-former-copy"
	beingDeleted = "this DaemonSet is being deleted, so the change does not reach its pods"
	noVerdict    = "the cluster did not say in time whether it accepts this for the native DaemonSet; check the source's Projected condition"
	keepPods     = `To keep the pods of a copy that is not deleted yet, run "kubectl delete --cascade=orphan" on the source`
)

// warn replaces control characters, such as the line breaks in a webhook's refusal. With them, the warning would be dropped.
func warn(ctx context.Context, text string) {
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "?"), unicode.IsControl)
	warning.AddWarning(ctx, "", strings.Join(words, " "))
}

func warnNotProjected(ctx context.Context, cause string) { warn(ctx, notProjected+": "+cause) }

// warnOfError reports the result of a preview. effect is what follows from a refusal.
func warnOfError(ctx context.Context, effect string, err error) {
	switch {
	case err == nil, isRace(err):
	case isRefusal(ctx, err):
		warn(ctx, effect+": "+copyFailed(err).message)
	default:
		warn(ctx, noVerdict)
	}
}

// isRefusal reports whether err is the host's verdict, and not a race or a request that the host did not get to.
func isRefusal(ctx context.Context, err error) bool {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	return responded && ctx.Err() == nil && !isRace(err) && !apierrors.IsTimeout(err) && !apierrors.IsTooManyRequests(err)
}

// warnOfSurvivors says what keeps running after a deletion. mayBeInFlight is true if the controller may be deleting the copy now.
func warnOfSurvivors(ctx context.Context, name string, planned deletionPlan, mayBeInFlight bool) {
	if planned.policy == metav1.DeletePropagationOrphan {
		warn(ctx, fmt.Sprintf("the native DaemonSet %q is already being deleted; only the pods that it still has keep running", name))
	}
	if planned.stays == "" {
		return
	}
	text := fmt.Sprintf("the native DaemonSet %q and its pods keep running, because %s", name, planned.stays)
	if planned.detach != nil && mayBeInFlight {
		text += ", unless the cluster is already carrying out the earlier deletion. Check that it exists once the source is gone"
	}
	if planned.detach != nil {
		text += `. Pruning, as by "kubectl apply --prune", still deletes it unless your manifests have it as apps/v1`
	}
	warn(ctx, text)
	if planned.detach != nil && planned.detach.stale {
		warn(ctx, fmt.Sprintf("the native DaemonSet %q has fields that its last apps/v1 manifest lacks; apply that again to remove them", name))
	}
}

// warnNotEnabled is for a namespace without projection. source is nil for a deletion, and old for a creation.
func warnNotEnabled(ctx context.Context, source, old *appsv1.DaemonSet) {
	switch {
	case source == nil && wasProjected(old):
		warn(ctx, fmt.Sprintf("if there is a native DaemonSet %q, it and its pods keep running, "+
			"because the namespace is no longer listed in Pinnace's --daemonset-namespaces", old.Name))
	case source == nil:
	case source.DeletionTimestamp != nil:
		if wasProjected(old) && isLostChange(source, old) {
			warnNotProjected(ctx, beingDeleted)
		}
	case old == nil, source.Generation != old.Generation, requestsAdoption(source, old):
		warnNotProjected(ctx, namespaceNotEnabled().message)
	}
}

// warningForwarder passes on the host's warnings unchanged, so that the server omits those that it has added itself.
type warningForwarder struct{}

// HandleWarningHeaderWithContext implements rest.WarningHandlerWithContext.
func (warningForwarder) HandleWarningHeaderWithContext(ctx context.Context, _ int, _, text string) {
	warn(ctx, text)
}

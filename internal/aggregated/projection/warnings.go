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
	if err != nil && !isRace(err) {
		warn(ctx, describeError(ctx, effect, err))
	}
}

func describeError(ctx context.Context, effect string, err error) string {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	if !responded || ctx.Err() != nil || apierrors.IsTimeout(err) || apierrors.IsTooManyRequests(err) {
		return noVerdict
	}
	return effect + ": " + copyFailed(err).message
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

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/warning"
)

const needsRepair = "the native DaemonSet needs the repair in docs/operations/daemonsets.md#repair-a-former-copy"

// warn replaces control characters, such as line breaks. With them, the warning would be dropped.
func warn(ctx context.Context, text string) {
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "?"), unicode.IsControl)
	warning.AddWarning(ctx, "", strings.Join(words, " "))
}

func warnNotProjected(ctx context.Context, cause string) { warn(ctx, "not projected: "+cause) }

func warnOfRemovedFinalizer(ctx context.Context, name string) {
	warn(ctx, fmt.Sprintf("if the native DaemonSet %q still exists, it and its pods keep running, because the finalizer was removed", name))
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

// warningForwarder passes on the host's warnings unchanged, so that the server omits those that it has added itself.
type warningForwarder struct{}

// HandleWarningHeaderWithContext implements rest.WarningHandlerWithContext.
func (warningForwarder) HandleWarningHeaderWithContext(ctx context.Context, _ int, _, text string) {
	warn(ctx, text)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// restartedAtAnnotation is set in the pod template by "kubectl rollout restart", which works only on the copy. Its author had the
// native permission, and it changes nothing in the pods, so it is the one edit of a copy that is not reverted.
const restartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// copySpecID returns a hash of a copy's spec that a restart does not change.
func (k signingKey) copySpecID(native *appsv1.DaemonSet) (string, error) {
	spec := native.Spec.DeepCopy()
	delete(spec.Template.Annotations, restartedAtAnnotation)
	encoded, err := json.Marshal(spec)
	return k.mac("copy spec", string(encoded))[:shortHashLength], err
}

// isOnlyRestarted reports whether a copy's generation has changed since the last sync, but nothing else that needs a write.
func (k signingKey) isOnlyRestarted(native *appsv1.DaemonSet, r record) bool {
	if native.UID != r.CopyUID || native.Generation == r.CopyGeneration {
		return false
	}
	id, err := k.copySpecID(native)
	return err == nil && id == r.CopySpec
}

// keepRestart carries the time of a restart into a write of the copy. Otherwise a revert, an adoption or a rollback would produce
// a template that no running pod has. A time in the source takes precedence once its template, whose ID is given, changes.
func keepRestart(desired, native *appsv1.DaemonSet, r record, template string) {
	restartedAt, restarted := native.Spec.Template.Annotations[restartedAtAnnotation]
	_, sourceHasOwn := desired.Spec.Template.Annotations[restartedAtAnnotation]
	if restarted && (!sourceHasOwn || r.Template == template) {
		metav1.SetMetaDataAnnotation(&desired.Spec.Template.ObjectMeta, restartedAtAnnotation, restartedAt)
	}
}

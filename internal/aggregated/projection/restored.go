// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// A backup tool recreates a source and its copy with new UIDs, in either order. The source arrives with its old record, which
// names the revision of the copy. That record does not verify, so it only counts as a request to adopt that one revision.

// restoredID returns the value of record.Restored for a new source, which was sent with the record annotation exported. It is
// empty unless the user has the permissions for an adoption.
func (p *Projector) restoredID(ctx context.Context, source *appsv1.DaemonSet, exported string) (string, error) {
	revision := unverifiedRecord(exported).Applied
	user, hasUser := request.UserFrom(ctx)
	if revision == "" || !hasUser {
		return "", nil
	}
	missing, err := p.missingPermission(ctx, user, source.Namespace, adoptionPermissions(source))
	if err != nil || missing != nil {
		return "", err
	}
	return p.key.revisionID(revision), nil
}

// revisionID shortens a revision, so that a record has a bounded size whatever a client sends.
func (k signingKey) revisionID(revision string) string {
	return k.mac("restored", revision)[:shortHashLength]
}

// isRestoredCopy reports whether native was exported with the source of r. A copy that was written from a later version of the
// source has another revision, so restoring only the source does not roll it back.
func (k signingKey) isRestoredCopy(native *appsv1.DaemonSet, r record) bool {
	detached := native.Labels[sourceUIDLabel] == ""
	return !detached && r.Restored == k.revisionID(native.Annotations[revisionAnnotation]) && metav1.GetControllerOf(native) == nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

func isAboutSecrets(event *auditinternal.Event) bool {
	return event.ObjectRef != nil && event.ObjectRef.APIGroup == "" && event.ObjectRef.Resource == "secrets"
}

// isClientSecretAccess reports whether the event is about Secrets and comes from a client other than the server's own
// controllers. Such reads are logged even if other authorized reads are omitted.
func isClientSecretAccess(event *auditinternal.Event) bool {
	if !isAboutSecrets(event) {
		return false
	}
	who := event.User
	extra := map[string][]string{user.CredentialIDKey: who.Extra[user.CredentialIDKey]}
	return !requestctx.IsServerUser(&user.DefaultInfo{Name: who.Username, Groups: who.Groups, Extra: extra})
}

// withoutSecretError returns the event's response status. For a failed request on a Secret it keeps only the code and
// reason, because error messages can quote data.
func withoutSecretError(event *auditinternal.Event) *metav1.Status {
	status := event.ResponseStatus
	if status == nil || status.Status != metav1.StatusFailure || !isAboutSecrets(event) {
		return status
	}
	return &metav1.Status{Status: status.Status, Code: status.Code, Reason: status.Reason}
}

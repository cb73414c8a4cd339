// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/pki/revocation"
)

// LiftAnnotation lifts one cause of an ACMECredential's suspension, and keeps its creator. An update sets it to
// Restored, or to CreatorRevoked for the revoked logins of the requesting user. The server does not store it, but old
// data can have it. Only a new value counts, so a space and any text can follow the reason.
const LiftAnnotation = "pki.pinnace.dev/lift"

// lift stores the approval of old in updated, and adds that the cause in a LiftAnnotation has ended.
func (p Admission) lift(ctx context.Context, request admission.Attributes, old Grant, updated metav1.Object, value string) error {
	view, err := p.Current(ctx)
	if err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	}
	by := request.GetUserInfo()
	// In aggregated mode, a revoked login still authenticates.
	if slices.ContainsFunc(p.Revocations.LoginsOf(nil, by.GetExtra()[user.CredentialIDKey]),
		func(login revocation.Login) bool { return login.HasCredentialID }) {
		return admission.NewForbidden(request, errors.New("the login of this request is revoked"))
	}
	a := view.completeApproval(old)
	switch reason, _, _ := strings.Cut(value, " "); reason {
	case Restored:
		a.HoldID = view.hold.ID
		a.Hold = view.hold.Revision
	case CreatorRevoked:
		var credentialIDs []string
		if old.Creator.Username == by.GetName() {
			credentialIDs = old.Creator.Extra[user.CredentialIDKey]
		}
		logins := p.Revocations.LoginsOf([]string{by.GetName()}, credentialIDs)
		own, err := revocationsBefore(ctx, slices.DeleteFunc(logins, func(l revocation.Login) bool { return l.Unreadable }))
		if err != nil {
			return err
		}
		a.Lifted = sets.List(sets.New(own...).Insert(a.Lifted...))
	default:
		return apierrors.NewBadRequest(fmt.Sprintf("the annotation %s must be %s or %s", LiftAnnotation, Restored, CreatorRevoked))
	}
	return a.storeIn(updated)
}

// completeApproval returns the approval of a grant. If an earlier release has stored none, it returns one that leaves
// the grant's state as it is.
func (v View) completeApproval(g Grant) *approval {
	if a := approvalOf(g.Object); a != nil {
		return a
	}
	a := &approval{Users: []string{g.Creator.Username}}
	for _, login := range v.Revocations.LoginsOf(a.Users, nil) {
		if precedesApproval(login, g, nil) {
			a.Revocations = append(a.Revocations, login.Revocation)
		}
	}
	if !v.predatesRestore(g, nil) {
		a.HoldID = v.hold.ID
		a.Hold = v.hold.Revision
	}
	return a
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package grantstate decides whether a grant is active, suspended or withdrawn. A grant is a right to get certificates
// without a login: an enrollment token, a bootstrap token, a series of self-renewals or an ACME credential.
//
// The state is never stored. It follows from the grant, the revocations, the CA keys and the hold, so no event has to
// write to the grants that it affects. See ADR 0031.
package grantstate

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Kind is a kind of grant, as messages name it.
type Kind string

// The kinds of grants. A series is named by one of its certificates.
const (
	EnrollmentToken Kind = "enrollment token"
	BootstrapToken  Kind = "bootstrap token"
	Series          Kind = "certificate"
	ACMECredential  Kind = "ACME credential"
)

// The values of GrantStatus.Reason.
const (
	Revoked              = "Revoked"
	CAReplaced           = "CAReplaced"
	Expired              = "Expired"
	CreatorRevoked       = "CreatorRevoked"
	RevocationUnreadable = "RevocationUnreadable"
	Restored             = "Restored"
	SignerMissing        = "SignerMissing"
	NotPermitted         = "NotPermitted"
	GrantsLogins         = "GrantsLogins"
)

// Grant holds the facts about a grant. The package that implements its kind collects them.
type Grant struct {
	Kind Kind
	Name string
	// Object is where the grant is stored.
	Object metav1.Object
	// Creator is nil if the grant does not record one, or does not depend on it. A fleet outlives whoever enrolled it.
	Creator *pkiv1alpha1.Requester

	// Revocation says how the grant itself was revoked, or is empty.
	Revocation string
	// SignerKeyReplaced is true if the grant is bound to a CA key that its signer no longer has.
	SignerKeyReplaced bool
	// Expiry is zero if the grant does not expire. It stays usable for GracePeriod after that.
	Expiry      time.Time
	GracePeriod time.Duration
	// MissingSigner is the grant's signer, if the server does not run it.
	MissingSigner string
	// LostPermission says why the grant could not be created now, or is empty.
	LostPermission string
	// UnapprovedLogin is true if the next certificate would be a login, and nobody has asked for that.
	UnapprovedLogin bool
}

// StateOf decides the state of a grant. What ends a grant comes first, so that a suspension never hides that.
func (v View) StateOf(g Grant) pkiv1alpha1.GrantStatus {
	status := func(state pkiv1alpha1.GrantState, reason, predicate string) pkiv1alpha1.GrantStatus {
		return pkiv1alpha1.GrantStatus{State: state, Reason: reason, Message: fmt.Sprintf("%s %s %s", g.Kind, g.Name, predicate)}
	}
	approval := approvalOf(g.Object)
	revoked, unreadable := v.revokedCreators(g, approval)
	creatorRevoked := len(revoked) > 0
	predatesReplacement, certain := v.predatesReplacement(g, approval)
	const revokedLogin = "was created by a user whose login has since been revoked"
	switch {
	case !g.Expiry.IsZero() && v.Clock.Now().After(g.Expiry.Add(g.GracePeriod)):
		return status(pkiv1alpha1.GrantWithdrawn, Expired, "expired at "+rollback.Timestamp(g.Expiry))
	case g.Revocation != "":
		return status(pkiv1alpha1.GrantWithdrawn, Revoked, g.Revocation)
	case g.SignerKeyReplaced:
		return status(pkiv1alpha1.GrantWithdrawn, CAReplaced, "is from before the CA of its signer was replaced")
	case predatesReplacement && certain:
		return status(pkiv1alpha1.GrantWithdrawn, CAReplaced, "is from before the server's CA was replaced")
	case creatorRevoked && g.Kind == EnrollmentToken: // creating another is as easy as resuming it
		return status(pkiv1alpha1.GrantWithdrawn, CreatorRevoked, revokedLogin)
	case creatorRevoked:
		return status(pkiv1alpha1.GrantSuspended, CreatorRevoked, revokedLogin+"; an administrator can resume it")
	case len(unreadable) > 0:
		return status(pkiv1alpha1.GrantSuspended, RevocationUnreadable,
			"is suspended: the server cannot read revocation "+unreadable[0]+", which may have ended a login of its creator")
	case predatesReplacement:
		return status(pkiv1alpha1.GrantSuspended, CAReplaced, "may be from before the server's CA was replaced; an administrator can resume it")
	case v.predatesRestore(g, approval):
		return status(pkiv1alpha1.GrantSuspended, Restored, "is suspended: "+DescribeHold(v.hold))
	case g.MissingSigner != "":
		return status(pkiv1alpha1.GrantSuspended, SignerMissing, "is suspended: "+DescribeMissingSigner(g.MissingSigner))
	case g.LostPermission != "":
		return status(pkiv1alpha1.GrantSuspended, NotPermitted, "is suspended: "+g.LostPermission)
	case g.UnapprovedLogin:
		return status(pkiv1alpha1.GrantSuspended, GrantsLogins, "is suspended: the CA of its signer now grants logins, "+
			"which it was not meant to get; an administrator must check that CA and the server's client CAs")
	}
	return pkiv1alpha1.GrantStatus{State: pkiv1alpha1.GrantActive}
}

// DescribeHold explains a hold and how to end it.
func DescribeHold(restore rollback.Restore) string {
	return fmt.Sprintf("self-renewal is on hold, because the server was restored at %s and may have lost revocations; its administrator must %s",
		rollback.Timestamp(restore.Time), rollback.Remedy)
}

// DescribeMissingSigner explains that a signer is not configured.
func DescribeMissingSigner(name string) string {
	return fmt.Sprintf("the server does not run signer %q now; its administrator must check --signers-config", name)
}

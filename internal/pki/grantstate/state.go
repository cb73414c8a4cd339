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
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/printable"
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
	Revoked              = string(pkiv1alpha1.CauseRevoked)
	CAReplaced           = "CAReplaced"
	Expired              = string(pkiv1alpha1.CauseExpired)
	CreatorRevoked       = "CreatorRevoked"
	RevocationUnreadable = "RevocationUnreadable"
	Restored             = "Restored"
	Disputed             = "Disputed"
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
	// Unrecorded is true if a certificate counts as revoked only because it has no record.
	Unrecorded bool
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

// cause is a value of GrantStatus.Reason, with the words that follow the grant's name in a message.
type cause struct{ reason, predicate string }

const revokedLogin = "was created by a user whose login has since been revoked"

// StateOf decides the state of a grant. What ends a grant comes first, so that a suspension never hides that.
func (v View) StateOf(g Grant) pkiv1alpha1.GrantStatus {
	a := approvalOf(g.Object)
	if end, ended := v.withdrawal(g, a); ended {
		return statusOf(g, pkiv1alpha1.GrantWithdrawn, end)
	}
	if causes := v.suspensions(g, a); len(causes) > 0 {
		return statusOf(g, pkiv1alpha1.GrantSuspended, causes[0], causes[1:]...)
	}
	return pkiv1alpha1.GrantStatus{State: pkiv1alpha1.GrantActive}
}

func statusOf(g Grant, state pkiv1alpha1.GrantState, first cause, others ...cause) pkiv1alpha1.GrantStatus {
	var message strings.Builder
	fmt.Fprintf(&message, "%s %s %s", g.Kind, g.Name, first.predicate)
	var reasons []string
	for _, other := range others {
		reasons = append(reasons, other.reason)
		message.WriteString(". It also " + other.predicate)
	}
	return pkiv1alpha1.GrantStatus{
		State: state, Reason: first.reason, OtherReasons: strings.Join(reasons, ","), Message: message.String(),
	}
}

func (v View) withdrawal(g Grant, a *approval) (_ cause, ended bool) {
	predatesReplacement, certain := v.predatesReplacement(g, a)
	switch {
	case !g.Expiry.IsZero() && v.Clock.Now().After(g.Expiry.Add(g.GracePeriod)):
		return cause{Expired, "expired at " + printable.Time(g.Expiry)}, true
	case g.Revocation != "":
		return cause{Revoked, g.Revocation}, true
	case g.SignerKeyReplaced:
		return cause{CAReplaced, "is from before the CA of its signer was replaced"}, true
	case predatesReplacement && certain:
		return cause{CAReplaced, "is from before the server's CA was replaced"}, true
	case g.Kind == EnrollmentToken: // creating another is as easy as resuming it
		revoked, _ := v.revokedCreators(g, a)
		return cause{CreatorRevoked, revokedLogin}, len(revoked) > 0
	}
	return cause{}, false
}

// suspensions returns every cause that suspends a grant. Each one ends independently of the others.
func (v View) suspensions(g Grant, a *approval) (causes []cause) {
	add := func(reason, predicate string) { causes = append(causes, cause{reason, predicate}) }
	revoked, unreadable := v.revokedCreators(g, a)
	if len(revoked) > 0 {
		add(CreatorRevoked, revokedLogin+"; an administrator can resume it")
	}
	if len(unreadable) > 0 {
		add(RevocationUnreadable,
			"is suspended: the server cannot read revocation "+unreadable[0]+", which may have ended a login of its creator")
	}
	if predates, _ := v.predatesReplacement(g, a); predates {
		add(CAReplaced, "may be from before the server's CA was replaced; an administrator can resume it")
	}
	if v.predatesRestore(g, a) {
		add(Restored, "is suspended: "+DescribeHold(v.hold))
	}
	if disputes := v.describeDisputes(g, a); disputes != "" {
		add(Disputed, "is suspended: "+disputes)
	}
	if g.MissingSigner != "" {
		add(SignerMissing, "is suspended: "+DescribeMissingSigner(g.MissingSigner))
	}
	if g.LostPermission != "" {
		add(NotPermitted, "is suspended: "+g.LostPermission)
	}
	if g.UnapprovedLogin {
		add(GrantsLogins, "is suspended: the CA of its signer now grants logins, "+
			"which it was not meant to get; an administrator must check that CA and the server's client CAs")
	}
	return causes
}

// DescribeHold explains a hold and how to end it.
func DescribeHold(restore rollback.Restore) string {
	return fmt.Sprintf("self-renewal is on hold, because the server was restored at %s and may have lost revocations; its administrator must %s",
		printable.Time(restore.Time), rollback.Remedy)
}

// DescribeMissingSigner explains that a signer is not configured.
func DescribeMissingSigner(name string) string {
	return fmt.Sprintf("the server does not run signer %q now; its administrator must check --signers-config", name)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/request"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// approval records what had already happened when a user created a grant or took it over. Only later events affect the
// grant. It names those events, because clocks can be wrong.
type approval struct {
	// Users have created, taken over or changed the grant.
	Users []string `json:"users"`
	// Revocations had ended earlier logins of those users.
	Revocations []string `json:"revocations,omitempty"`
	// Lifted are the later revocations whose suspension has been lifted.
	Lifted []string `json:"lifted,omitempty"`
	// HoldID names the hold that was in effect or has been lifted. Hold is its etcd revision, for a hold without an ID.
	HoldID string `json:"holdID,omitempty"`
	Hold   int64  `json:"hold,omitempty"`
	// Disputes has the IDs of the disputes that existed. Lifting a cause adds none.
	Disputes []string `json:"disputes,omitempty"`
	// Time only tells one approval from the next. Lifting a cause keeps it, and so keeps the creator.
	Time time.Time `json:"time"`
}

// approvalOf returns nil for an object from an earlier release.
func approvalOf(object metav1.Object) *approval {
	var a approval
	if err := json.Unmarshal([]byte(object.GetAnnotations()[pkiv1alpha1.ApprovalAnnotation]), &a); err != nil || len(a.Users) == 0 {
		return nil
	}
	return &a
}

// Admission records the approval of tokens and ACME credentials, and keeps users from changing it. It must follow all
// plugins that can change an object.
type Admission struct {
	*Server
	// BootstrapTokens is true if the server accepts bootstrap tokens. Otherwise they are ordinary Secrets.
	BootstrapTokens bool
}

// Handles implements admission.Interface.
func (Admission) Handles(operation admission.Operation) bool {
	return operation == admission.Create || operation == admission.Update
}

// Admit implements admission.MutationInterface.
func (p Admission) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	grant, isGrant := p.grantOf(a.GetObject())
	if !isGrant {
		return nil
	}
	resume := grant.Object.GetAnnotations()[pkiv1alpha1.ResumeAnnotation]
	setAnnotation(grant.Object, pkiv1alpha1.ResumeAnnotation, "")
	lifted := grant.Object.GetAnnotations()[LiftAnnotation]
	setAnnotation(grant.Object, LiftAnnotation, "")
	user := a.GetUserInfo().GetName()
	old, exists := p.grantOf(a.GetOldObject())
	if !exists || hasNewSecret(a) {
		return p.approve(ctx, grant, []string{user})
	}
	stored := old.Object.GetAnnotations()
	resumes := resume != "" && resume != stored[pkiv1alpha1.ResumeAnnotation] && grant.Kind != EnrollmentToken
	if !resumes && !hasNewNames(a) {
		setAnnotation(grant.Object, pkiv1alpha1.ApprovalAnnotation, stored[pkiv1alpha1.ApprovalAnnotation])
		setAnnotation(grant.Object, keyring.ReplacementAnnotation, stored[keyring.ReplacementAnnotation])
		if lifted == "" || lifted == stored[LiftAnnotation] || grant.Kind != ACMECredential {
			return nil
		}
		return p.lift(ctx, a, old, grant.Object, lifted)
	}

	view, err := p.currentFor(ctx, grant)
	if err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	}
	switch status := view.StateOf(old); {
	case status.State == pkiv1alpha1.GrantWithdrawn, status.State == pkiv1alpha1.GrantSuspended && !resumes:
		return admission.NewForbidden(a, errors.New(status.Message))
	case resumes:
		return p.approve(ctx, grant, []string{user})
	}
	// Changing the names does not vouch for the earlier users, who may know the secret.
	users := sets.New(user, old.Creator.Username)
	if earlier := approvalOf(old.Object); earlier != nil {
		users.Insert(earlier.Users...)
	}
	return p.approve(ctx, grant, sets.List(users))
}

func (p Admission) approve(ctx context.Context, grant Grant, users []string) error {
	view, err := p.currentFor(ctx, grant)
	if err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	}
	a := approval{Users: users, HoldID: view.hold.ID, Hold: view.hold.Revision, Disputes: view.disputeIDs(grant), Time: time.Now().UTC()}
	if a.Revocations, err = revocationsBefore(ctx, p.Revocations.LoginsOf(users, nil)); err != nil {
		return err
	}
	if p.Catalog.Own != nil {
		// replacement.Guard refuses a request that arrived before the replacement.
		setAnnotation(grant.Object, keyring.ReplacementAnnotation, p.Catalog.Own().Replacement)
	}
	return a.storeIn(grant.Object)
}

// revocationsBefore returns the names of the logins' revocations. It fails unless they all precede the request.
func revocationsBefore(ctx context.Context, logins []revocation.Login) (names []string, _ error) {
	received, _ := request.ReceivedTimestampFrom(ctx)
	for _, login := range logins {
		if !login.LoadedAt.Before(received) { // authentication may not have seen it
			return nil, apierrors.NewServiceUnavailable("a login of the grant's creator was revoked during this request; send it again")
		}
		names = append(names, login.Revocation)
	}
	return names, nil
}

func (a *approval) storeIn(object metav1.Object) error {
	content, err := json.Marshal(a)
	if err != nil {
		return err
	}
	setAnnotation(object, pkiv1alpha1.ApprovalAnnotation, string(content))
	return nil
}

// grantOf returns the facts that an approval can change.
func (p Admission) grantOf(object runtime.Object) (_ Grant, isGrant bool) {
	switch o := object.(type) {
	case *pkiv1alpha1.EnrollmentToken:
		return Grant{Kind: EnrollmentToken, Name: o.Name, Object: o, Creator: &o.Status.Creator}, true
	case *pkiv1alpha1.ACMECredential:
		return Grant{Kind: ACMECredential, Name: o.Name, Object: o, Creator: &o.Status.Creator}, true
	case *corev1.Secret:
		if p.BootstrapTokens && o.Type == bootstrapapi.SecretTypeBootstrapToken {
			return OfBootstrapToken(o), true
		}
	}
	return Grant{}, false
}

// hasNewSecret reports whether an update turns a bootstrap token into another.
func hasNewSecret(a admission.Attributes) bool {
	secret, isSecret := a.GetObject().(*corev1.Secret)
	const key = bootstrapapi.BootstrapTokenSecretKey
	return isSecret && !bytes.Equal(secret.Data[key], a.GetOldObject().(*corev1.Secret).Data[key])
}

func hasNewNames(a admission.Attributes) bool {
	credential, isCredential := a.GetObject().(*pkiv1alpha1.ACMECredential)
	return isCredential && !slices.Equal(credential.Spec.Names, a.GetOldObject().(*pkiv1alpha1.ACMECredential).Spec.Names)
}

// setAnnotation removes the annotation if the value is empty.
func setAnnotation(object metav1.Object, key, value string) {
	annotations := labels.Merge(object.GetAnnotations(), labels.Set{key: value})
	if value == "" {
		delete(annotations, key)
	}
	object.SetAnnotations(annotations)
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmecredential

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// minExpirationSeconds is the minimum of a CSR.
const (
	minExpirationSeconds = 600
	maxNames             = 1000
)

// Strategy makes a credential's spec immutable, except for its names, and keeps users from changing its status.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.ACMECredential]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate sets the creator. The endpoint has already replaced the rest of the status.
func (Strategy) PrepareForCreate(ctx context.Context, credential *pkiv1alpha1.ACMECredential) {
	credential.Status.Account = ""
	setCreator(ctx, credential)
}

// IsApprovedAgain reports whether an update changes a credential's names or takes it over. Its user then becomes the
// creator. Lifting one cause of a suspension does neither, and keeps the time of the approval.
func IsApprovedAgain(credential, old *pkiv1alpha1.ACMECredential) bool {
	approved := approvalTime(credential)
	isTakenOver := !approved.IsZero() && !approved.Equal(approvalTime(old))
	return isTakenOver || !slices.Equal(credential.Spec.Names, old.Spec.Names)
}

// approvalTime is zero for a credential from a release that stored no approval.
func approvalTime(credential *pkiv1alpha1.ACMECredential) time.Time {
	var approval struct {
		Time time.Time `json:"time"`
	}
	if json.Unmarshal([]byte(credential.Annotations[pkiv1alpha1.ApprovalAnnotation]), &approval) != nil {
		return time.Time{}
	}
	return approval.Time
}

func setCreator(ctx context.Context, credential *pkiv1alpha1.ACMECredential) {
	credential.Status.Creator = pkiv1alpha1.Requester{}
	if u, ok := request.UserFrom(ctx); ok {
		extra := map[string]certificatesv1.ExtraValue{}
		for key, values := range u.GetExtra() {
			extra[key] = values
		}
		credential.Status.Creator = pkiv1alpha1.Requester{Username: u.GetName(), UID: u.GetUID(), Groups: u.GetGroups(), Extra: extra}
	}
}

// PrepareForUpdate keeps the old status. Only the server can mark a credential as used, and nobody can undo that.
func (Strategy) PrepareForUpdate(ctx context.Context, credential, old *pkiv1alpha1.ACMECredential) {
	account := credential.Status.Account
	credential.Status = *old.Status.DeepCopy()
	if requestctx.HasServerUser(ctx) && old.Status.Account == "" {
		credential.Status.Account = account
	}
	if IsApprovedAgain(credential, old) {
		setCreator(ctx, credential)
	}
}

// Validate validates a new credential.
func (Strategy) Validate(_ context.Context, credential *pkiv1alpha1.ACMECredential) field.ErrorList {
	spec, path := credential.Spec, field.NewPath("spec")
	errs := slices.Concat(
		validation.ValidateObjectMetaAccessor(credential, false, validation.NameIsDNSLabel, field.NewPath("metadata")),
		forbidFinalizers(credential),
		certificates.ValidateSignerName(spec.SignerName, path.Child("signerName")),
		validateNames(spec.Names),
	)
	if len(spec.CreatorKey) != acmecred.KeySize {
		errs = append(errs, field.Invalid(path.Child("creatorKey"), field.OmitValueType{}, "must be an X25519 public key of 32 bytes"))
	}
	if spec.ExpirationTime.IsZero() {
		errs = append(errs, field.Required(path.Child("expirationTime"), ""))
	}
	if seconds := spec.ExpirationSeconds; seconds != nil && *seconds < minExpirationSeconds {
		errs = append(errs, field.Invalid(path.Child("expirationSeconds"), *seconds, "must be at least 600"))
	}
	return errs
}

func validateNames(names []string) (errs field.ErrorList) {
	path := field.NewPath("spec", "names")
	if len(names) == 0 {
		return field.ErrorList{field.Required(path, "")}
	} else if len(names) > maxNames {
		return field.ErrorList{field.TooMany(path, len(names), maxNames)}
	}
	for i, pattern := range names {
		if err := acmecred.ValidatePattern(pattern); err != nil {
			errs = append(errs, field.Invalid(path.Index(i), pattern, err.Error()))
		}
	}
	return errs
}

// ValidateUpdate rejects changes to the spec, except to its names.
func (Strategy) ValidateUpdate(_ context.Context, credential, old *pkiv1alpha1.ACMECredential) field.ErrorList {
	errs := forbidFinalizers(credential)
	if !slices.Equal(credential.Spec.Names, old.Spec.Names) {
		errs = append(errs, validateNames(credential.Spec.Names)...)
	}
	rest := credential.Spec
	rest.Names = old.Spec.Names
	if !equality.Semantic.DeepEqual(rest, old.Spec) {
		errs = append(errs, field.Forbidden(field.NewPath("spec"), "is immutable, except for names"))
	}
	return errs
}

func forbidFinalizers(credential *pkiv1alpha1.ACMECredential) field.ErrorList {
	if len(credential.Finalizers) == 0 {
		return nil
	}
	path := field.NewPath("metadata", "finalizers")
	return field.ErrorList{field.Forbidden(path, "the deletion of a credential must take effect at once")}
}

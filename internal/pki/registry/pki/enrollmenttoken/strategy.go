// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollmenttoken

import (
	"context"
	"regexp"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

const (
	// minExpirationSeconds is the minimum of a CSR.
	minExpirationSeconds = 600
	maxSANs              = 1000
	maxNameBytes         = 4096
)

var hashPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)

// Strategy makes a token's spec immutable, and keeps users from changing its status.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.EnrollmentToken]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate replaces the status with the creator.
func (Strategy) PrepareForCreate(ctx context.Context, token *pkiv1alpha1.EnrollmentToken) {
	token.Status = pkiv1alpha1.EnrollmentTokenStatus{}
	creator, ok := request.UserFrom(ctx)
	if !ok {
		return
	}
	token.Status.Creator = pkiv1alpha1.Requester{
		Username: creator.GetName(), UID: creator.GetUID(), Groups: creator.GetGroups(), Extra: map[string]certificatesv1.ExtraValue{},
	}
	for key, values := range creator.GetExtra() {
		token.Status.Creator.Extra[key] = values
	}
}

// PrepareForUpdate keeps the old status. Only the server can mark a token as used, and nobody can undo that.
func (Strategy) PrepareForUpdate(ctx context.Context, token, old *pkiv1alpha1.EnrollmentToken) {
	wanted := token.Status
	token.Status = *old.Status.DeepCopy()
	if requestctx.HasServerUser(ctx) && old.Status.UseTime == nil {
		token.Status.UseTime, token.Status.SerialNumber = wanted.UseTime, wanted.SerialNumber
	}
}

// Validate validates a new token. Its name has no dots, because they separate the parts of the bearer token.
func (Strategy) Validate(_ context.Context, token *pkiv1alpha1.EnrollmentToken) field.ErrorList {
	spec, path := token.Spec, field.NewPath("spec")
	errs := slices.Concat(
		validation.ValidateObjectMetaAccessor(token, false, validation.NameIsDNSLabel, field.NewPath("metadata")),
		forbidFinalizers(token),
		certificates.ValidateSignerName(spec.SignerName, path.Child("signerName")),
		validateSubject(spec.Subject, path.Child("subject")),
		validateSANs(spec.SubjectAltNames, path.Child("subjectAltNames")),
		validateUsages(spec.Usages, path.Child("usages")),
	)
	if !hashPattern.MatchString(spec.SecretHash) {
		// Omit the value, which may be the secret itself.
		errs = append(errs, field.Invalid(path.Child("secretHash"), field.OmitValueType{}, "must be a SHA-256 hash in 64 lowercase hexadecimal digits"))
	}
	if spec.ExpirationTime.IsZero() {
		errs = append(errs, field.Required(path.Child("expirationTime"), ""))
	}
	if spec.Subject == "" && len(spec.SubjectAltNames) == 0 {
		errs = append(errs, field.Required(path, "set subject or subjectAltNames"))
	}
	if seconds := spec.ExpirationSeconds; seconds != nil && *seconds < minExpirationSeconds {
		errs = append(errs, field.Invalid(path.Child("expirationSeconds"), *seconds, "must be at least 600"))
	}
	return errs
}

// ValidateUpdate rejects changes to the spec.
func (Strategy) ValidateUpdate(_ context.Context, token, old *pkiv1alpha1.EnrollmentToken) field.ErrorList {
	errs := forbidFinalizers(token)
	if !equality.Semantic.DeepEqual(token.Spec, old.Spec) {
		errs = append(errs, field.Forbidden(field.NewPath("spec"), "is immutable"))
	}
	return errs
}

func forbidFinalizers(token *pkiv1alpha1.EnrollmentToken) field.ErrorList {
	if len(token.Finalizers) > 0 {
		return field.ErrorList{field.Forbidden(field.NewPath("metadata", "finalizers"), "the deletion of a token must take effect at once")}
	}
	return nil
}

func validateSubject(subject string, path *field.Path) field.ErrorList {
	if len(subject) > maxNameBytes {
		return field.ErrorList{field.TooLong(path, "", maxNameBytes)}
	}
	name, err := x509name.ParseDNText(subject)
	if err != nil {
		return field.ErrorList{field.Invalid(path, subject, err.Error())}
	}
	if slices.Contains(name.Values()["O"], user.SystemPrivilegedGroup) {
		return field.ErrorList{field.Forbidden(path, "a token cannot yield a certificate for the group "+user.SystemPrivilegedGroup)}
	}
	return nil
}

func validateSANs(sans []string, path *field.Path) (errs field.ErrorList) {
	if len(sans) > maxSANs {
		return field.ErrorList{field.TooMany(path, len(sans), maxSANs)}
	}
	for i, text := range sans {
		if len(text) > maxNameBytes {
			errs = append(errs, field.TooLong(path.Index(i), "", maxNameBytes))
		} else if _, err := x509name.ParseSANText(text); err != nil {
			errs = append(errs, field.Invalid(path.Index(i), text, err.Error()))
		}
	}
	return errs
}

func validateUsages(usages []certificatesv1.KeyUsage, path *field.Path) (errs field.ErrorList) {
	if len(usages) == 0 {
		return field.ErrorList{field.Required(path, "")}
	}
	known := certificates.KnownUsages()
	for i, usage := range usages {
		switch {
		case !slices.Contains(known, usage):
			errs = append(errs, field.NotSupported(path.Index(i), usage, known))
		case slices.Index(usages, usage) < i:
			errs = append(errs, field.Duplicate(path.Index(i), usage))
		case usage == certificatesv1.UsageCertSign || usage == certificatesv1.UsageCRLSign:
			errs = append(errs, field.Forbidden(path.Index(i), "a token cannot yield a CA certificate"))
		}
	}
	return errs
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	tokenstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/enrollmenttoken/storage"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// maxTokenLifetime includes a margin for the creator's clock.
	maxTokenLifetime = 30*24*time.Hour + 5*time.Minute
	// tokenRetention is how long an expired token is kept, so that its holder and its creator can see what happened.
	tokenRetention = time.Hour
	cleanupPeriod  = time.Minute
)

// RefuseTokens returns the endpoint for a server without a Service, on which the creation of EnrollmentTokens fails.
func RefuseTokens(generated *tokenstorage.REST) rest.Storage {
	return &tokenEndpoint{REST: generated, check: func(context.Context, *pkiv1alpha1.EnrollmentToken) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{
			Status: metav1.StatusFailure, Code: http.StatusMethodNotAllowed, Reason: metav1.StatusReasonMethodNotAllowed,
			Message: "enrollment tokens need a standalone server; in aggregated mode, the cluster authenticates all requests",
		}}
	}}
}

// tokenEndpoint checks each new token after validation, whether create or server-side apply makes it. This is not an admission
// plugin, because plugins can be disabled.
type tokenEndpoint struct {
	*tokenstorage.REST
	check func(context.Context, *pkiv1alpha1.EnrollmentToken) error
	// setStates is nil on a server that has no tokens.
	setStates func(context.Context, []pkiv1alpha1.EnrollmentToken)
}

// Get implements rest.Getter.
func (e *tokenEndpoint) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	obj, err := e.REST.Get(ctx, name, options)
	if err != nil || e.setStates == nil {
		return obj, err
	}
	tokens := []pkiv1alpha1.EnrollmentToken{*obj.(*pkiv1alpha1.EnrollmentToken)}
	e.setStates(ctx, tokens)
	return &tokens[0], nil
}

// List implements rest.Lister.
func (e *tokenEndpoint) List(ctx context.Context, options *metainternalversion.ListOptions) (runtime.Object, error) {
	list, err := e.REST.List(ctx, options)
	if err == nil && e.setStates != nil {
		e.setStates(ctx, list.(*pkiv1alpha1.EnrollmentTokenList).Items)
	}
	return list, err
}

// Create implements rest.Creater.
func (e *tokenEndpoint) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	return e.REST.Create(ctx, obj, e.withCheck(validate), options)
}

// Update implements rest.Updater.
func (e *tokenEndpoint) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc,
	forceAllowCreate bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return e.REST.Update(ctx, name, info, e.withCheck(validateCreate), validateUpdate, forceAllowCreate, options)
}

func (e *tokenEndpoint) withCheck(validate rest.ValidateObjectFunc) rest.ValidateObjectFunc {
	return func(ctx context.Context, obj runtime.Object) error {
		if err := e.check(ctx, obj.(*pkiv1alpha1.EnrollmentToken)); err != nil || validate == nil {
			return err
		}
		return validate(ctx, obj)
	}
}

func (s *Service) checkNewToken(ctx context.Context, token *pkiv1alpha1.EnrollmentToken) error {
	spec, path := token.Spec, field.NewPath("spec")
	certrecords.AuditNames(ctx, spec.SignerName, spec.Subject, spec.SubjectAltNames)
	creator, _ := request.UserFrom(ctx) // every request has one after authentication
	lacks, err := s.permissions().Lacked(ctx, creator, spec.SignerName)
	if err != nil {
		return apierrors.NewServiceUnavailable(err.Error())
	} else if lacks != "" {
		return apierrors.NewForbidden(schema.GroupResource{Group: s.Group, Resource: tokensResource}, token.Name,
			errors.New("a token approves its certificate: "+lacks))
	}
	var errs field.ErrorList
	if now := s.Clock.Now(); !spec.ExpirationTime.After(now) || spec.ExpirationTime.Sub(now) > maxTokenLifetime {
		errs = append(errs, field.Invalid(path.Child("expirationTime"), printable.Time(spec.ExpirationTime.Time), "must be within 30 days after the server's time, "+printable.Time(now)))
	}
	if s.FindSigner(spec.SignerName) == nil {
		errs = append(errs, field.Invalid(path.Child("signerName"), spec.SignerName, "this server does not run that signer"))
	}
	if len(errs) > 0 {
		return apierrors.NewInvalid(schema.GroupKind{Group: s.Group, Kind: "EnrollmentToken"}, token.Name, errs)
	}
	s.warnIfNameIsInUse(ctx, creator, spec)
	return nil
}

// warnIfNameIsInUse names a valid certificate that has one of a new token's names. A creator who may not list records
// learns only about those of the token's signer.
func (s *Service) warnIfNameIsInUse(ctx context.Context, creator user.Info, spec pkiv1alpha1.EnrollmentTokenSpec) {
	const (
		timeout    = 2 * time.Second
		maxRecords = 200
	)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	records, err := s.RecordsWithName(ctx, spec.Subject, spec.SubjectAltNames, maxRecords)
	if err != nil {
		warning.AddWarning(ctx, "", "cannot check whether the name already has a certificate: "+err.Error())
	}
	mayList, _, _ := s.authorizer.Authorize(ctx, authorizer.AttributesRecord{
		User: creator, Verb: "list", APIGroup: s.Group, Resource: recordsResource, ResourceRequest: true,
	})
	records = slices.DeleteFunc(records, func(r *pkiv1alpha1.IssuedCertificate) bool {
		maySee := r.Spec.SignerName == spec.SignerName || mayList == authorizer.DecisionAllow
		return r.State(s.Clock.Now()) != pkiv1alpha1.StateValid || !maySee
	})
	if len(records) == 0 {
		return
	}
	latest := slices.MaxFunc(records, func(a, b *pkiv1alpha1.IssuedCertificate) int {
		return a.Spec.NotAfter.Compare(b.Spec.NotAfter.Time)
	}).Spec
	warning.AddWarning(ctx, "", fmt.Sprintf(
		"%s already has certificate %s from signer %s, valid until %s; using the token does not revoke it",
		cmp.Or(strings.Join(latest.SubjectAltNames[:min(len(latest.SubjectAltNames), 3)], ", "), latest.Subject),
		latest.SerialNumber, latest.SignerName, printable.Time(latest.NotAfter.Time)))
}

// getToken returns errUnknownToken both for a missing token and for a wrong secret.
func (s *Service) getToken(ctx context.Context, secret enrollauth.Token, resourceVersion string) (*pkiv1alpha1.EnrollmentToken, error) {
	if s.tokens == nil {
		return nil, errUnknownToken
	}
	obj, err := s.tokens.Get(requestctx.WithServerUser(ctx), secret.Name, &metav1.GetOptions{ResourceVersion: resourceVersion})
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, err
	}
	if token, ok := obj.(*pkiv1alpha1.EnrollmentToken); ok && err == nil && secret.Matches(token.Spec.SecretHash) {
		return token, nil
	}
	return nil, errUnknownToken
}

// validToken reads a token from etcd, and fails unless it is active. It may have been used.
func (s *Service) validToken(ctx context.Context, secret enrollauth.Token) (*pkiv1alpha1.EnrollmentToken, error) {
	token, err := s.getToken(ctx, secret, "")
	if errors.Is(err, errUnknownToken) {
		return nil, unauthorized("Unauthorized")
	} else if err != nil {
		return nil, unavailable(err)
	}
	view, err := s.State.Current(ctx)
	if err != nil {
		return nil, unavailable(err)
	}
	return token, s.check(view, tokenFacts(token))
}

// Run deletes expired tokens until ctx is done. Call it after Endpoint. Deletion is idempotent, so every replica does it.
func (s *Service) Run(ctx context.Context) {
	for s.tokens != nil {
		if !sleep.For(ctx, cleanupPeriod) {
			return
		}
		if err := deleteExpired(requestctx.WithServerUser(ctx), s.tokens, s.SteadyClock.Now()); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete expired enrollment tokens; will retry")
		}
	}
}

type tokenStore interface {
	List(context.Context, *metainternalversion.ListOptions) (runtime.Object, error)
	rest.GracefulDeleter
}

func deleteExpired(ctx context.Context, tokens tokenStore, now time.Time) error {
	list, err := tokens.List(ctx, &metainternalversion.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return err
	}
	for _, token := range list.(*pkiv1alpha1.EnrollmentTokenList).Items {
		if now.Sub(token.Spec.ExpirationTime.Time) > tokenRetention {
			_, _, err := tokens.Delete(ctx, token.Name, rest.ValidateAllObjectFunc, metav1.NewPreconditionDeleteOptions(string(token.UID)))
			if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
				return err
			}
		}
	}
	return nil
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/klog/v2"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

// now is the time of the strategies' fake clock. It equals the start time of a synctest bubble, so upstream's time.Now
// agrees with it.
func now() time.Time { return time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC) }

// typedStrategy is implemented by all strategies of this package.
type typedStrategy interface {
	PrepareForCreate(ctx context.Context, csr *certificatesv1.CertificateSigningRequest)
	Validate(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) field.ErrorList
	WarningsOnCreate(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) []string
	Canonicalize(csr *certificatesv1.CertificateSigningRequest)
	PrepareForUpdate(ctx context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest)
	ValidateUpdate(ctx context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList
	WarningsOnUpdate(ctx context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) []string
	AllowCreateOnUpdate(ctx context.Context) bool
	AllowUnconditionalUpdate(ctx context.Context) bool
}

// endpoint wraps a typed strategy in the rest interfaces, as the generated storage package does.
type endpoint struct {
	rest.DeclarativeValidation
	names.NameGenerator
	typedStrategy typedStrategy
}

var (
	_ rest.RESTCreateStrategy            = endpoint{}
	_ rest.RESTUpdateStrategy            = endpoint{}
	_ rest.DeclarativeValidationStrategy = endpoint{}
)

func (endpoint) NamespaceScoped() bool { return false }

func (e endpoint) PrepareForCreate(ctx context.Context, obj runtime.Object) {
	e.typedStrategy.PrepareForCreate(ctx, obj.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) Validate(ctx context.Context, obj runtime.Object) field.ErrorList {
	return e.typedStrategy.Validate(ctx, obj.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) WarningsOnCreate(ctx context.Context, obj runtime.Object) []string {
	return e.typedStrategy.WarningsOnCreate(ctx, obj.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) Canonicalize(obj runtime.Object) {
	e.typedStrategy.Canonicalize(obj.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) PrepareForUpdate(ctx context.Context, obj, old runtime.Object) {
	e.typedStrategy.PrepareForUpdate(ctx, obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) ValidateUpdate(ctx context.Context, obj, old runtime.Object) field.ErrorList {
	return e.typedStrategy.ValidateUpdate(ctx, obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) WarningsOnUpdate(ctx context.Context, obj, old runtime.Object) []string {
	return e.typedStrategy.WarningsOnUpdate(ctx, obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest))
}

func (e endpoint) AllowCreateOnUpdate(ctx context.Context) bool {
	return e.typedStrategy.AllowCreateOnUpdate(ctx)
}

func (e endpoint) AllowUnconditionalUpdate(ctx context.Context) bool {
	return e.typedStrategy.AllowUnconditionalUpdate(ctx)
}

// newEndpoint returns the endpoint of a subresource, or the main endpoint for "".
func newEndpoint(t *testing.T, subresource string) endpoint {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := certificates.Install(scheme, certificatesv1.SchemeGroupVersion); err != nil {
		t.Fatal(err)
	}
	clock := clocktesting.NewFakePassiveClock(now())
	main := certificatesigningrequest.NewStrategy()
	e := endpoint{DeclarativeValidation: rest.DeclarativeValidation{Scheme: scheme}, NameGenerator: names.SimpleNameGenerator, typedStrategy: main}
	switch subresource {
	case "status":
		e.typedStrategy = certificatesigningrequest.NewStatusStrategy(main, clock)
	case "approval":
		e.typedStrategy = certificatesigningrequest.NewApprovalStrategy(main, clock)
	}
	return e
}

// requestContext returns the context of a request to a subresource, or to the main endpoint for "". requestor may be
// nil. Logs about mismatches between declarative and hand-written validation are discarded.
func requestContext(ctx context.Context, subresource string, requestor user.Info) context.Context {
	ctx = klog.NewContext(ctx, klog.Logger{})
	ctx = genericapirequest.WithNamespace(ctx, metav1.NamespaceNone)
	ctx = genericapirequest.WithRequestInfo(ctx, &genericapirequest.RequestInfo{
		IsResourceRequest: true, APIGroup: "certificates.k8s.io", APIVersion: "v1", Resource: "certificatesigningrequests", Subresource: subresource,
	})
	if requestor != nil {
		ctx = genericapirequest.WithUser(ctx, requestor)
	}
	return ctx
}

// causes returns the "field: message" pairs of a validation error, or nil if err is nil.
func causes(t *testing.T, err error) []string {
	t.Helper()
	if err == nil {
		return nil
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) || !apierrors.IsInvalid(err) {
		t.Fatalf("got %v, want a validation error", err)
	}
	var texts []string
	for _, cause := range status.Status().Details.Causes {
		texts = append(texts, cause.Field+": "+cause.Message)
	}
	return texts
}

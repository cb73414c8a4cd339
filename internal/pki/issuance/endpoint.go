// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package issuance serves CertificateIssuances. In one request, it takes a CSR that is never stored through the steps of a stored
// one: admission, approval, signing and recording. See ADR 0025.
package issuance

import (
	"context"
	"errors"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	issuancestorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificateissuance/storage"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// approvalAnnotation is the audit annotation that says what approved a request.
const approvalAnnotation = "pki.pinnace.dev/approved-by"

// Config configures the endpoint.
type Config struct {
	// Group and CSRGroup are the names under which pki.pinnace.dev and certificates.k8s.io are served.
	Group, CSRGroup string
	Authorizer      authorizer.UnconditionalAuthorizer
	Admission       Admission
	// Signers is nil if this server does not run the signing controller.
	Signers *Signers
	// Authorities reads CertificateAuthorities. SingleReplica is true if no other process can change a CA.
	Authorities   rest.Getter
	SingleReplica bool
	Recorder      certrecords.Recorder
	// RecordStore is the REST storage of IssuedCertificates.
	RecordStore rest.Creater
	// Grants is nil in aggregated mode.
	Grants Grants
}

// Endpoint adds signing to the generated endpoint, which validates and admits the CertificateIssuance itself.
func (c Config) Endpoint(generated *issuancestorage.REST) rest.Storage {
	initMetrics()
	return &endpoint{REST: generated, config: &c}
}

type endpoint struct {
	*issuancestorage.REST
	config *Config
}

// OwnReview tells the installer that this endpoint need not behave like the reviews of kube-apiserver.
func (*endpoint) OwnReview() {}

// Create implements rest.Creater.
func (e *endpoint) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	obj, err := e.REST.Create(ctx, obj, validate, options)
	if err != nil {
		return nil, err
	}
	a := &attempt{Config: e.config, request: obj.(*pkiv1alpha1.CertificateIssuance), dryRun: dryrun.IsDryRun(options.DryRun), began: time.Now()}
	err = a.run(ctx)
	if err != nil || a.dryRun {
		a.auditRequest(ctx)
	}
	if !a.dryRun {
		a.count(err)
	}
	if err != nil {
		return nil, statusError(ctx, a.request.Name, err)
	}
	return a.request, nil
}

// attempt is the state of one request.
type attempt struct {
	*Config
	request *pkiv1alpha1.CertificateIssuance
	dryRun  bool
	began   time.Time

	// The steps set the remaining fields. The grant is nil for an ordinary user, and the rule is empty unless one approved.
	grant     Grant
	requester user.Info
	signer    *signing.Signer
	rule      string
	result    signing.Result
	// edited is the request with the names that a grant has chosen, or nil. Its signature does not match.
	edited []byte
	// repeated is true if the response has the certificate of an earlier request.
	repeated bool
}

func (a *attempt) run(ctx context.Context) error {
	if err := a.identify(ctx); err != nil {
		return err
	}
	if repeated, err := a.respondAgain(ctx); repeated || err != nil {
		return err
	}
	csr, err := a.admitCreate(ctx)
	if err != nil {
		return err
	}
	if a.signer, err = a.findSigner(ctx, csr.Spec.SignerName); err != nil {
		return err
	}
	if a.grant != nil {
		if err := a.grant.Check(ctx, csr.Spec); err != nil {
			return err
		}
	}
	if csr, err = a.approve(ctx, csr); err != nil {
		return err
	}
	if err := a.sign(ctx, csr); err != nil {
		return err
	}
	record := certrecords.Direct(a.result.Certificate, csr, a.request.Name)
	if a.signer.SelfRenewal() {
		certrecords.AllowSelfRenewal(record, a.result.Certificate, csr, a.signer.Lifetime(nil))
	}
	if a.grant != nil {
		if err := a.grant.Complete(Signed{CSR: csr, Signer: a.signer, Certificate: a.result.Certificate, Record: record}); err != nil {
			return err
		}
	}
	if err := a.record(ctx, record); err != nil {
		// A concurrent copy of this request may have used the grant first.
		if repeated, againErr := a.respondAgain(ctx); repeated || againErr != nil {
			return againErr
		}
		return err
	}
	a.warnAboutDifferences(ctx)
	a.respond(ctx, record, a.result.Chain)
	return nil
}

// respondAgain responds with the certificate that the grant has already yielded for this request, if there is one.
func (a *attempt) respondAgain(ctx context.Context) (repeated bool, _ error) {
	if a.grant == nil {
		return false, nil
	}
	record, chain, err := a.grant.Previous(ctx, a.request)
	a.repeated = record != nil
	if a.repeated {
		a.respond(ctx, record, chain)
	}
	return a.repeated, err
}

// auditRequest adds the requested names to the audit event of a request that yields no certificate.
func (a *attempt) auditRequest(ctx context.Context) {
	if parsed, err := certificates.ParseRequest(a.request.Spec.Request); err == nil {
		certrecords.AuditNames(ctx, a.request.Spec.SignerName, certrecords.Name(parsed.RawSubject), certrecords.AltNames(parsed.Extensions))
	}
}

// OmittedNamesWarning starts a warning that the commands replace with their own. HTTP warnings have no type, so it must not change.
const OmittedNamesWarning = "the certificate omits names"

// warnAboutDifferences reports how the certificate differs from the request. It reports the lifetime only if the client cannot
// compare it: a dry run returns no certificate, and a renewal need not know what its first certificate was granted.
func (a *attempt) warnAboutDifferences(ctx context.Context) {
	warn := func(format string, args ...any) { warning.AddWarning(ctx, "", fmt.Sprintf(format, args...)) }
	if a.result.DroppedNames != "" {
		start := OmittedNamesWarning
		if a.dryRun {
			start = "the certificate would omit names"
		}
		warn("%s that signer %s does not allow: %s", start, a.signer.Name(), a.result.DroppedNames)
	}
	spec, certificate := a.request.Spec, a.result.Certificate
	if renewal := a.grant != nil && a.grant.Approved(); (!a.dryRun && !renewal) || spec.ExpirationSeconds == nil {
		return
	}
	shortens, extends := "has shortened", "has extended"
	if a.dryRun {
		shortens, extends = "would shorten", "would extend"
	}
	switch lifetime, requested := certificate.NotAfter.Sub(certificate.NotBefore), time.Duration(*spec.ExpirationSeconds)*time.Second; {
	case lifetime < requested:
		warn("signer %s %s the lifetime to %s", spec.SignerName, shortens, duration.HumanDuration(lifetime))
	case lifetime > requested+certs.Backdate: // backdating adds to a short lifetime
		warn("signer %s %s the lifetime to %s", spec.SignerName, extends, duration.HumanDuration(lifetime))
	}
}

// respond releases a certificate, except in a dry run.
func (a *attempt) respond(ctx context.Context, record *pkiv1alpha1.IssuedCertificate, chain []byte) {
	if !a.dryRun {
		certrecords.AuditIssued(ctx, record)
		a.request.Status = pkiv1alpha1.CertificateIssuanceStatus{
			Certificate: chain, SerialNumber: record.Spec.SerialNumber, SelfRenewal: record.Spec.SelfRenewal != nil,
		}
	}
}

// identify finds the grant, if there is one, and the user for whom the certificate is requested.
func (a *attempt) identify(ctx context.Context) (err error) {
	var found bool
	if a.requester, found = request.UserFrom(ctx); !found {
		return errors.New("the request has no user")
	}
	if a.grant, _ = ctx.Value(grantKey{}).(Grant); a.grant == nil && a.Grants != nil {
		if a.grant, err = a.Grants.Find(ctx); err != nil {
			return err
		}
	}
	var pkiGroup string
	if a.grant != nil {
		a.requester, pkiGroup = UserOf(a.grant.Requester()), a.Group
	}
	denial, err := Denial(ctx, a.Authorizer, a.requester, a.CSRGroup, pkiGroup)
	if denial != "" {
		return a.forbidden(errors.New(denial))
	}
	return err
}

// UserOf returns a stored requester as a user.
func UserOf(r pkiv1alpha1.Requester) user.Info {
	extra := make(map[string][]string, len(r.Extra))
	for key, values := range r.Extra {
		extra[key] = values
	}
	return &user.DefaultInfo{Name: r.Username, UID: r.UID, Groups: r.Groups, Extra: extra}
}

func (a *attempt) sign(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (err error) {
	signer := a.signer
	if a.edited != nil {
		signer = signer.WithVerifiedRequest(a.edited)
	}
	if a.dryRun {
		a.result, err = signer.DryRun(csr)
	} else {
		a.result, err = signer.Issue(csr)
	}
	if err != nil {
		return err
	}
	issued := csr.DeepCopy()
	issued.Status.Certificate = a.result.Chain
	return a.admitUpdate(ctx, requestctx.ServerUser(), "status", issued, csr)
}

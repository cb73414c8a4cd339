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
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
	issuancestorage "github.com/pinnace-io/pinnace/pkg/registry/pki/certificateissuance/storage"
)

// The keys of the audit annotations.
const (
	signerAnnotation   = "pki.pinnace.dev/signer"
	approvalAnnotation = "pki.pinnace.dev/approved-by"
	serialAnnotation   = "pki.pinnace.dev/serial-number"
)

// Config configures the endpoint.
type Config struct {
	// CSRGroup is the name under which certificates.k8s.io is served.
	CSRGroup   string
	Authorizer authorizer.UnconditionalAuthorizer
	Admission  Admission
	// Signers is nil if this server does not run the signing controller.
	Signers *Signers
	// Authorities reads CertificateAuthorities. SingleReplica is true if no other process can change a CA.
	Authorities   rest.Getter
	SingleReplica bool
	Records       RecordStore
	Revocations   Revocations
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
}

func (a *attempt) run(ctx context.Context) error {
	if err := a.identify(ctx); err != nil {
		return err
	}
	if a.grant != nil && a.grant.Previous() != nil {
		a.respond(ctx, *a.grant.Previous())
		return nil
	}
	csr, err := a.admitCreate(ctx)
	if err != nil {
		return err
	}
	audit.AddAuditAnnotation(ctx, signerAnnotation, csr.Spec.SignerName)
	if a.signer, err = a.findSigner(ctx, csr.Spec.SignerName); err != nil {
		return err
	}
	if csr, err = a.approve(ctx, csr); err != nil {
		return err
	}
	if err := a.sign(ctx, csr); err != nil {
		return err
	}
	record := certrecords.Direct(a.result.Certificate, csr, a.request.Name, a.signer.SelfRenewal())
	if a.grant != nil {
		if err := a.grant.Complete(ctx, a.result.Certificate, record); err != nil {
			return err
		}
	}
	if a.dryRun {
		err = a.checkRevocations(ctx)
	} else {
		err = a.store(ctx, record)
	}
	if err != nil {
		return err
	}
	a.warnAboutDifferences(ctx)
	a.respond(ctx, pkiv1alpha1.CertificateIssuanceStatus{
		Certificate: a.result.Chain, SerialNumber: record.Spec.SerialNumber, SelfRenewal: record.Spec.SelfRenewal != nil,
	})
	return nil
}

// warnAboutDifferences reports how the certificate differs from the request. Only a dry run reports the lifetime, because its client
// has no certificate to read it from.
func (a *attempt) warnAboutDifferences(ctx context.Context) {
	warn := func(format string, args ...any) { warning.AddWarning(ctx, "", fmt.Sprintf(format, args...)) }
	if a.result.DroppedNames != "" {
		verb := "omits"
		if a.dryRun {
			verb = "would omit"
		}
		warn("the certificate %s names that signer %s does not allow: %s", verb, a.signer.Name(), a.result.DroppedNames)
	}
	spec, certificate := a.request.Spec, a.result.Certificate
	if !a.dryRun || spec.ExpirationSeconds == nil {
		return
	}
	switch lifetime, requested := certificate.NotAfter.Sub(certificate.NotBefore), time.Duration(*spec.ExpirationSeconds)*time.Second; {
	case lifetime < requested:
		warn("signer %s would shorten the lifetime to %s", spec.SignerName, duration.HumanDuration(lifetime))
	case lifetime > requested+certgen.Backdate: // backdating adds to a short lifetime
		warn("signer %s would extend the lifetime to %s", spec.SignerName, duration.HumanDuration(lifetime))
	}
}

// respond releases a certificate, except in a dry run.
func (a *attempt) respond(ctx context.Context, status pkiv1alpha1.CertificateIssuanceStatus) {
	if !a.dryRun {
		audit.AddAuditAnnotation(ctx, serialAnnotation, status.SerialNumber)
		a.request.Status = status
	}
}

// identify finds the grant, if there is one, and the user for whom the certificate is requested.
func (a *attempt) identify(ctx context.Context) (err error) {
	var found bool
	if a.requester, found = request.UserFrom(ctx); !found {
		return errors.New("the request has no user")
	}
	if a.Grants != nil {
		a.grant, err = a.Grants.Find(ctx, a.request)
	}
	if err != nil {
		return err
	} else if a.grant == nil {
		return a.checkNotDenied(ctx)
	}
	r := a.grant.Requester()
	extra := make(map[string][]string, len(r.Extra))
	for key, values := range r.Extra {
		extra[key] = values
	}
	a.requester = &user.DefaultInfo{Name: r.Username, UID: r.UID, Groups: r.Groups, Extra: extra}
	return nil
}

func (a *attempt) sign(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (err error) {
	if a.dryRun {
		a.result, err = a.signer.DryRun(csr)
	} else {
		a.result, err = a.signer.Issue(csr)
	}
	if err != nil {
		return err
	}
	issued := csr.DeepCopy()
	issued.Status.Certificate = a.result.Chain
	return a.admitUpdate(ctx, serverUser(), "status", issued, csr)
}

// serverUser returns the user of the loopback client, as whom the controllers approve, sign and record.
func serverUser() user.Info {
	return &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.AllAuthenticated, user.SystemPrivilegedGroup}}
}

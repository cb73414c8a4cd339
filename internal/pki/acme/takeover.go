// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// tryTakeover refuses a new creator whose orders would fail, because admission and the signer's rules see the creator.
// A refusal that the previous creator gets too is only a warning, as it can depend on the client's CSR.
func (s *Server) tryTakeover(ctx context.Context, credential, old *pkiv1alpha1.ACMECredential) error {
	creator, spec := credential.Status.Creator, credential.Spec
	if equality.Semantic.DeepEqual(creator, old.Status.Creator) {
		return nil
	}
	signer := s.FindSigner(spec.SignerName)
	if signer == nil {
		return s.refuse(credential, "a new creator needs a trial request, but "+grantstate.DescribeMissingSigner(spec.SignerName))
	}
	key, err := certs.GenerateKey()
	if err != nil {
		return err
	}
	for _, pattern := range spec.Names {
		name := acmecred.Example(pattern)
		trial := pkiv1alpha1.CertificateIssuanceSpec{
			SignerName: spec.SignerName, Usages: usagesOf(signer), ExpirationSeconds: spec.ExpirationSeconds,
		}
		if trial.Request, err = requestFor(name, key); err != nil {
			return err
		}
		refusal := s.tryAs(ctx, creator, trial)
		if refusal == nil {
			continue
		}
		message := fmt.Sprintf("a trial request for %s as user %q failed: %v", name, creator.Username, refusal)
		if apierrors.IsServiceUnavailable(refusal) || apierrors.IsInternalError(refusal) {
			return apierrors.NewServiceUnavailable(message)
		}
		if earlier := s.tryAs(ctx, old.Status.Creator, trial); earlier == nil || earlier.Error() != refusal.Error() {
			return s.refuse(credential, "it keeps its creator, because "+message)
		}
		if slices.Contains(old.Spec.Names, pattern) { // tryNames warns about the others
			warning.AddWarning(ctx, "", message)
		}
	}
	return nil
}

// tryAs sends a dry run along the path of an order.
func (s *Server) tryAs(ctx context.Context, creator pkiv1alpha1.Requester, spec pkiv1alpha1.CertificateIssuanceSpec) error {
	ctx = issuance.WithGrant(request.WithNamespace(ctx, metav1.NamespaceNone), trialGrant{creator})
	ctx = warning.WithWarningRecorder(ctx, ignoredWarnings{})
	requested := &pkiv1alpha1.CertificateIssuance{Name: "acme-trial", Spec: spec}
	_, err := s.backend.Issuances.Create(ctx, requested, nil, &metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	return err
}

type ignoredWarnings struct{}

func (ignoredWarnings) AddWarning(_, _ string) {}

// trialGrant is the issuance.Grant of a dry run. It counts as approved, because permissions are checked separately.
type trialGrant struct{ creator pkiv1alpha1.Requester }

func (g trialGrant) Requester() pkiv1alpha1.Requester { return g.creator }

func (trialGrant) Approved() bool { return true }

func (trialGrant) Previous(context.Context, *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error) {
	return nil, nil, nil
}

func (trialGrant) LimitLifetime(_ context.Context, requested *int32) *int32 { return requested }

func (trialGrant) Check(context.Context, certificatesv1.CertificateSigningRequestSpec) error {
	return nil
}

func (trialGrant) Complete(issuance.Signed) error { return nil }

func (trialGrant) Commit(context.Context, *pkiv1alpha1.IssuedCertificate) error {
	return apierrors.NewBadRequest("a trial yields no certificate")
}

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	upstream "k8s.io/kubernetes/pkg/apis/certificates"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install" // registers conversions and declarative validation
	upstreamvalidation "k8s.io/kubernetes/pkg/apis/certificates/validation"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// validators holds Pinnace's and upstream's validation for one endpoint.
type validators struct {
	ours   func(newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList
	theirs func(newCSR, oldCSR *upstream.CertificateSigningRequest) field.ErrorList
	// subresources identifies the endpoint for declarative validation.
	subresources []string
}

func validatorsOf(e endpoint) validators {
	validation := certificates.NewValidation()
	switch e {
	case statusEndpoint:
		return validators{
			ours:         validation.StatusUpdate,
			theirs:       upstreamvalidation.ValidateCertificateSigningRequestStatusUpdate,
			subresources: []string{"status"},
		}
	case approvalEndpoint:
		return validators{
			ours:         validation.ApprovalUpdate,
			theirs:       upstreamvalidation.ValidateCertificateSigningRequestApprovalUpdate,
			subresources: []string{"approval"},
		}
	default:
		return validators{
			ours:   validation.Update,
			theirs: upstreamvalidation.ValidateCertificateSigningRequestUpdate,
		}
	}
}

func TestCreationIsValidatedAsUpstream(t *testing.T) {
	t.Parallel()
	scheme := schemeWithRules(t)
	seen, validation := strategytest.SeenErrors{}, certificates.NewValidation()
	random := rand.New(rand.NewPCG(1, 1))

	for i := range 1200 {
		csr := gen.RandomCSR(random)
		theirs := upstreamvalidation.ValidateCertificateSigningRequestCreate(internal(t, csr))
		ours := validation.Create(csr.DeepCopy())
		seen.Add(theirs)
		theirsDeclarative := legacyscheme.Scheme.Validate(t.Context(), nil, csr.DeepCopy())
		oursDeclarative := scheme.Validate(t.Context(), nil, csr.DeepCopy())
		seen.Add(theirsDeclarative)

		if d := cmp.Diff(describe(theirs), describe(ours)); d != "" {
			t.Fatalf("object %d (-upstream +ours):\n%s", i, d)
		}
		if d := cmp.Diff(describe(theirsDeclarative), describe(oursDeclarative)); d != "" {
			t.Fatalf("declarative validation of object %d (-upstream +ours):\n%s", i, d)
		}
	}
	seen.Require(t,
		"metadata.name: Required value", "metadata.namespace: Forbidden", "metadata.finalizers[0]: Invalid value",
		"spec.request: Invalid value", "PEM block type", "asn1: ", "ECDSA verification failure",
		"spec.usages: Required value", "spec.usages[1]: Unsupported value", "spec.usages[1]: Duplicate value",
		"spec.signerName: Required value", "legacy signerName", "fully qualified domain", "at least two segments", "571 bytes", "253 bytes",
		"spec.expirationSeconds: Invalid value",
		"type: Required value", "status: Required value", "status: Unsupported value", "mutually exclusive", "type: Duplicate value",
		"status.certificate: Invalid value", "no PEM block headers", "0 certificates", "malformed certificate", "at least one CERTIFICATE",
		"must specify at most one of", "metadata.managedFields[0].operation: Unsupported value")
}

func TestUpdatesAreValidatedAsUpstream(t *testing.T) {
	t.Parallel()
	scheme := schemeWithRules(t)

	for seed, through := range []endpoint{mainEndpoint, statusEndpoint, approvalEndpoint} {
		t.Run(string(through), func(t *testing.T) {
			t.Parallel()
			validators := validatorsOf(through)
			seen := strategytest.SeenErrors{}
			random := rand.New(rand.NewPCG(2, uint64(seed)))

			for i := range 1200 {
				oldCSR := gen.RandomCSR(random)
				newCSR := gen.RandomCSRUpdate(random, oldCSR)
				theirs := validators.theirs(internal(t, newCSR), internal(t, oldCSR))
				ours := validators.ours(newCSR.DeepCopy(), oldCSR.DeepCopy())
				seen.Add(theirs)
				theirsDeclarative := legacyscheme.Scheme.ValidateUpdate(t.Context(), nil, newCSR.DeepCopy(), oldCSR.DeepCopy(), validators.subresources...)
				oursDeclarative := scheme.ValidateUpdate(t.Context(), nil, newCSR.DeepCopy(), oldCSR.DeepCopy(), validators.subresources...)
				seen.Add(theirsDeclarative)

				if d := cmp.Diff(describe(theirs), describe(ours)); d != "" {
					t.Fatalf("update %d (-upstream +ours):\n%s", i, d)
				}
				if d := cmp.Diff(describe(theirsDeclarative), describe(oursDeclarative)); d != "" {
					t.Fatalf("declarative validation of update %d (-upstream +ours):\n%s", i, d)
				}
			}

			seen.Require(t, `may not remove a condition of type "Approved"`, `may not remove a condition of type "Denied"`,
				`may not remove a condition of type "Failed"`, "metadata.uid: Invalid value", "metadata.name: Invalid value",
				"must specify at most one of")
			if through != approvalEndpoint {
				seen.Require(t, `may not add a condition of type "Approved"`, `may not add a condition of type "Denied"`,
					`may not modify a condition of type "Approved"`, `may not modify a condition of type "Denied"`)
			}
			if through == statusEndpoint {
				seen.Require(t, "may not modify existing certificate content", "no PEM block headers")
			} else {
				seen.Require(t, "may not set certificate content")
			}
		})
	}
}

// This test compares errors with upstream while all declarative rules are enforced, including the alpha metadata rules.
func TestEnforcedDeclarativeValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	scheme := schemeWithRules(t)
	ctx := validate.WithAllDeclarativeEnforcedForTest(t.Context())
	filtered := func(s *runtime.Scheme, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) []string {
		return describe(validate.FilterEnforcedDeclarativeErrors(ctx, s.ValidateUpdate(ctx, nil, newCSR, oldCSR, "status"), true))
	}
	random := rand.New(rand.NewPCG(3, 1))
	for i := range 300 {
		oldCSR := gen.RandomCSR(random)
		newCSR := gen.RandomCSRUpdate(random, oldCSR)
		theirs, ours := filtered(legacyscheme.Scheme, newCSR, oldCSR), filtered(scheme, newCSR, oldCSR)
		if d := cmp.Diff(theirs, ours); d != "" {
			t.Fatalf("update %d (-upstream +ours):\n%s", i, d)
		}
	}
}

func internal(t *testing.T, csr *certificatesv1.CertificateSigningRequest) *upstream.CertificateSigningRequest {
	t.Helper()
	converted := &upstream.CertificateSigningRequest{}
	require.NoError(t, legacyscheme.Scheme.Convert(csr.DeepCopy(), converted, nil))
	return converted
}

// describe formats errors with the flags that control how hand-written and declarative errors are merged. It masks the
// memory addresses that encoding/asn1 puts in some messages.
func describe(errs field.ErrorList) []string {
	address := regexp.MustCompile(`0x[0-9a-f]{6,}`)
	var shown []string
	for _, err := range errs {
		shown = append(shown, fmt.Sprintf("%s %s origin=%s covered=%t alpha=%t beta=%t short=%t",
			err.Type, address.ReplaceAllString(err.Error(), "0x…"), err.Origin, err.CoveredByDeclarative, err.IsAlpha(), err.IsBeta(), err.ShortCircuit))
	}
	return shown
}

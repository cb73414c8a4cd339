// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	upstream "k8s.io/kubernetes/pkg/apis/certificates"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install" // registers conversions and declarative validation
	upstreamregistry "k8s.io/kubernetes/pkg/registry/certificates/certificates"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/strategytest"
)

// rounds is the number of random updates per endpoint. The create test is faster, so it uses twice as many objects.
const rounds = 600

// This test uses synctest so that upstream's calls to time.Now return the same time as the fake clock, now().
func TestCreateMatchesUpstream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		requireSynctestTime(t, now())
		ours := newEndpoint(t, "")
		seen := strategytest.SeenErrors{}
		random := rand.New(rand.NewPCG(1, 1))

		for i := range 2 * rounds {
			sent := gen.RandomCSR(random)
			ctx := requestContext(t.Context(), "", randomUser(random))

			their, our := internal(t, sent), sent.DeepCopy()
			theirErr := rest.BeforeCreate(upstreamregistry.Strategy, ctx, their)
			ourErr := rest.BeforeCreate(ours, ctx, our)
			seen[fmt.Sprint(theirErr)] = true
			compare(t, i, outcome{external(t, their), theirErr}, outcome{our, ourErr})

			their, our = internal(t, sent), sent.DeepCopy()
			upstreamregistry.Strategy.PrepareForCreate(ctx, their)
			ours.PrepareForCreate(ctx, our)
			compareErrors(t, i, rest.ValidateCreate(ctx, their, upstreamregistry.Strategy), rest.ValidateCreate(ctx, our, ours))
		}
		seen.Require(t, noError, "Required value: name or generateName", "may not contain '/'", "may not contain '%'", "may not be '.'",
			"spec.request: Invalid value", "ECDSA verification failure", "legacy signerName", "spec.usages: Required value", "Duplicate value",
			"spec.expirationSeconds: Invalid value", "metadata.labels: Invalid value", "metadata.ownerReferences[0]")
	})
}

func TestUpdatesMatchUpstream(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		theirs rest.RESTUpdateStrategy
		seed   uint64
		want   []string
	}{
		"": {
			theirs: upstreamregistry.Strategy, seed: 2,
			want: []string{"field is immutable", "spec.request: Invalid value", "fully qualified domain", "must be specified for an update", "may not contain '/'"},
		},
		"status": {
			theirs: upstreamregistry.StatusStrategy, seed: 3,
			want: []string{
				`may not add a condition of type "Approved"`, `may not add a condition of type "Denied"`,
				`may not remove a condition of type "Approved"`, `may not remove a condition of type "Failed"`,
				"may not modify existing certificate content", "at least one CERTIFICATE PEM block", "must specify at most one of",
				"type: Required value", "status: Unsupported value", "type: Duplicate value",
			},
		},
		"approval": {
			theirs: upstreamregistry.ApprovalStrategy, seed: 4,
			want: []string{
				`may not remove a condition of type "Denied"`, "must specify at most one of",
				"type: Required value", "status: Required value", "status: Unsupported value", "type: Duplicate value",
			},
		},
	}
	for subresource, tt := range tests {
		t.Run("subresource "+subresource, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				requireSynctestTime(t, now())
				ours := newEndpoint(t, subresource)
				seen := strategytest.SeenErrors{}
				random := rand.New(rand.NewPCG(tt.seed, 1))

				for i := range rounds {
					oldCSR := gen.RandomCSR(random)
					sent := gen.RandomCSRUpdate(random, oldCSR)
					ctx := requestContext(t.Context(), subresource, randomUser(random))

					their, our := internal(t, sent), sent.DeepCopy()
					theirErr := rest.BeforeUpdate(tt.theirs, ctx, their, internal(t, oldCSR))
					ourErr := rest.BeforeUpdate(ours, ctx, our, oldCSR.DeepCopy())
					seen[fmt.Sprint(theirErr)] = true
					compare(t, i, outcome{external(t, their), theirErr}, outcome{our, ourErr})

					their, our = internal(t, sent), sent.DeepCopy()
					theirOld, ourOld := internal(t, oldCSR), oldCSR.DeepCopy()
					tt.theirs.PrepareForUpdate(ctx, their, theirOld)
					ours.PrepareForUpdate(ctx, our, ourOld)
					compareErrors(t, i, rest.ValidateUpdate(ctx, their, theirOld, tt.theirs), rest.ValidateUpdate(ctx, our, ourOld, ours))
					if d := cmp.Diff(oldCSR, ourOld); d != "" {
						t.Fatalf("update %d changed the stored object:\n%s", i, d)
					}
				}
				seen.Require(t, append(tt.want, noError)...)
			})
		})
	}
}

// outcome is the result of a request: the object to store, or an error.
type outcome struct {
	csr *certificatesv1.CertificateSigningRequest
	err error
}

func compare(t *testing.T, round int, theirs, ours outcome) {
	t.Helper()
	if d := cmp.Diff(theirs.csr, ours.csr); d != "" {
		t.Fatalf("object of round %d (-upstream +ours):\n%s", round, d)
	}
	if d := cmp.Diff(statusOf(theirs.err), statusOf(ours.err)); d != "" {
		t.Fatalf("status in round %d (-upstream +ours):\n%s", round, d)
	}
}

func statusOf(err error) *metav1.Status {
	if err == nil {
		return nil
	}
	var withStatus apierrors.APIStatus
	if errors.As(err, &withStatus) {
		status := withStatus.Status()
		return &status
	}
	return &metav1.Status{Message: err.Error()}
}

func compareErrors(t *testing.T, round int, theirs, ours field.ErrorList) {
	t.Helper()
	lines := func(errs field.ErrorList) []string {
		var shown []string
		for _, err := range errs {
			shown = append(shown, fmt.Sprintf("%s %s origin=%s covered=%t written=%t alpha=%t beta=%t",
				err.Type, err.Error(), err.Origin, err.CoveredByDeclarative, err.FromImperative, err.IsAlpha(), err.IsBeta()))
		}
		return shown
	}
	if d := cmp.Diff(lines(theirs), lines(ours)); d != "" {
		t.Fatalf("errors of round %d (-upstream +ours):\n%s", round, d)
	}
}

func randomUser(random *rand.Rand) user.Info {
	users := []user.Info{
		nil,
		&user.DefaultInfo{},
		&user.DefaultInfo{Name: "alice", UID: "77", Groups: []string{"devs"}, Extra: map[string][]string{"scopes": {"view", "edit"}, "none": nil, "empty": {}}},
		&user.DefaultInfo{Name: "bob", Groups: []string{}, Extra: map[string][]string{}},
	}
	return users[random.IntN(len(users))]
}

func requireSynctestTime(t *testing.T, moment time.Time) {
	t.Helper()
	if !time.Now().Equal(moment) {
		t.Fatalf("the synctest clock is at %s, want %s", time.Now(), moment)
	}
}

func internal(t *testing.T, csr *certificatesv1.CertificateSigningRequest) *upstream.CertificateSigningRequest {
	t.Helper()
	converted := &upstream.CertificateSigningRequest{}
	require.NoError(t, legacyscheme.Scheme.Convert(csr.DeepCopy(), converted, nil))
	return converted
}

func external(t *testing.T, csr *upstream.CertificateSigningRequest) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	converted := &certificatesv1.CertificateSigningRequest{}
	require.NoError(t, legacyscheme.Scheme.Convert(csr, converted, nil))
	return converted
}

// noError is how fmt prints the nil error of an accepted request.
const noError = "<nil>"

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

func TestRegisterValidations(t *testing.T) {
	t.Parallel()
	scheme := schemeWithRules(t)
	both := gen.CSR("robot", gen.Approved(), gen.Denied())
	atMostOne := []string{
		"status.conditions: Invalid value: " +
			"\"{conditions[{\\\"type\\\": \\\"Approved\\\"}], conditions[{\\\"type\\\": \\\"Denied\\\"}]}\": " +
			"must specify at most one of: `conditions[{\"type\": \"Approved\"}]`, `conditions[{\"type\": \"Denied\"}]`",
	}

	tests := map[string]struct {
		validate func(ctx context.Context) field.ErrorList
		want     []string
	}{
		"Approved and Denied on create": {
			validate: func(ctx context.Context) field.ErrorList { return scheme.Validate(ctx, nil, both) },
			want:     atMostOne,
		},
		"Approved and Denied through /approval": {
			validate: func(ctx context.Context) field.ErrorList {
				return scheme.ValidateUpdate(ctx, nil, both, gen.CSR("robot"), "approval")
			},
			want: atMostOne,
		},
		"Approved added to Denied through /status": {
			validate: func(ctx context.Context) field.ErrorList {
				return scheme.ValidateUpdate(ctx, nil, both, gen.CSR("robot", gen.Denied()), "status")
			},
			want: atMostOne,
		},
		"Approved and Denied are already stored": {
			validate: func(ctx context.Context) field.ErrorList {
				return scheme.ValidateUpdate(ctx, nil, gen.CSR("robot", gen.Approved(), gen.Denied(), gen.Failed()), both, "status")
			},
		},
		"one approval": {
			validate: func(ctx context.Context) field.ErrorList {
				return scheme.ValidateUpdate(ctx, nil, gen.CSR("robot", gen.Approved()), gen.CSR("robot"), "approval")
			},
		},
		"unknown subresource": {
			validate: func(ctx context.Context) field.ErrorList { return scheme.Validate(ctx, nil, both, "scale") },
			want:     []string{"<nil>: Internal error: no validation found for *v1.CertificateSigningRequest, subresource: /scale"},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if d := cmp.Diff(tt.want, messages(tt.validate(t.Context()))); d != "" {
				t.Errorf("errors (-want +got):\n%s", d)
			}
		})
	}

	// The declarative rule is enforced, and its error replaces the hand-written one with the same type, field and
	// origin.
	declarative := scheme.Validate(t.Context(), nil, both)
	written := certificates.Validation{}.Create(both)
	if left := validate.FilterCoveredHandwrittenErrors(t.Context(), written, declarative, true); len(written) != 1 || len(left) != 0 {
		t.Errorf("got %d hand-written errors, and %d after filtering; want 1 and 0", len(written), len(left))
	}
}

func schemeWithRules(t *testing.T) *runtime.Scheme {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, certificatesv1.AddToScheme(scheme))
	require.NoError(t, certificates.RegisterValidations(scheme))
	return scheme
}

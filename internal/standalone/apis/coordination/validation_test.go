// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package coordination_test

import (
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	internalcoordination "k8s.io/kubernetes/pkg/apis/coordination"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install" // registers upstream's types
	upstreamv1 "k8s.io/kubernetes/pkg/apis/coordination/v1"
	upstream "k8s.io/kubernetes/pkg/apis/coordination/validation"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/coordination"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func internal(t *testing.T, lease *coordinationv1.Lease) *internalcoordination.Lease {
	t.Helper()
	out := &internalcoordination.Lease{}
	require.NoError(t, upstreamv1.Convert_v1_Lease_To_coordination_Lease(lease.DeepCopy(), out, nil))
	return out
}

func texts(errs field.ErrorList) []string {
	var out []string
	for _, err := range errs {
		out = append(out, err.Error()+" "+err.Origin)
	}
	return out
}

func pick[T any](source *rand.Rand, values ...T) T { return values[source.IntN(len(values))] }

func random(source *rand.Rand) *coordinationv1.Lease {
	return &coordinationv1.Lease{
		Name: pick(source, "n", "n", "N", ""), Namespace: pick(source, "default", "default", ""), ResourceVersion: pick(source, "1", "1", ""),
		Finalizers: pick(source, nil, []string{"odd"}, []string{"a b"}),
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity:       pick(source, nil, new(""), new("me")),
			LeaseDurationSeconds: pick(source, nil, ptr.To[int32](0), ptr.To[int32](15), ptr.To[int32](-1)),
			LeaseTransitions:     pick(source, nil, ptr.To[int32](0), ptr.To[int32](3), ptr.To[int32](-1)),
			Strategy: pick(source, nil, nil, ptr.To[coordinationv1.CoordinatedLeaseStrategy](""), new(coordinationv1.OldestEmulationVersion),
				ptr.To[coordinationv1.CoordinatedLeaseStrategy]("Odd"), ptr.To[coordinationv1.CoordinatedLeaseStrategy]("example.com/s"),
				ptr.To[coordinationv1.CoordinatedLeaseStrategy]("a/b/c"), ptr.To[coordinationv1.CoordinatedLeaseStrategy]("/")),
			PreferredHolder: pick(source, nil, new(""), new("me")),
		},
	}
}

func TestValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	require.NoError(t, coordination.Install(scheme, coordinationv1.SchemeGroupVersion))
	source := rand.New(rand.NewPCG(1, 1))
	validCases, invalidCases := 0, 0
	for range 5000 {
		lease, old := random(source), random(source)
		for name, c := range map[string]struct{ want, got field.ErrorList }{
			"created":              {upstream.ValidateLease(internal(t, lease)), coordination.ValidateLease(lease)},
			"changed":              {upstream.ValidateLeaseUpdate(internal(t, lease), internal(t, old)), coordination.ValidateLeaseUpdate(lease, old)},
			"created, declarative": {legacyscheme.Scheme.Validate(t.Context(), nil, lease), scheme.Validate(t.Context(), nil, lease)},
			"changed, declarative": {legacyscheme.Scheme.ValidateUpdate(t.Context(), nil, lease, old), scheme.ValidateUpdate(t.Context(), nil, lease, old)},
		} {
			if diff := cmp.Diff(texts(c.want), texts(c.got)); diff != "" {
				t.Fatalf("%s: errors differ for object %+v and old object %+v (-upstream +got):\n%s", name, lease, old, diff)
			}
			if len(c.got) == 0 {
				validCases++
			} else {
				invalidCases++
			}
		}
	}
	if min(validCases, invalidCases) < 200 {
		t.Errorf("%d valid and %d invalid cases, want at least 200 of each", validCases, invalidCases)
	}
}

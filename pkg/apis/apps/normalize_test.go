// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps_test

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	upstream "k8s.io/kubernetes/pkg/apis/apps"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

func TestNormalizeDaemonSet(t *testing.T) {
	t.Parallel()
	onDelete := func(rolling *appsv1.RollingUpdateDaemonSet) appsv1.DaemonSetUpdateStrategy {
		return appsv1.DaemonSetUpdateStrategy{Type: "OnDelete", RollingUpdate: rolling}
	}
	for name, test := range map[string]struct {
		annotations     map[string]string
		strategy        appsv1.DaemonSetUpdateStrategy
		wantAnnotations map[string]string
		wantStrategy    appsv1.DaemonSetUpdateStrategy
		wantErr         string
	}{
		"no annotations: the generation is 0":       {wantAnnotations: generation("0")},
		"other annotations stay":                    {annotations: map[string]string{"a": "b"}, wantAnnotations: map[string]string{"a": "b", appsv1.DeprecatedTemplateGeneration: "0"}},
		"a generation stays":                        {annotations: generation("9"), wantAnnotations: generation("9")},
		"a negative one is left to the strategy":    {annotations: generation("-5"), wantAnnotations: generation("-5")},
		"a plus sign and leading zeros are removed": {annotations: generation("+007"), wantAnnotations: generation("7")},
		"the largest one stays":                     {annotations: generation("9223372036854775807"), wantAnnotations: generation("9223372036854775807")},
		"one too large is an error":                 {annotations: generation("9223372036854775808"), wantErr: `strconv.ParseInt: parsing "9223372036854775808": value out of range`},
		"a word is an error":                        {annotations: generation("abc"), wantErr: `strconv.ParseInt: parsing "abc": invalid syntax`},
		"an empty value is an error":                {annotations: generation(""), wantErr: `strconv.ParseInt: parsing "": invalid syntax`},
		"whitespace is an error":                    {annotations: generation(" 1"), wantErr: `strconv.ParseInt: parsing " 1": invalid syntax`},
		"hexadecimal is an error":                   {annotations: generation("0x1"), wantErr: `strconv.ParseInt: parsing "0x1": invalid syntax`},
		"unset rollingUpdate stays unset":           {strategy: onDelete(nil), wantAnnotations: generation("0"), wantStrategy: onDelete(nil)},
		"an empty rolling update gets zeros": {
			strategy:        onDelete(&appsv1.RollingUpdateDaemonSet{}),
			wantAnnotations: generation("0"),
			wantStrategy:    onDelete(&appsv1.RollingUpdateDaemonSet{MaxUnavailable: count(0), MaxSurge: count(0)}),
		},
		"unset maxUnavailable becomes 0": {
			strategy:        onDelete(&appsv1.RollingUpdateDaemonSet{MaxSurge: percent("150%")}),
			wantAnnotations: generation("0"),
			wantStrategy:    onDelete(&appsv1.RollingUpdateDaemonSet{MaxUnavailable: count(0), MaxSurge: percent("150%")}),
		},
		"unset maxSurge becomes 0": {
			strategy:        onDelete(&appsv1.RollingUpdateDaemonSet{MaxUnavailable: count(-4)}),
			wantAnnotations: generation("0"),
			wantStrategy:    onDelete(&appsv1.RollingUpdateDaemonSet{MaxUnavailable: count(-4), MaxSurge: count(0)}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			input := rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.Annotations, ds.Spec.UpdateStrategy = test.annotations, test.strategy })
			got, before := *input, input.DeepCopy() // got is a shallow copy of input
			err := apps.NormalizeDaemonSet(&got)
			if !reflect.DeepEqual(before, input) {
				t.Errorf("normalizing a shallow copy modified the original:\n%s", cmp.Diff(before, input))
			}
			want, upstreamErr := roundTrip(before)
			if test.wantErr != "" {
				if err == nil || err.Error() != test.wantErr || upstreamErr == nil || upstreamErr.Error() != test.wantErr {
					t.Errorf("error %v (upstream: %v), want %q", err, upstreamErr, test.wantErr)
				}
				if !reflect.DeepEqual(before, &got) {
					t.Errorf("the object was modified despite the error:\n%s", cmp.Diff(before, &got))
				}
				return
			}
			if err != nil || upstreamErr != nil {
				t.Fatalf("got error %v and upstream error %v, want neither", err, upstreamErr)
			}
			if diff := cmp.Diff(test.wantAnnotations, got.Annotations); diff != "" {
				t.Errorf("annotations (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.wantStrategy, got.Spec.UpdateStrategy); diff != "" {
				t.Errorf("update strategy (-want +got):\n%s", diff)
			}
			if !reflect.DeepEqual(want, &got) {
				t.Errorf("the result differs from upstream's round-trip conversion (-upstream +got):\n%s", cmp.Diff(want, &got))
			}
			again := got
			if err := apps.NormalizeDaemonSet(&again); err != nil || !reflect.DeepEqual(&got, &again) {
				t.Errorf("normalization is not idempotent (error %v):\n%s", err, cmp.Diff(&got, &again))
			}
		})
	}
}

func roundTrip(ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	inside, out := &upstream.DaemonSet{}, &appsv1.DaemonSet{}
	if err := upstreamv1.Convert_v1_DaemonSet_To_apps_DaemonSet(ds.DeepCopy(), inside, nil); err != nil {
		return nil, err
	}
	return out, upstreamv1.Convert_apps_DaemonSet_To_v1_DaemonSet(inside, out, nil)
}

// A watch bookmark is an empty object. Normalization must still add the template generation annotation to it.
func TestNormalizeDaemonSetOfBookmark(t *testing.T) {
	t.Parallel()
	got := &appsv1.DaemonSet{}
	require.NoError(t, apps.NormalizeDaemonSet(got))
	want := &appsv1.DaemonSet{Annotations: generation("0")}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("bookmark (-want +got):\n%s", diff)
	}
}

// Most decoded DaemonSets are already normalized, so normalizing them again must not allocate memory.
func TestNormalizedDaemonSetNeedsNoAllocations(t *testing.T) {
	ds := daemonSet(t, func(ds *appsv1.DaemonSet) { ds.Annotations = generation("3") })
	allocations := testing.AllocsPerRun(100, func() {
		if err := apps.NormalizeDaemonSet(ds); err != nil {
			t.Error(err)
		}
	})
	if allocations != 0 {
		t.Errorf("got %v allocations for a normalized object, want 0", allocations)
	}
}

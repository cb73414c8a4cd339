// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"strconv"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/apiserver/quantities"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func TestCostDependsOnRequestedVersion(t *testing.T) {
	t.Parallel()
	kind := schema.GroupKind{Group: "example.com", Kind: "Thing"}
	// The conversion turns a v1 object with Revision n into a v2 object with n map entries.
	s := runtime.NewScheme()
	s.AddKnownTypeWithName(kind.WithVersion("v1"), &appsv1.ControllerRevision{})
	s.AddKnownTypeWithName(kind.WithVersion("v2"), &corev1.ConfigMap{})
	err := s.AddConversionFunc((*appsv1.ControllerRevision)(nil), (*corev1.ConfigMap)(nil), func(in, out any, _ conversion.Scope) error {
		data := map[string]string{}
		for i := range in.(*appsv1.ControllerRevision).Revision {
			data[strconv.FormatInt(i, 10)] = ""
		}
		out.(*corev1.ConfigMap).Data = data
		return nil
	})
	require.NoError(t, err)
	limiter := NewLimiter(&scheme.Scheme{Scheme: s, Convertor: s}, NewCostEstimator(nil), quantities.NewChecker(s))
	check := func(version string) error {
		p := &patch{kind: types.ApplyYAMLPatchType, target: kind.WithVersion(version), Limiter: limiter}
		p.body.WriteString("{}")
		return p.checkCost(&appsv1.ControllerRevision{Revision: MaxKeyed + 1})
	}
	if err := check("v1"); err != nil {
		t.Errorf("v1: %v", err)
	}
	if err := check("v2"); !apierrors.IsRequestEntityTooLargeError(err) {
		t.Errorf("v2: got %v, want RequestEntityTooLarge", err)
	}
}

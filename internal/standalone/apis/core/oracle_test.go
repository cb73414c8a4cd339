// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	internalcore "k8s.io/kubernetes/pkg/apis/core"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func toInternal(t *testing.T, ns *corev1.Namespace) *internalcore.Namespace {
	t.Helper()
	out := &internalcore.Namespace{}
	require.NoError(t, upstreamv1.Convert_v1_Namespace_To_core_Namespace(ns.DeepCopy(), out, nil))
	return out
}

// comparableError holds the parts of a field.Error that the tests compare.
type comparableError struct {
	Text, Origin   string
	Covered, Alpha bool
}

func render(errs field.ErrorList) []comparableError {
	var out []comparableError
	for _, err := range errs {
		out = append(out, comparableError{err.Error(), err.Origin, err.CoveredByDeclarative, err.IsAlpha()})
	}
	return out
}

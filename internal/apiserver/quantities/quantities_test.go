// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package quantities

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestTooLong(t *testing.T) {
	t.Parallel()
	half := strings.Repeat("1", maxDigits/2)
	for text, want := range map[string]bool{
		"": false, "100m": false, "8Ei": false, "1E": false, "1e1023": false, "1e-1023": false, half + "." + half: false, "x1e2000": false,
		"1e1024": true, "1e2000000000": true, "-1.5E-2000000000": true, "0e+2000": true, "e2000": true, "\u00a01e2000 ": true,
		"1e99999999999999999999": true, half + "." + half + "1Ki": true, half + half + "e1": true,
	} {
		if got := TooLong(text); got != want {
			t.Errorf("%.40q: got %t, want %t", text, got, want)
		}
		if want && !mayHaveInJSON([]byte(`"`+text+`"`)) {
			t.Errorf("%.40q: the scan misses it", text)
		}
	}
}

func TestStoredQuantityCanBePatched(t *testing.T) {
	t.Parallel()
	checker := NewChecker(scheme.Scheme)
	stored := &corev1.Pod{Spec: corev1.PodSpec{Overhead: corev1.ResourceList{"cpu": resource.MustParse("1e2001")}}}
	for _, operation := range []string{
		`{"op":"remove","path":"/metadata/finalizers"}`,
		`{"op":"test","path":"/spec/overhead/cpu","value":"1e2001"},{"op":"replace","path":"/spec/overhead/cpu","value":"1"}`,
		`{"op":"move","from":"/metadata/labels/a","path":"/metadata/labels/b"}`,
	} {
		if err := checker.CheckJSONPatch([]byte("["+operation+"]"), stored); err != nil {
			t.Errorf("%s: %v", operation, err)
		}
	}
}

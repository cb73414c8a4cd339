// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func at(seconds int) metav1.Time {
	return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, seconds, 0, time.UTC))
}

func newNamespace(name string, created int) *corev1.Namespace {
	return &corev1.Namespace{Name: name, CreationTimestamp: at(created)}
}

func TestIs(t *testing.T) {
	written := []metav1.ManagedFieldsEntry{{Time: new(at(70))}}
	namespace := newNamespace("a", 60)
	for name, test := range map[string]struct {
		object    metav1.ObjectMeta
		namespace *corev1.Namespace
		want      bool
	}{
		"newer":                    {metav1.ObjectMeta{CreationTimestamp: at(61)}, namespace, false},
		"older by a clock error":   {metav1.ObjectMeta{CreationTimestamp: at(56)}, namespace, false},
		"older":                    {metav1.ObjectMeta{CreationTimestamp: at(55)}, namespace, true},
		"without a namespace":      {metav1.ObjectMeta{CreationTimestamp: at(61)}, nil, true},
		"changed since":            {metav1.ObjectMeta{CreationTimestamp: at(0), ManagedFields: written}, namespace, true},
		"without a time of origin": {metav1.ObjectMeta{}, namespace, false},
	} {
		if got := Is(&test.object, test.namespace); got != test.want {
			t.Errorf("%s: Is = %t, want %t", name, got, test.want)
		}
	}
}

func TestKeepCommand(t *testing.T) {
	for object, want := range map[string]string{"ships.fleet.test/a-1": "ships.fleet.test/a-1", "ships/a';b c": `'ships/a'\'';b c'`} {
		if got, want := KeepCommand("ns", object), "kubectl annotate -n ns "+want+" pinnace.dev/keep-in-namespace=true"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
